// The anomalies of a client history. Those that only transactions have are in clients.ts.
import type {Terms} from '../../base/contracts/terms.ts'
import type {GroupName, Offset} from '../../base/ids.ts'
import {valueWords} from '../words.ts'
import {kind} from './kind.ts'

/** What every anomaly of a history may say about its record. */
export type HistoryPlace = {
  group: GroupName
  value?: string
  offset?: Offset
  /** The numbers of the operations that show it. */
  operations: number[]
  /** The offsets of a store or a queue are chronik's own, so no sentence names them there. */
  container: Terms['container']
  /** In a store: the key that the offset stands for. */
  storeKey?: string
}

type Facts<Own> = HistoryPlace & Own

type StoredRecord = {offset?: Offset; value?: string}

/** What the final read has met instead of a record. */
type Missing = {
  topicMissing?: true
  /** It follows the words "was unreadable". */
  unreadable?: string
}

type LostWrite = Facts<Missing & {wasRead: boolean; highestRead?: Offset}>

/** `isLost`: the final read does not have the record anywhere. */
type Vanished = Facts<Missing & {instead?: string; isLost: boolean; wasAcknowledged: boolean}>

/** A process has read the offset `from`, and then `offset`. */
type Poll = Facts<{process: string; from: Offset}>

type Skip = Poll & {skipped: number; firstSkipped: StoredRecord}

/** `offset` is what the group has fetched, or -1. */
type GroupOffset = Facts<{consumerGroup?: string; committed?: Offset; fetchedBefore?: Offset}>

type Stale = Facts<{process: string; acknowledged: Offset}>

const recordWords = (value = ''): string => `record ${valueWords(value)}`

const at = ({group, offset}: HistoryPlace): string => `${group} offset ${offset ?? '?'}`

/** `v7 under the key k`, for a store or a queue. */
function itemWords({storeKey, value}: HistoryPlace, values = [value]): string {
  const shown = values.flatMap(one => (one === undefined ? [] : valueWords(one))).join(' and ')
  return storeKey ? `${shown} under the key ${storeKey}` : shown
}

function lostItemWords(facts: Facts<Missing>, before: 'acknowledged' | 'read'): string {
  const {container, topicMissing, unreadable} = facts
  const what = `${itemWords(facts)} was ${before}`
  if (topicMissing) return `${what}, and its ${container} no longer exists`
  return `${what}, and ${unreadable === undefined ? 'is missing from the final read' : `its ${container} was unreadable`}`
}

function fateWords({highestRead, topicMissing, unreadable, wasRead}: LostWrite): string {
  if (topicMissing) return 'its topic no longer exists'
  if (unreadable) return `its partition was unreadable ${unreadable}`
  if (wasRead) return 'was read earlier, but is missing from the final read'
  return highestRead === undefined ? 'was never read' : `is missing, although offset ${highestRead} was read`
}

function lostWriteWords(facts: LostWrite): string {
  if (facts.container !== 'topic') return lostItemWords(facts, 'acknowledged')
  return `${recordWords(facts.value)} was acknowledged at ${at(facts)} and ${fateWords(facts)}`
}

function vanishedWords(facts: Vanished): string {
  const {container, instead, isLost, value, wasAcknowledged} = facts
  if (container === 'topic')
    return `${recordWords(value)} was read at ${at(facts)}, where the final read has ${instead === undefined ? 'nothing' : valueWords(instead)}`
  if (isLost) return lostItemWords(facts, wasAcknowledged ? 'acknowledged' : 'read')
  return `${itemWords(facts)} was read, and was gone or changed later`
}

function pollWords({from, group, offset, process}: Poll): string {
  return `${process} read ${group} offset ${from}, then ${offset}`
}

function skipWords(facts: Skip): string {
  if (facts.container !== 'topic') return `a read misses ${itemWords(facts, [facts.firstSkipped.value])}`
  return `${pollWords(facts)}: ${facts.skipped} records between them were skipped`
}

function groupOffsetWords({committed, consumerGroup, fetchedBefore, group, offset = -1}: GroupOffset): string {
  const fetched = offset < 0 ? 'no offset' : offset
  if (fetchedBefore !== undefined)
    return `${consumerGroup} fetched offset ${fetchedBefore} for ${group}, and then ${fetched}, which had not been committed since`
  if (committed !== undefined)
    return `${consumerGroup} committed ${committed} for ${group}, but then fetched ${fetched}`
  return `${consumerGroup} fetched offset ${offset} for ${group}, which was never committed`
}

