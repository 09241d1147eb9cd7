// An engine without a log keeps each value of the basic workload under a key of its own, or in a queue. chronik numbers
// these values itself, so an offset in such a history stands for a key.
import type {LogAddress} from '../../base/contracts/log-client.ts'
import {sha1Hex} from '../../base/hash.ts'
import type {GroupName, Offset} from '../../base/ids.ts'
import type {Operation} from '../evidence.ts'

/** The name of the bucket or the queue that takes the place of a partition. */
export function setNameOf({topic, partition}: LogAddress): string {
  return `${topic}-${partition}`
}

/** The keys are spread over 256 prefixes, because one `readReplica` returns a limited number of them. */
export function storeKeyOf(bucket: string, value: string): string {
  const hash = sha1Hex(value)
  return `${bucket}.${hash.slice(0, 2)}.${hash.slice(2, 16)}`
}

/**
 * The key that an offset stands for. The history has no offset for an unacknowledged write, so such a write is
 * recognised among the values that were `found` there. Undefined: none of them is one.
 */
export function storeKeyAt(
  history: readonly Operation[],
  {group, offset}: {group: GroupName; offset: Offset},
  found: ReadonlyArray<string | undefined>,
): string | undefined {
  const sends = history.filter(o => o.do === 'send' && `${o.topic}/${o.partition}` === group)
  const send =
    sends.find(o => o.offset === offset) ?? sends.find(o => o.offset === undefined && found.includes(o.value))
  return send?.value === undefined ? undefined : storeKeyOf(setNameOf(send), send.value)
}
