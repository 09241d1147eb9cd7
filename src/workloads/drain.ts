import type {GroupName, Offset} from '../base/ids.ts'
import {type Timeout, timeoutClock} from '../base/io/node/timeout-clock.ts'
import {formatDuration} from '../base/units.ts'
import type {Operation} from '../checks/evidence.ts'
import {after} from './after.ts'
import {classifyFailure} from './clients/classify.ts'
import type {LogDriver, LogReader} from './clients/driver.ts'
import type {Recorder} from './recorder.ts'

const RETRY_MS = 30
const MISSING_RETRY_MS = 250
const WAIT_MS = 50
const PROBES_MAX = 6
/** A log that ends too early is given this long to catch up, if its reader cannot confirm the end. */
const LAG_MS = 10_000

export interface DrainContext<Driver extends LogDriver = LogDriver> {
  history: Recorder
  clients: Driver
  now(): number
  signal: AbortSignal
  /** The cluster is up, no broker knows the topic, and the lab has not asked to delete it. */
  isTopicMissing(topic: string): Promise<boolean>
  /** A topic that is missing for this long without interruption is lost. Default: it is awaited to the time limit. */
  missingForMs?: number
  /** Absent: a partition that cannot be read is never counted as lost. */
  availability?: Availability
}

/** When a cluster has to serve every partition. */
export interface Availability {
  /** No fault is in force, and nothing that the lab did keeps a node from serving. */
  isHealed(): boolean
  /** The time that a healed cluster gets. */
  withinMs: number
}

/**
 * The final read of a partition, from `from` or the log start to the high watermark. `committed`: at read_committed,
 * which reaches the end once every transaction has ended. `table`: the topic is compacted, so offsets have gaps and
 * keys are recorded. `keeps` selects the values to record, if other clients write to the partition too. `withinMs`
 * counts from the last progress towards the expected end.
 *
 * A partition whose topic is gone, or that a healed cluster does not serve although it serves others, is recorded as
 * empty.
 */