export const OF_HISTORY = {
  /** One offset had two values. */
  'inconsistent-offsets': kind('wrong result', (facts: Facts<{values: string[]}>) =>
    facts.container === 'topic'
      ? `${at(facts)} was observed as ${facts.values.map(valueWords).join(' and as ')}`
      : `clients saw both ${itemWords(facts, facts.values)}`,
  ),
  /** One value is at two offsets. */
  duplicate: kind('wrong result', (facts: Facts<{places: Array<{group: GroupName; offset: Offset}>}>) =>
    facts.container === 'topic'
      ? `${recordWords(facts.value)} appears at ${facts.places.map(place => at({...facts, ...place})).join(' and ')}`
      : `${itemWords(facts)} is stored twice`,
  ),
  /** An idempotent producer's next batch was rejected as out of sequence. */
  'retry-refused': kind(
    'wrong result',
    ({group, process, value}: Facts<{process: string}>) =>
      `${process} sent ${recordWords(value)} to ${group} and received an out-of-order sequence error`,
  ),
  /** An acknowledged record at or below the highest offset that was read, which the final read lacks. */
  'lost-write': kind('loss', lostWriteWords),
  /** An acknowledged record above all that was read, although everything was read. */
  unseen: kind('loss', lostWriteWords),
  /** The log start offset is above the offset of every requested deletion. */
  'deleted-too-much': kind(
    'loss',
    ({group, offset, requested}: Facts<{requested: Offset}>) =>
      `${group} starts at ${offset}, but deletion was requested only below ${requested}`,
  ),
  /** A record was read, or named as the first of its log, after its deletion had been acknowledged. */
  'deleted-read': kind('wrong result', (facts: Facts<{process: string; deletedBelow?: Offset}>) => {
    const {deletedBelow, group, offset, process, value} = facts
    const seen =
      value === undefined
        ? `${process} saw ${group} start at ${offset}`
        : `${recordWords(value)} was read at ${at(facts)}`
    return `${seen}, after all records below ${deletedBelow} had been deleted`
  }),
  /** A later send of the same process got a lower offset. */
  'nonmonotonic-send': kind(
    'wrong result',
    ({earlier, group, offset, process, value}: Facts<{process: string; earlier: StoredRecord}>) =>
      `${process} sent ${recordWords(earlier.value)} (${group} offset ${earlier.offset}), then ${recordWords(value)}, which got offset ${offset}`,
  ),
  /** A reader went back, from one poll to the next or within one. */
  'nonmonotonic-poll': kind('wrong result', pollWords),
  'int-nonmonotonic-poll': kind('wrong result', pollWords),
  /** A reader skipped a record that exists, from one poll to the next or within one. */
  'poll-skip': kind('wrong result', skipWords),
  'int-poll-skip': kind('wrong result', skipWords),
  /** A record was read once, and was not there in the end. */
  vanished: kind('loss', vanishedWords),
  /** A record was read although its send certainly failed (G1a). */
  'aborted-read': kind('wrong result', (facts: Facts<{error?: string}>) =>
    facts.container === 'topic'
      ? `${recordWords(facts.value)} was rejected (${facts.error ?? 'error'}) but was read at ${at(facts)}`
      : `a read returns ${itemWords(facts)}, although its write was rejected`,
  ),
  /** A record was read that no client sent. */
  'phantom-read': kind('wrong result', (facts: HistoryPlace) =>
    facts.container === 'topic'
      ? `the record at ${at(facts)} was never sent: ${valueWords(facts.value ?? '')}`
      : `a read returns ${itemWords(facts)}, and nobody wrote that value`,
  ),
  /** A record was sent after another one was acknowledged, but has a lower offset. */
  'realtime-order': kind(
    'wrong result',
    ({earlier, group, offset, value}: Facts<{earlier: StoredRecord}>) =>
      `${recordWords(earlier.value)} was acknowledged at ${group} offset ${earlier.offset} before ${recordWords(value)} was sent, which got offset ${offset}`,
  ),
  /** A response had a lower high watermark than one that completed before its request. */
  'stale-high-watermark': kind(
    'wrong result',
    ({earlier, group, offset, process}: Facts<{process: string; earlier: {process: string; end: Offset}}>) =>
      `${process} saw ${group} end at ${offset}, after ${earlier.process} had seen ${earlier.end}`,
  ),
  /** A response held a record at or above its own high watermark. */
  'read-above-high-watermark': kind(
    'wrong result',
    (facts: Facts<{process: string; highWatermark: Offset}>) =>
      `${facts.process} received ${recordWords(facts.value)} at ${at(facts)} in a response with high watermark ${facts.highWatermark}`,
  ),
  /** A log end offset was below an acknowledged record. */
  'stale-end': kind(
    'wrong result',
    ({acknowledged, group, offset, process}: Stale) =>
      `${process} requested the end offset of ${group} and received ${offset}, after offset ${acknowledged} had been acknowledged`,
  ),
  /** A read missed a record that was acknowledged before it began. Only linearizable reads rule that out. */
  'stale-read': kind(
    'wrong result',
    ({acknowledged, group, offset, process}: Stale) =>
      `${process} read ${group} and received the end offset ${offset}, after offset ${acknowledged} had been acknowledged`,
  ),
  /** The final high watermark is at or below an acknowledged record. */
  'high-watermark-regress': kind(
    'wrong result',
    ({end, group, offset}: Facts<{end: Offset}>) =>
      `the final read of ${group} ends at ${end}, although offset ${offset} had been acknowledged`,
  ),
  /** A group's offset was older than an acknowledged commit, or was never committed. */
  'group-offset-regress': kind('loss', groupOffsetWords),
  /**
   * A group's offset was too old, but the last response was right again. That may be lag, or a loss that a later commit
   * hides.
   */
  'stale-group-offset': kind('wrong result', groupOffsetWords),
  /** A group's offset is beyond the end of the log. */
  'offset-beyond-log': kind(
    'wrong result',
    ({consumerGroup, end, group, offset}: Facts<{consumerGroup?: string; end: Offset}>) =>
      `${consumerGroup} has committed offset ${offset} for ${group}, which ends at ${end}`,
  ),
}
