// Reads a server's state from its monitoring endpoints.

import {statSync} from 'node:fs'
import {get, type IncomingMessage} from 'node:http'
import {join} from 'node:path'
import {json} from 'node:stream/consumers'
import type {ConsumerInfo, StreamConfig} from '@nats-io/jetstream'
import type {Address, EngineNode, PartitionReplica, RaftState} from '../api.ts'
import {ACCOUNT, META_GROUP, partitionOf} from './names.ts'

export interface RaftGroup {
  state: 'LEADER' | 'FOLLOWER' | 'CANDIDATE' | 'CLOSED'
  term: number
  voted_for?: string
  leader?: string
  committed: number
  applied: number
  pindex: number
  /** The committed entries that wait to be applied. */
  ipq_apply_len?: number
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

export interface Stream {
  name: string
  created: string
  config: StreamConfig
  state: {first_seq: number; last_seq: number; messages: number}
  /** Absent while the metadata does not assign the stream to this server. */
  stream_raft_group?: string
  consumer_detail?: ConsumerInfo[]
  /** Lists the consumers that the metadata assigns to this server. */
  consumer_raft_groups?: Array<{name: string}>
}

/** The monitoring port, relative to the client port. */
export const HTTP_OFFSET = 2
/**
 * A metadata key of the membership workload's streams: empty at first, and then the time of the last request. A server
 * that rejoins a group, or a single replica that moves again, starts from term 0 under the same group name.
 */
export const CHANGE_KEY = 'chronik.change'
const OF_ACCOUNT = `acc=${encodeURIComponent(ACCOUNT)}`

const ROLES = {LEADER: 'leader', FOLLOWER: 'follower', CANDIDATE: 'candidate', CLOSED: 'follower'} as const
/** Less than 3 s, which is three heartbeats. */
const RECENTLY = /^([\d.]+[nµm]s|[012](\.\d+)?s)$/
/** Under load, a follower is always some entries behind. */
const LAG_MAX = 100

export async function metaState(http: Address, signal: AbortSignal): Promise<RaftState> {
  return raftStateOf(await metaGroup(http, signal))
}

/** The ids of the other servers in the meta group. */
export async function metaPeers(http: Address, signal: AbortSignal): Promise<string[]> {
  return Object.keys((await metaGroup(http, signal)).peers)
}

async function metaGroup(http: Address, signal: AbortSignal): Promise<RaftGroup> {
  const [system] = Object.values(await query<Raftz>(http, `/raftz?group=${META_GROUP}`, signal))
  const group = system?.[META_GROUP]
  if (!group || group.state === 'CLOSED') throw new Error('JetStream is not running')
  return group
}

/** The streams that a server holds. */
export async function streamReplicas(
  node: Pick<EngineNode<'http'>, 'id' | 'configFile' | 'dir' | 'listen'>,
  signal: AbortSignal,
): Promise<PartitionReplica[]> {
  const [{http}, id] = [node.listen, `${node.id}`]
  const streams = await streamsOf(http, signal)
  if (streams.length === 0) return []
  const groups = (await query<Raftz>(http, `/raftz?${OF_ACCOUNT}`, signal))[ACCOUNT]
  const replayed = await replayedGroups(node, streams, signal)
  return streams.map(({name, config, state, stream_raft_group: groupName = ''}): PartitionReplica => {
    const local = {...partitionOf(name), end: state.last_seq, replicas: [id]}
    const group = groups?.[groupName]
    // A single replica has a group while it moves.
    if (config.num_replicas === 1 && !group) return {...local, leader: id, inSync: [id]}
    // A restarted server opens its streams before their Raft groups.
    if (!group || group.state === 'CLOSED') return {...local, leader: null, inSync: []}
    const replicas = [id, ...Object.keys(group.peers)]
    const inSync = replicas.filter(replica => (replica === id ? isCurrent(group) : keepsUp(group, replica)))
    const raftId = groupName + (config.metadata?.[CHANGE_KEY] ?? '')
    // While it is paused, a follower may replay from its snapshot (DrainAndReplaySnapshot in raft.go).
    const raft = group.paused || replayed.has(groupName) ? undefined : raftStateOf(group)
    return {...local, leader: group.leader ?? null, replicas, inSync, raft, raftId}
  })
}

/**
 * The groups that this process has created anew for a membership request from before its start. A start applies each
 * stream's first assignment before its updates (`recoveryUpdates` in jetstream_cluster.go). So it creates a replica
 * that it had deleted, from term 0, and then deletes it again. A replica that has kept its directory is not among them.
 */
async function replayedGroups(
  {configFile, dir, listen}: Pick<EngineNode<'http'>, 'configFile' | 'dir' | 'listen'>,
  streams: readonly Stream[],
  signal: AbortSignal,
): Promise<Set<string>> {
  const changed = streams.flatMap(({config, created, stream_raft_group: group}) => {
    const requested = config.metadata?.[CHANGE_KEY]
    return group && requested !== undefined ? {group, requestedMs: Date.parse(requested || created)} : []
  })
  if (changed.length === 0) return new Set()
  const varz = await query<{start: string; system_account: string}>(listen.http, '/varz', signal)
  const startMs = Date.parse(varz.start)
  // NATS writes this file only when it creates the directory.
  const createdMs = (group: string): number =>
    statSync(join(dir, 'jetstream', varz.system_account, '_js_', group, 'meta.inf'), {throwIfNoEntry: false})
      ?.mtimeMs ?? Infinity
  // The times of files are not on the server's clock, so a file that is written just before each start is compared.
  const launchMs = statSync(configFile).mtimeMs
  return new Set(
    changed.flatMap(({group, requestedMs}) => (requestedMs < startMs && launchMs < createdMs(group) ? group : [])),
  )
}

/** This server's copy of a stream. What the metadata does not assign to it serves no client, and is deleted later. */
export async function assignedStream(
  http: Pick<Address, 'host' | 'port'>,
  name: string,
  signal: AbortSignal,
): Promise<{config: StreamConfig; consumers: ConsumerInfo[]} | undefined> {
  const stream = (await streamsOf(http, signal, '&consumers=true')).find(one => one.name === name)
  if (!stream?.stream_raft_group) return undefined
  const {config, consumer_detail: consumers = [], consumer_raft_groups: assigned = []} = stream
  return {config, consumers: consumers.filter(consumer => assigned.some(group => group.name === consumer.name))}
}

/** The groups of the metadata, the streams and the consumers that are open. */
export async function raftGroups(http: Address, signal: AbortSignal): Promise<Array<[string, RaftGroup]>> {
  const [meta, accounts] = await Promise.all([
    metaGroup(http, signal),
    query<Raftz>(http, `/raftz?${OF_ACCOUNT}`, signal),
  ])
  return Object.entries({[META_GROUP]: meta, ...accounts[ACCOUNT]}).filter(([, group]) => group.state !== 'CLOSED')
}

export async function streamsOf(
  http: Pick<Address, 'host' | 'port'>,
  signal: AbortSignal,
  options = '',
): Promise<Stream[]> {
  const jsz = await query<Jsz>(http, `/jsz?${OF_ACCOUNT}&streams=true&config=true&raft=true${options}`, signal)
  return jsz.account_details?.[0]?.stream_detail ?? []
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

async function query<T>({host, port}: Pick<Address, 'host' | 'port'>, path: string, signal: AbortSignal): Promise<T> {
  const response = await new Promise<IncomingMessage>((resolve, reject) =>
    get({host, port, path, signal}, resolve).on('error', reject),
  )
  if (response.statusCode === 200) return (await json(response)) as T
  response.resume()
  throw new Error(`${path} returned HTTP ${response.statusCode}`)
}
