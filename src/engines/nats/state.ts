// Reads a server's state from its monitoring endpoints.
import {get, type IncomingMessage} from 'node:http'
import {json} from 'node:stream/consumers'
import type {Address, PartitionReplica, RaftState} from '../api.ts'
import {ACCOUNT, META_GROUP, partitionOf} from './names.ts'

interface RaftGroup {
  state: 'LEADER' | 'FOLLOWER' | 'CANDIDATE' | 'CLOSED'
  term: number
  voted_for?: string
  leader?: string
  committed: number
  applied: number
  pindex: number
  catching_up?: boolean
  paused?: boolean
  peers: Record<string, Peer>
}

interface Peer {
  last_replicated_index?: number
  /** A Go duration. */
  last_seen?: string
}

/** Groups by account and name. */
type Raftz = Record<string, Record<string, RaftGroup | undefined> | undefined>

interface Jsz {
  account_details?: Array<{stream_detail?: Stream[]}>
}

interface Stream {
  name: string
  config: {num_replicas: number}
  state: {last_seq: number}
  stream_raft_group?: string
}

const ROLES = {LEADER: 'leader', FOLLOWER: 'follower', CANDIDATE: 'candidate', CLOSED: 'follower'} as const
/** Less than 3 s, which is three heartbeats. */
const RECENTLY = /^([\d.]+[nµm]s|[012](\.\d+)?s)$/
/** Under load, a follower is always some entries behind. */
const LAG_MAX = 100

export async function metaState(http: Address, signal: AbortSignal): Promise<RaftState> {
  const [system] = Object.values(await query<Raftz>(http, `/raftz?group=${META_GROUP}`, signal))
  const group = system?.[META_GROUP]
  if (!group || group.state === 'CLOSED') throw new Error('JetStream is not running')
  return raftStateOf(group)
}

/** The streams that the server with this id holds. */
export async function streamReplicas(http: Address, id: string, signal: AbortSignal): Promise<PartitionReplica[]> {
  const account = `acc=${encodeURIComponent(ACCOUNT)}`
  const jsz = await query<Jsz>(http, `/jsz?${account}&streams=true&config=true&raft=true`, signal)
  const streams = jsz.account_details?.[0]?.stream_detail ?? []
  if (streams.length === 0) return []
  const groups = (await query<Raftz>(http, `/raftz?${account}`, signal))[ACCOUNT]
  return streams.map(({name, config, state, stream_raft_group: groupName = ''}): PartitionReplica => {
    const local = {...partitionOf(name), end: state.last_seq, replicas: [id]}
    const group = groups?.[groupName]
    if (config.num_replicas === 1) return {...local, leader: id, inSync: [id]}
    // A restarted server opens its streams before their Raft groups.
    if (!group || group.state === 'CLOSED') return {...local, leader: null, inSync: []}
    const replicas = [id, ...Object.keys(group.peers)]
    const inSync = replicas.filter(replica => (replica === id ? isCurrent(group) : keepsUp(group, replica)))
    return {...local, leader: group.leader ?? null, replicas, inSync, raft: raftStateOf(group)}
  })
}

function isCurrent({state, leader = '', peers, catching_up, paused}: RaftGroup): boolean {
  return state === 'LEADER' || (RECENTLY.test(peers[leader]?.last_seen ?? '') && !catching_up && !paused)
}

function keepsUp({state, peers, committed}: RaftGroup, follower: string): boolean {
  const {last_seen = '', last_replicated_index: index = 0} = peers[follower]
  return state === 'LEADER' && RECENTLY.test(last_seen) && index > 0 && committed - index <= LAG_MAX
}

function raftStateOf({state, term, voted_for, leader, committed, applied, pindex}: RaftGroup): RaftState {
  return {role: ROLES[state], term, vote: voted_for ?? null, leader, commit: committed, applied, lastIndex: pindex}
}

async function query<T>({host, port}: Address, path: string, signal: AbortSignal): Promise<T> {
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    get({host, port, path, signal}, resolve).on('error', reject),
  )
  if (response.statusCode === 200) return (await json(response)) as T
  response.resume()
  throw new Error(`${path} returned HTTP ${response.statusCode}`)
}