export async function drain(
  context: DrainContext,
  {topic, partition, from: first}: {topic: string; partition: number; from: Offset},
  {
    withinMs,
    committed,
    table,
    keeps,
  }: {withinMs: number; committed?: true; table?: true; keeps?(value: string): boolean},
): Promise<void> {
  const {availability, history, clients, now, signal} = context
  let timeout = timeoutClock.start(withinMs)
  const own = history.operations.filter(o => o.topic === topic && o.partition === partition)
  const expectedEnd = own.reduce((end, o) => Math.max(end, endShownBy(o)), 0)
  const what = {process: `final-${partition}`, do: 'read', topic, partition, final: true, table} as const
  let reassigned = own.some(o => o.final) || undefined
  let reader: LogReader | undefined
  let from: number | undefined
  let lag: Timeout | undefined
  /** The last successful read showed an early end that may only lag. It is read again, even after the time limit. */
  let isEndUnconfirmed = false
  let error: string | undefined
  let missingSinceMs: number | undefined
  const isMissing = async (): Promise<boolean> =>
    error === 'UNKNOWN_TOPIC_OR_PARTITION' && context.isTopicMissing(topic)
  let failingSinceMs: number | undefined
  /** The reads fail on a healed cluster, which has not yet had its full time. */
  const mayRecover = async (): Promise<boolean> => {
    const due = timeoutClock.start(
      (availability?.withinMs ?? 0) - timeoutClock.countedSince(failingSinceMs ?? -Infinity),
    )
    if (due.isOver || (await servedPartition(context, topic, partition)) === undefined) return false
    timeout = due
    return true
  }
  const mustConfirmEnd = (): boolean => isEndUnconfirmed && error === undefined
  while (!signal.aborted && (mustConfirmEnd() || !timeout.isOver || (await mayRecover()))) {
    let operation: Operation | undefined
    try {
      reader ??= await clients.reader(what.process)
      from ??= Math.max(first, await reader.logStart(topic, partition))
      // The log may have lost even what it held before the run.
      if (error === 'OFFSET_OUT_OF_RANGE' && from === first)
        from = Math.min(first, await reader.logEnd(topic, partition))
      operation = history.invoke({...what, from, reassigned})
      const {records, highWatermark, next, lastStable} = await reader.fetch(topic, partition, from, WAIT_MS, committed)
      // A new leader's high watermark may lag. It refuses ListOffsets until it has caught up (KIP-207).
      const endsEarly = next >= highWatermark && highWatermark < expectedEnd
      let end = highWatermark
      isEndUnconfirmed = false
      if (endsEarly && reader.endMayLag) {
        lag ??= timeoutClock.start(Math.min(LAG_MS, withinMs / 2))
        isEndUnconfirmed = !lag.isOver
        if (isEndUnconfirmed) end = expectedEnd
      } else if (endsEarly) end = await reader.logEnd(topic, partition)
      const kept = keeps ? records.filter(({value}) => keeps(value)) : records
      const skips = table || kept.length < records.length || (records.length === 0 && next > from)
      history.read(
        operation,
        table ? kept : kept.map(({offset, value}) => ({offset, value})),
        highWatermark,
        committed ? {next, lastStable} : skips ? {next} : {},
      )
      if (next > from && from < expectedEnd) timeout = timeoutClock.start(withinMs)
      from = next
      reassigned = undefined
      error = undefined
      missingSinceMs = undefined
      failingSinceMs = undefined
      if (next >= Math.max(end, highWatermark)) return
      if (records.length === 0) await after(RETRY_MS)
    } catch (thrown) {
      error = classifyFailure(thrown).error
      if (operation) history.ended(operation, 'info', error)
      // Its first node may be partitioned and have no metadata, so a new reader picks another at random.
      if (reader) await clients.drop(reader)
      reader = undefined
      failingSinceMs = availability?.isHealed() ? (failingSinceMs ?? now()) : undefined
      if (context.missingForMs !== undefined) {
        missingSinceMs = (await isMissing()) ? (missingSinceMs ?? now()) : undefined
        if (timeoutClock.leftOf(context.missingForMs, missingSinceMs ?? Infinity) <= 0) break
      }
      await after(missingSinceMs === undefined ? RETRY_MS : MISSING_RETRY_MS)
    }
  }
  // Without a record of this attempt, the checks would take an earlier or unconfirmed end for the current one.
  if (reassigned || isEndUnconfirmed)
    history.ended(history.invoke({...what, from: first, reassigned: true}), 'info', error ?? 'interrupted')
  if (signal.aborted) return
  const recordAsEmpty = (why: Pick<Operation, 'topicMissing' | 'unreadable'>): void => {
    const read = history.invoke({...what, from: 0, reassigned: true, ...why})
    history.read(read, [], 0, committed && {next: 0, lastStable: 0})
  }
  if (await isMissing()) return recordAsEmpty({topicMissing: true})
  if (!availability || failingSinceMs === undefined) return
  if (timeoutClock.leftOf(availability.withinMs, failingSinceMs) > 0) return
  const failedMs = now() - failingSinceMs
  const served = await servedPartition(context, topic, partition)
  if (served !== undefined && availability.isHealed())
    recordAsEmpty({unreadable: `for ${formatDuration(failedMs)} (${error}) on a healed cluster that serves ${served}`})
}

/** Another partition of the history that can be read now. The most recently used ones are tried. */
async function servedPartition(
  context: DrainContext,
  topic: string,
  partition: number,
): Promise<GroupName | undefined> {
  const {clients, history} = context
  const others = new Map<GroupName, Operation>()
  for (let at = history.operations.length - 1; at >= 0 && others.size < PROBES_MAX; at--) {
    const o = history.operations[at]
    if (o.do === 'send' && o.result === 'ok' && (o.topic !== topic || o.partition !== partition))
      others.set(`${o.topic}/${o.partition}`, o)
  }
  const probes = [...others].map(async ([group, o]) => {
    const reader = await clients.reader('probe')
    await reader.logEnd(o.topic, o.partition).finally(() => clients.drop(reader))
    return group
  })
  return Promise.any(probes).catch(() => undefined)
}

/** The log must reach this offset if nothing is lost. */
function endShownBy(o: Operation): Offset {
  if (o.result !== 'ok') return 0
  return ((o.do === 'send' ? o.offset : o.records?.at(-1)?.offset) ?? -1) + 1
}
