// The records that `chronik produce` has sent, and those of them that a log must still have.
import type {LogAddress} from '../../base/contracts/log-client.ts'
import {type GroupName, groupName, type Offset} from '../../base/ids.ts'
import type {RecordedOperation} from '../../cluster/supervisor/session/load-record.ts'
import type {SentBatch} from '../../cluster/supervisor/session/produce-record.ts'

export interface ProducedWrite extends LogAddress, Pick<SentBatch, 'topicId' | 'acks' | 'keyDigest' | 'beganMs'> {
  process: string
  /** It stands for the content in a history, whose values must be unique and are shown in reports. */
  name: string
  digest: string
  acknowledged?: {offset: Offset; endedMs: number}
}

export interface Produced {
  /** In the order of their invocation. */
  writes: ProducedWrite[]
  /** Further records were sent. */
  isIncomplete: boolean
}

/** Only acknowledged writes enter a history: without an offset, a record cannot be told from an equal line. */
export function sendsOf(writes: readonly ProducedWrite[]): RecordedOperation[] {
  return writes.flatMap(({process, topic, partition, name, acks, beganMs, acknowledged}): RecordedOperation[] => {
    if (!acknowledged) return []
    const {offset, endedMs} = acknowledged
    const send = {process, do: 'send', topic, partition, acks, idempotent: false} as const
    return [{...send, values: [name], sent: {result: 'ok', offset}, endedMs, tookMs: endedMs - beganMs}]
  })
}

/**
 * Leaves out the writes to compacted topics whose key has a later value with acks=all. A write stays if a later one
 * has got the same or a lower offset, because compaction does not explain that.
 */
export function withoutSuperseded(
  writes: readonly ProducedWrite[],
  isCompacted: (topic: string) => boolean,
): ProducedWrite[] {
  const later = new Map<GroupName, {lowest: Offset; keys: Set<string>}>()
  const isKept = ({topic, partition, keyDigest, acks, acknowledged}: ProducedWrite): boolean => {
    if (!acknowledged || keyDigest === undefined || !isCompacted(topic)) return true
    const {lowest, keys} = later.get(groupName(topic, partition)) ?? {lowest: Infinity, keys: new Set<string>()}
    const isSuperseded = keys.has(keyDigest) && acknowledged.offset < lowest
    if (acks === -1) keys.add(keyDigest)
    later.set(groupName(topic, partition), {lowest: Math.min(lowest, acknowledged.offset), keys})
    return !isSuperseded
  }
  return [...writes].reverse().filter(isKept).reverse()
}
