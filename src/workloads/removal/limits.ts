// The limits that the replicas of a topic may apply. A change of the limits can reach each replica at another offset.
import type {CallOf} from '../calls/definition.ts'
import type {RemovalClient, RetentionLimits} from './client.ts'

/** A node may report new limits just before it applies them, so the node is asked again after further appends. */
const CONFIRMATIONS = 2
const NAMES = ['maxBytes', 'maxRecords', 'maxAgeMs', 'maxPerKey'] as const

export class PossibleLimits {
  /** The lowest limits that any replica may apply. A record beyond these limits may be removed. */
  lowest: Required<RetentionLimits>
  /** The highest limits that any replica may apply. No replica may keep more than these limits allow. */
  highest: Required<RetentionLimits>
  /** A replica that lags applies other limits to the same appends, and may keep what the others have removed. */
  mayDiffer = false
  /** Do all replicas have the limits that were acknowledged last? */
  isConfirmed = true
  /** Every replica has applied the newest limits to the records before this offset. */
  appliedBefore = 0
  readonly #replicas: number
  #newest: RetentionLimits
  /** Changes with an unknown outcome may take effect at any time. */
  readonly #open: RetentionLimits[] = []
  /**
   * For each node: how often the node has reported the newest limits, and the end of its log in the last such report.
   */
  readonly #confirmations = new Map<number | undefined, {times: number; end: number}>()

  constructor(limits: RetentionLimits, replicas: number) {
    this.#newest = limits
    this.#replicas = replicas
    this.lowest = combine([limits], Math.min)
    this.highest = this.lowest
  }

  change({request, value}: CallOf<RemovalClient, 'configure'>): void {
    const {limits} = value ?? request
    this.mayDiffer = this.#replicas > 1
    this.lowest = combine([this.lowest, limits], Math.min)
    this.highest = combine([this.highest, limits], Math.max)
    if (!value) this.#open.push(limits)
    else {
      this.#newest = limits
      this.isConfirmed = false
      this.appliedBefore = 0
      this.#confirmations.clear()
    }
  }

  confirm({node, value}: CallOf<RemovalClient, 'readLimits'>): void {
    if (!value || NAMES.some(name => value[name] !== this.#newest[name])) return
    this.#confirmations.set(node, {times: (this.#confirmations.get(node)?.times ?? 0) + 1, end: value.end ?? 0})
    const confirmed = [...this.#confirmations.values()].filter(({times}) => times >= CONFIRMATIONS)
    if (confirmed.length < this.#replicas) return
    this.isConfirmed = true
    this.appliedBefore = Math.min(...confirmed.map(({end}) => end))
    this.lowest = combine([this.#newest, ...this.#open], Math.min)
    this.highest = combine([this.#newest, ...this.#open], Math.max)
  }

  /** The log has lost its records from this offset on, so no replica is known to have applied any later record. */
  truncate(end: number): void {
    for (const reported of this.#confirmations.values()) reported.end = Math.min(reported.end, end)
    this.appliedBefore = Math.min(this.appliedBefore, end)
  }
}

function combine(all: readonly RetentionLimits[], pick: (...values: number[]) => number): Required<RetentionLimits> {
  const [maxBytes, maxRecords, maxAgeMs, maxPerKey] = NAMES.map(name => pick(...all.map(one => one[name] ?? Infinity)))
  return {maxBytes, maxRecords, maxAgeMs, maxPerKey}
}
