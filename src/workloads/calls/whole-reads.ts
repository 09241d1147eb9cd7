// Reads of a whole topic in a final read, and their records for a check.
import * as z from 'zod/mini'
import type {ReadResult} from '../../base/contracts/log-client.ts'
import type {NodeId} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import type {CallOf, Method, Process, WorkloadContext} from './definition.ts'

export interface TopicReader {
  /** As `LogClient.read`, for partition 0. */
  read: Method<{topic: string; from: number}, ReadResult>
}

type Read = CallOf<TopicReader>
type Records = Extract<ReadResult, {end: number}>['records']

export interface WholeRead {
  /** Undefined: the topic does not exist. */
  records: Records | undefined
  /** The node that was the leader, if the read was for one replica. */
  node: number | undefined
  last: Read
}

const offset = z.int().check(z.minimum(0))
export const READ_RESULT = z.union([
  z.object({records: z.array(z.object({offset, value: z.string()})), end: offset}),
  z.object({missing: z.literal(true)}),
])

/**
 * Reads a topic from its leader, and then from each replica as the leader. A new leader's end of the log may lag, so a
 * response is repeated until `accepts` it. Stops at the first read that does not succeed.
 */
export async function readEachReplica(
  context: Pick<WorkloadContext<TopicReader>, 'process' | 'eachLeader'>,
  topic: string,
  accepts: (read: ReadResult) => boolean,
): Promise<void> {
  if (!(await readWhole(context.process(topic), topic, accepts))) return
  const leaders: NodeId[] = []
  for await (const node of context.eachLeader({topic, partition: 0})) {
    // A repeated read gets a process of its own, so that it does not replace what the earlier one has shown.
    const earlier = leaders.filter(leader => leader === node).length
    const name = earlier === 0 ? `${topic} n${node}` : `${topic} n${node}, read ${earlier + 1}`
    leaders.push(node)
    if (!(await readWhole(context.process(name, {leader: node}), topic, accepts))) return
  }
}

/** False: it did not reach an end that `accepts`. It waits for one only once, and not for each page. */
export async function readWhole(
  reader: Process<TopicReader>,
  topic: string,
  accepts: (read: ReadResult) => boolean,
): Promise<boolean> {
  for (let [from, hasWaited] = [0, false]; ; ) {
    const {value} = await reader.retry('read', {topic, from}, read => hasWaited || accepts(read))
    if (!value || 'missing' in value) return false
    const last = value.records.at(-1)
    if (!last) return accepts(value)
    hasWaited ||= !accepts(value)
    from = last.offset + 1
  }
}

/** The reads of `readEachReplica` that reached the end of this topic. */
export function wholeReads(reads: readonly Read[], topic: string): WholeRead[] {
  const pages = new Map<string, Map<number, Read>>()
  for (const read of reads.filter(({request}) => request.topic === topic)) {
    const earlier = read.request.from === 0 ? undefined : pages.get(read.process)
    pages.set(read.process, (earlier ?? new Map<number, Read>()).set(read.request.from, read))
  }
  return [...pages.values()].flatMap((byOffset): WholeRead[] => {
    const all = [...byOffset.values()]
    const last = all[all.length - 1]
    if (!last.value || ('records' in last.value && last.value.records.length > 0)) return []
    const records = all.flatMap(({value}) => (value && 'records' in value ? value.records : []))
    return [{records: 'missing' in last.value ? undefined : records, node: last.leader, last}]
  })
}

/** `5 replicas read as leader` */
export function replicasRead(reads: readonly WholeRead[]): string {
  const replicas = new Set(reads.flatMap(({node, last}) => (node === undefined ? [] : `${last.request.topic} ${node}`)))
  return replicas.size === 0 ? 'read only from the leaders' : `${count(replicas.size, 'replica')} read as leader`
}

/** Has none of the replicas this value? Otherwise they differ, which no loss explains. */
export function isInNone(reads: readonly WholeRead[], value: string): boolean {
  return !reads.some(({records}) => records?.some(record => record.value === value))
}

/** The calls of the latest final read. A resumable workload may have had earlier ones. */
export function lastFinalRead<Call extends {final?: boolean}>(calls: readonly Call[]): Call[] {
  const end = calls.findLastIndex(call => call.final) + 1
  return calls.slice(calls.slice(0, end).findLastIndex(call => !call.final) + 1, end)
}
