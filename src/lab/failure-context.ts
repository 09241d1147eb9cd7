// What the nodes printed and what the clients were told, for a verdict that is not a pass.

import {statSync} from 'node:fs'
import type {NodeId} from '../base/ids.ts'
import {formatCount} from '../base/units.ts'
import {changesFiles} from '../checks/damage.ts'
import {CHECKS} from '../checks/definitions/index.ts'
import type {Evidence, FaultRecord} from '../checks/evidence.ts'
import type {Verdict, VerdictLine} from '../checks/verdict.ts'
import {crashOf} from '../checks/verdict.ts'
import {repeatedLineIn} from '../cluster/output/repeated-line.ts'
import {describePanic, type Panic, panicIn, quoted} from '../cluster/supervisor/processes/node-panics.ts'

const NODES_SHOWN = 3

export interface FailureSources {
  logFiles(): Iterable<readonly [NodeId, string]>
  evidence: Pick<Evidence, 'history' | 'calls'>
  now(): number
}

export class FailureContext {
  readonly #sources: FailureSources
  /** The size of each log when the run began. An existing cluster has older output. */
  readonly #runFrom: ReadonlyMap<NodeId, number>
  #stepFrom: ReadonlyMap<NodeId, number>
  #stepFromMs = -Infinity
  /** By log and position: the last search, which holds while the log has that size. */
  readonly #searched = new Map<string, {size: number; panic: Panic | undefined}>()

  constructor(sources: FailureSources, {isNewCluster}: {isNewCluster: boolean}) {
    this.#sources = sources
    this.#runFrom = isNewCluster ? new Map() : this.#sizes()
    this.#stepFrom = this.#runFrom
  }

  stepBegins(): void {
    this.#stepFrom = this.#sizes()
    this.#stepFromMs = this.#sources.now()
  }

  /** Empty for a verdict of a crash search, which is about other clusters. */
  linesFor(verdict: Verdict): VerdictLine[] {
    const {check, lines, result, work} = verdict
    if (crashOf(verdict) || work || !(result === 'fail' || (result === 'unknown' && needsProgress(check)))) return []
    const isNew = ({message, location}: Panic): boolean => !lines.some(({text}) => text.includes(location ?? message))
    const panics = [...this.#sources.logFiles()].flatMap(([node, file]) => {
      const inStep = this.#panic(file, this.#stepFrom.get(node))
      const panic = inStep ?? this.#panic(file, this.#runFrom.get(node))
      if (!panic || !isNew(panic)) return []
      return {label: 'panic', text: `n${node}${inStep ? '' : ', before this step'}: ${describePanic(panic)}`}
    })
    const error = this.#commonestError()
    const errors = error === undefined ? [] : [{label: 'error', text: error}]
    return [...panics.slice(0, NODES_SHOWN), ...this.#repeatedOutput(verdict), ...errors].map(line => ({
      ...line,
      context: true,
    }))
  }

  /** A node that is stuck often says why, again and again. */
  #repeatedOutput({anomalies = []}: Verdict): VerdictLine[] {
    const stuck = anomalies.flatMap(({harm, nodes}) =>
      harm === 'timeout' || (harm === 'divergence' && nodes.length === 1) ? nodes : [],
    )
    return [...this.#sources.logFiles()].flatMap(([node, file]) => {
      const repeated = stuck.includes(node) ? repeatedLineIn(file, this.#stepFrom.get(node)) : undefined
      return repeated ? {label: 'node', text: `n${node} keeps printing: ${quoted(repeated)}`} : []
    })
  }

  #panic(file: string, from = 0): Panic | undefined {
    const [key, size] = [`${file}@${from}`, sizeOf(file)]
    const known = this.#searched.get(key)
    if (known?.size === size) return known.panic
    // A log that grows too long is emptied.
    const panic = panicIn(file, from > size ? 0 : from)
    this.#searched.set(key, {size, panic})
    return panic
  }

  /** Errors that differ only in numbers, such as ports and keys, count as one. */
  #commonestError(): string | undefined {
    const {history, calls} = this.#sources.evidence
    const ended = [...history, ...calls.filter(call => !call.unsupported)].filter(
      ({endedAtMs}) => endedAtMs !== undefined && endedAtMs >= this.#stepFromMs,
    )
    const kinds = new Map<string, {error: string; count: number}>()
    for (const {error} of ended) {
      if (!error) continue
      const key = error.replace(/\d+/g, '#')
      const kind = kinds.get(key) ?? {error, count: 0}
      kind.count++
      kinds.set(key, kind)
    }
    const [most] = [...kinds.values()].sort((a, b) => b.count - a.count)
    return most && `${formatCount(most.count)} of ${formatCount(ended.length)} requests got: ${quoted(most.error)}`
  }

  #sizes(): Map<NodeId, number> {
    return new Map([...this.#sources.logFiles()].map(([node, file]) => [node, sizeOf(file)]))
  }
}

/** The files that a step has damaged by these faults. */
export function damageLines(faults: readonly FaultRecord[]): VerdictLine[] {
  const damage = faults.filter(f => changesFiles(f) && !f.restored)
  return damage.slice(-3).map(f => ({label: 'damage', text: `n${f.nodes[0]} ${f.what}: ${f.why}`, context: true}))
}

/** Whether a check is unknown when the cluster makes no progress, because it needs a wait or the final read. */
function needsProgress(name: string): boolean {
  const check = CHECKS.get(name)
  return !check || check.source === 'client history' || check.followsWait === true
}

function sizeOf(file: string): number {
  try {
    return statSync(file).size
  } catch {
    // The nodes of an attached cluster may have no log here.
    return 0
  }
}
