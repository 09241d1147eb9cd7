// Reads the trace of one node, and works out what has made each change durable.

import type {NodeId} from '../../base/ids.ts'
import {DiskHistory, isChange, type Step} from '../../disk/power-loss/states/disk-history.ts'
import {PAGE_BYTES} from '../../disk/power-loss/states/sparse-file.ts'
import {type FileOperation, monotonicMs} from '../../disk/tracer/records.ts'
import type {NodeTrace} from './node-traces.ts'

export interface TraceRow {
  node: NodeId
  /** The row's position among the records that the trace still has, starting at 1. */
  number: number
  wallMs: number
  operation: FileOperation
  /** By POSIX, as far as the trace has been read. Undefined: the operation changed nothing. */
  durability(): SyncStatus | undefined
}

export interface SyncStatus {
  /**
   * `committed`: a name change that is unsynced by POSIX, but in ext4's journal. `dropped`: a write whose pages a
   * failed fsync has marked as clean. `power-loss`: it was still unsynced when the power was cut.
   */
  state: 'synced' | 'unsynced' | 'committed' | 'dropped' | 'power-loss'
  /** The operation that has decided the state, such as an fsync. For a synchronous write, that is the write itself. */
  by?: TraceRow
}

/** The operations between two power losses. */
interface Period {
  history: DiskHistory
  /** The row of each step. */
  rows: TraceRow[]
  powerLoss?: TraceRow
}

export class TraceReader {
  readonly #source: NodeTrace
  #period: Period = {history: new DiskHistory(), rows: []}
  #rows = 0
  #end = Infinity
  #lastMs = -Infinity
  /**
   * The wall time at which the monotonic clock was 0. Each start of the node records this time, because a reboot
   * changes it.
   */
  #epochMs = Date.now() - monotonicMs()

  constructor(source: NodeTrace) {
    this.#source = source
  }

  /** Some files are changed through a shared mapping, which the trace does not show. */
  get hasMappings(): boolean {
    return this.#period.history.mapped.size > 0
  }

  /** The number of changes since the last power loss that are not durable. */
  get unsynced(): number {
    return this.#period.rows.filter(isNotDurable).length
  }

  /** The rows that are new since the last call. */
  read(): TraceRow[] {
    const {trace} = this.#source
    const isRotated = trace.traceBytes < this.#end
    const older = isRotated ? trace.readRotated() : []
    const {operations, end} = trace.readFrom(isRotated ? 0 : this.#end)
    const added = [...older.filter(operation => operation.endedMs > this.#lastMs), ...operations]
    this.#end = end
    return added
      .filter(({kind}) => !['contents', 'close', 'completion'].includes(kind))
      .map(operation => this.#add(operation))
  }

  #add(operation: FileOperation): TraceRow {
    const {kind, at, endedMs} = operation
    const period = this.#period
    if ((kind === 'start' || kind === 'power-loss') && at > 0) this.#epochMs = at - endedMs
    this.#lastMs = endedMs
    if (kind === 'power-loss') this.#period = {history: new DiskHistory(), rows: []}
    else period.history.add(operation)
    const step: Step | undefined = period.history.steps[period.rows.length]
    const row: TraceRow = {
      node: this.#source.node,
      number: ++this.#rows,
      wallMs: this.#epochMs + endedMs,
      operation,
      durability: () => (step && isChange(step) ? durabilityOf(step, period) : undefined),
    }
    if (step) period.rows.push(row)
    if (kind === 'power-loss') period.powerLoss = row
    return row
  }
}

export function isNotDurable(row: TraceRow): boolean {
  return (row.durability()?.state ?? 'synced') !== 'synced'
}

/** The step that made the pages of a dropped write durable after all, because they were written again. */
function rewrittenAt(dropped: Step, steps: readonly Step[]): number {
  const {at, length} = dropped.operation
  const pages = new Map<number, number>()
  const [first, last] = [pageOf(at), pageOf(at + length - 1)]
  for (const step of steps.slice(dropped.index + 1)) {
    const {operation: write, inode, durableAt, failedAt} = step
    if (inode !== dropped.inode || write.kind !== 'write' || !isChange(step) || durableAt >= failedAt) continue
    const end = Math.min(last, pageOf(write.at + write.length - 1))
    for (let page = Math.max(first, pageOf(write.at)); page <= end; page++)
      if (!pages.has(page)) pages.set(page, durableAt)
    if (pages.size > last - first) return [...pages.values()].reduce((a, b) => Math.max(a, b))
  }
  return Infinity
}

function pageOf(at: number): number {
  return Math.floor(at / PAGE_BYTES)
}

function durabilityOf(step: Step, {history, powerLoss, rows}: Period): SyncStatus {
  const {entries, failedAt} = step
  const committedAt = step.committedAt.ext4 ?? Infinity
  const isDropped = failedAt < step.durableAt
  const durableAt = isDropped ? rewrittenAt(step, history.steps) : step.durableAt
  if (isDropped && durableAt === Infinity) return {state: 'dropped', by: rows[failedAt]}
  if (durableAt < Infinity) return {state: 'synced', by: rows[durableAt]}
  if (entries.length > 0 && committedAt < Infinity) return {state: 'committed', by: rows[committedAt]}
  return powerLoss ? {state: 'power-loss', by: powerLoss} : {state: 'unsynced'}
}
