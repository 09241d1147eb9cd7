// Keeps the end of a node's file trace at each kill, because it may be rotated before a final read finds a loss.

import type {KillTrace, OperationAtKill} from '../base/contracts/kill-trace.ts'
import type {NodeId} from '../base/ids.ts'
import type {Evidence} from '../checks/evidence.ts'
import type {Verdict} from '../checks/verdict.ts'
import {DiskHistory} from '../disk/power-loss/states/disk-history.ts'
import {isChange} from '../disk/power-loss/states/step.ts'
import {TraceControl} from '../disk/tracer/control.ts'
import type {FileOperation} from '../disk/tracer/records.ts'
import {describeOperation, shownPath, siteOf} from '../disk/tracer/sites.ts'

const OPERATIONS_SHOWN = 16
/** More than are shown, because some records are not operations. */
const RECORDS_READ = 8 * OPERATIONS_SHOWN
const KILLS_SHOWN = 6

type Kill = KillTrace & {doneAtMs: number}

export class KillTraces {
  #step: number | undefined
  readonly #journalDirOf: (node: NodeId) => string
  readonly #kills: Kill[] = []

  constructor(journalDirOf: (node: NodeId) => string) {
    this.#journalDirOf = journalDirOf
  }

  inStep(number: number | undefined): void {
    this.#step = number
  }

  /** Call before the node starts again. */
  killed(node: NodeId, fault: KillTrace['fault'], doneAtMs: number): void {
    try {
      const operations = lastOperations(new TraceControl(this.#journalDirOf(node)).readLast(RECORDS_READ))
      if (operations.length > 0) this.#kills.push({node, fault, step: this.#step, doneAtMs, operations})
    } catch {
      // The trace only illustrates a verdict, so one that cannot be read must not end the lab.
    }
  }

  /**
   * The kills that may have caused a loss, on the nodes that the verdict names if those were killed. They begin with
   * the first after the writes that it cites, or if it cites none go back from the latest.
   */
  before(
    {calls = [], cites, nodes}: Pick<Verdict, 'calls' | 'cites' | 'nodes'>,
    evidence: Pick<Evidence, 'history' | 'calls'>,
  ): KillTrace[] {
    const sends = cites
      .flatMap(cite => (cite.kind === 'operation' && evidence.history[cite.operation - 1]) || [])
      .filter(o => o.do === 'send')
    const cited = [...sends, ...calls.flatMap(({number}) => evidence.calls[number - 1] ?? [])]
    const fromMs = Math.min(...cited.map(one => one.invokedAtMs))
    const later = this.#kills.filter(kill => kill.doneAtMs >= fromMs)
    // A workload may cite only the read that has missed a write.
    const kills = later.length > 0 || sends.length > 0 ? later : this.#kills.toReversed()
    const named = kills.filter(kill => nodes.includes(kill.node))
    const candidates = named.length > 0 ? named : kills
    // A plain kill keeps unsynced writes, so a power loss that has met some is the likelier cause.
    const all = [...candidates.filter(discardedWrites), ...candidates.filter(kill => !discardedWrites(kill))]
    // Both ends: a much later kill can destroy old data too.
    return all.toSpliced(KILLS_SHOWN / 2, all.length - KILLS_SHOWN).map(({doneAtMs: _, ...kill}) => kill)
  }
}

function discardedWrites({fault, operations}: KillTrace): boolean {
  return fault === 'power loss' && operations.some(({outcome}) => outcome === 'unsynced')
}

/** Those of the last process. Only later syncs make an operation durable, so the end of the trace is enough. */
function lastOperations(records: readonly FileOperation[]): OperationAtKill[] {
  const history = new DiskHistory()
  for (const record of records.slice(records.findLastIndex(({kind}) => kind === 'start') + 1))
    if (record.kind !== 'power-loss') history.add(record)
  return history.steps.slice(-OPERATIONS_SHOWN).map(step => {
    const {operation, durableAt, failedAt} = step
    const isDurable = !isChange(step) || durableAt < failedAt
    return {
      index: step.index - history.steps.length,
      call: siteOf(operation).call,
      path: shownPath(operation.path || operation.to),
      text: describeOperation(operation),
      outcome: operation.error ? 'failed' : isDurable ? 'durable' : 'unsynced',
    }
  })
}
