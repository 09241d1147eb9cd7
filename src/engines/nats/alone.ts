// Reads a server without its peers. It serves no stream without a leader, but its monitoring endpoints describe them.
import {once} from 'node:events'
import {connect, type Socket} from 'node:net'
import {join} from 'node:path'
import {setTimeout} from 'node:timers/promises'
import type {ConsumerInfo} from '@nats-io/jetstream'
import {sameJson} from '../../base/same-json.ts'
import type {EngineNode, LoneNode, RecoveredLog} from '../api.ts'
import {messagesOf} from './disk/blocks.ts'
import {ACCOUNT, clusterName} from './names.ts'
import {CHANGE_KEY, type RaftGroup, raftGroups, type Stream, streamsOf} from './state.ts'

const POLL_MS = 10
/** A replay is over when so many polls agree: more of them if a group has not applied what is committed. */
const EQUAL_POLLS = {applied: 2, behind: 10}
const READY = 'Server is ready'
/** A debug message of `monitorCluster` (jetstream_cluster.go). By then, the groups of all streams have been opened. */
const RECOVERED = 'Recovered JetStream cluster metadata'

type Node = EngineNode<'http'>

interface Replayed {
  streams: Stream[]
  groups: Array<[name: string, group: RaftGroup]>
}

export const readAlone: LoneNode<'http'>['read'] = async (node, {signal, output}) => {
  const printed = async (text: string): Promise<void> => {
    while (!output().includes(text)) await setTimeout(POLL_MS, undefined, {signal})
  }
  await printed(READY)
  const route = await openRoute(node, signal)
  try {
    await printed(RECOVERED)
    const replayed = await untilReplayed(node, signal)
    return logsOf(replayed, join(node.dir, 'jetstream'))
  } finally {
    route.destroy()
  }
}

/** A Raft group replays its log only once the server has a route (`run` in raft.go). This one carries nothing. */
async function openRoute({listen, clusterId}: Node, signal: AbortSignal): Promise<Socket> {
  const name = 'chronik'
  const cluster = clusterName(clusterId)
  const socket = connect({host: listen.peer.host, port: listen.peer.port, signal})
  await once(socket, 'connect')
  const greeting = JSON.stringify({name, cluster, verbose: false, headers: true})
  const info = JSON.stringify({server_id: name, server_name: name, cluster, proto: 1, headers: true})
  socket.on('error', () => undefined).resume()
  socket.write(`CONNECT ${greeting}\r\nINFO ${info}\r\n`)
  return socket
}

async function untilReplayed({listen: {http}}: Node, signal: AbortSignal): Promise<Replayed> {
  let before: RecoveredLog[] | undefined
  for (let equal = 0; ; await setTimeout(POLL_MS, undefined, {signal})) {
    const groups = await raftGroups(http, signal)
    const replayed = {groups, streams: await streamsOf(http, signal, '&consumers=true')}
    const logs = logsOf(replayed)
    equal = sameJson(logs, before) && groups.every(([, group]) => !group.ipq_apply_len) ? equal + 1 : 1
    before = logs
    const isBehind = groups.some(([, {applied, committed}]) => applied < committed)
    if (equal >= EQUAL_POLLS[isBehind ? 'behind' : 'applied']) return replayed
  }
}

/** With `store`, the directory of the server's files, the logs have their contents. */
function logsOf({streams, groups}: Replayed, store?: string): RecoveredLog[] {
  const ofGroups = groups.map(([name, {state, term, voted_for = null, pindex, applied}]): RecoveredLog => {
    const stream = streams.find(one => one.stream_raft_group === name)
    const dir = store && stream && pindex > applied && join(store, '$SYS/_js_', name)
    return {
      name: `the Raft log ${name}${changeOf(stream)}`,
      // A candidate has raised its term since the start.
      ...(state === 'FOLLOWER' && {term, vote: voted_for}),
      end: pindex + 1,
      unapplied: dir ? [...payloadsOf(dir, applied + 1, pindex).values()] : [],
    }
  })
  const ofStreams = streams.flatMap(stream => [
    logOfStream(stream, store),
    ...(stream.consumer_detail ?? []).flatMap(consumer => logOfConsumer(consumer, stream)),
  ])
  return [...ofStreams, ...ofGroups].sort((a, b) => a.name.localeCompare(b.name))
}

function changeOf(stream: Stream | undefined): string {
  const change = stream?.config.metadata?.[CHANGE_KEY]
  return change ? ` (placement ${change})` : ''
}

function logOfStream(stream: Stream, store: string | undefined): RecoveredLog {
  const {first_seq: first, last_seq: last, messages} = stream.state
  const {max_age, allow_msg_ttl, retention} = stream.config
  const log = {name: `the stream ${stream.name} of ${stream.created}${changeOf(stream)}`, end: last + 1}
  // These remove messages at times of their own.
  if (max_age || allow_msg_ttl || retention !== 'limits') return log
  const stored = store ? payloadsOf(join(store, ACCOUNT, 'streams', stream.name), first, last) : undefined
  const records = stored && Array.from(stored, ([offset, payload]) => ({offset, value: payload.toString()}))
  return {
    ...log,
    counters: {'first sequence': first, 'removed messages': last - messages},
    // A removal by a limit leaves its message in the block, and a replayed message may not be written yet.
    records: records?.length === messages ? records : undefined,
  }
}

function logOfConsumer({name, created, config, ack_floor}: ConsumerInfo, stream: Stream): RecoveredLog[] {
  if (config?.inactive_threshold || config?.mem_storage) return []
  const counters = {'acknowledgement floor': ack_floor.stream_seq}
  return [{name: `the consumer ${stream.name}/${name} of ${created}${changeOf(stream)}`, counters}]
}

function payloadsOf(store: string, first: number, last: number): Map<number, Buffer> {
  const payloads = new Map<number, Buffer>()
  for (const message of messagesOf(store, () => true)) {
    if ('problem' in message || message.sequence < first || message.sequence > last) continue
    if (message.deleted) payloads.delete(message.sequence)
    else payloads.set(message.sequence, message.payload)
  }
  return payloads
}
