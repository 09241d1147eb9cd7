// `chronik load` may run for days, so it keeps two numbers per record instead of a history. They are turned into
// histories here, a slice at a time, and go through the same analysis as the history of a lab.
import type {Offset} from '../base/ids.ts'
import type {Operation} from './evidence.ts'
import {eachAnomaly} from './history.ts'

const SLICE = 50_000

/** What one producer wrote to one partition, in the order of the records' numbers, and a complete read of it. */
export interface NumberedWrites {
  /** By record number: the offset at which it was acknowledged. */
  acknowledged: ReadonlyArray<Offset | undefined>
  /** The number and offset of each record that was read, in the order of the log. */
  read: {numbers: readonly number[]; offsets: readonly Offset[]}
  /** Records below this offset were deleted. */
  logStart: Offset
}

export interface WriteCounts {
  readBack: number
  /** Acknowledged below the start of the log, and not read. */
  deleted: number
  /** The numbers of the lost records. */
  lost: number[]
  /** Records that the log holds more than once. */
  twice: number
  /** Records that are out of order, or at another offset than the acknowledged one. */
  misplaced: number
}

export function countWrites(writes: NumberedWrites): WriteCounts {
  const counts: WriteCounts = {readBack: 0, deleted: 0, lost: [], twice: 0, misplaced: 0}
  for (let first = 0; first < writes.acknowledged.length; first += SLICE) {
    const {history, unread} = sliceOf(writes, first)
    const lostBefore = counts.lost.length
    eachAnomaly(history, ['lost-write', 'unseen', 'duplicate', 'nonmonotonic-send'], ({inFinalLog, kind, value}) => {
      if (Number(value) < first) return
      if (kind === 'lost-write' || kind === 'unseen') counts.lost.push(Number(value))
      else if (kind === 'duplicate') counts[inFinalLog ? 'twice' : 'misplaced']++
      else if (inFinalLog) counts.misplaced++
    })
    counts.readBack += writes.acknowledged.slice(first, first + SLICE).filter(at => at !== undefined).length - unread
    counts.deleted += unread - (counts.lost.length - lostBefore)
  }
  return counts
}

/** The history starts one record early, so that the order between slices is checked too. */
function sliceOf(
  {acknowledged, logStart, read}: NumberedWrites,
  first: number,
): {history: Operation[]; unread: number} {
  const [from, to] = [Math.max(0, first - 1), Math.min(first + SLICE, acknowledged.length)]
  const history: Operation[] = []
  const add = (o: Pick<Operation, 'do' | 'result'> & Partial<Operation>): void => {
    const number = history.length + 1
    history.push({number, process: o.do, topic: '', partition: 0, invokedAtMs: number, endedAtMs: number, ...o})
  }
  const records: NonNullable<Operation['records']> = []
  const wasRead = new Set<number>()
  read.numbers.forEach((number, n) => {
    if (number < from || number >= to) return
    wasRead.add(number)
    records.push({offset: read.offsets[n], value: String(number)})
  })
  let unread = 0
  for (let number = from; number < to; number++) {
    const offset = acknowledged[number]
    add({do: 'send', value: String(number), offset, result: offset === undefined ? 'info' : 'ok'})
    if (number >= first && offset !== undefined && !wasRead.has(number)) unread++
  }
  add({do: 'delete', offset: logStart, result: 'info'})
  const end = (read.offsets.at(-1) ?? -1) + 1
  add({do: 'read', final: true, from: 0, records, next: end, highWatermark: end, result: 'ok'})
  return {history, unread}
}

/** The counts of all partitions. */
export interface LoadTotals extends Omit<WriteCounts, 'lost'> {
  acked: number
  /** The lost records: `TOPIC/PARTITION@OFFSET VALUE`. */
  missing: string[]
  /** Writes with an unknown outcome. */
  unanswered: number
  /** False if the final read did not reach the end of every partition. */
  whole: boolean
  p50Ms: number
}

/** Every result but `pass` and `fail` is a reason why it is unknown. */
export type LoadResult = 'pass' | 'fail' | 'deleted' | 'unread' | 'nothing acknowledged'

/** A duplicate is always the broker's fault: the producer is idempotent, or it never sends a record again. */
export function judgeLoad(totals: LoadTotals, {awaitsAcks}: {awaitsAcks: boolean}): LoadResult {
  if (totals.missing.length + totals.twice + totals.misplaced > 0) return 'fail'
  if (totals.deleted > 0) return 'deleted'
  if (!totals.whole) return 'unread'
  return totals.acked > 0 || !awaitsAcks ? 'pass' : 'nothing acknowledged'
}
