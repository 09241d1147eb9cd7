import type {Offset} from '../../base/ids.ts'
import type {HistoryPlace, OF_HISTORY} from '../anomalies/history.ts'
import type {FactsOf} from '../anomalies/index.ts'

export type AnomalyKind = keyof typeof OF_HISTORY

/** The facts that only this kind has. */
type OwnFacts<Kind extends AnomalyKind> = Kind extends unknown ? Omit<FactsOf<Kind>, keyof HistoryPlace> : never

/** One anomaly, with the operations that show it. */
export interface Anomaly {
  kind: AnomalyKind
  /** `topic/partition`. */
  key: string
  value?: string
  offset?: Offset
  facts: OwnFacts<AnomalyKind>
  operations: number[]
  /** Present if the record is nowhere in the final read. `goneAtMs` is the time at which the loss was first evident. */
  lost?: {
    acknowledged: boolean
    wasRead: boolean
    topicMissing?: true
    isUnreadable?: boolean
    lastSeenMs?: number
    goneAtMs: number
  }
  /** The final read itself shows this duplicate or order. */
  inFinalLog?: boolean
  /** The final read still has the record whose loss could otherwise explain the anomaly. */
  isWithoutLoss?: boolean
}

/** This many anomalies of each kind are kept. All anomalies are counted. */
export const KEPT = 1_000

export class Anomalies {
  readonly list: Anomaly[] = []
  readonly counts: Partial<Record<AnomalyKind, number>> = {}

  readonly #visit: ((anomaly: Anomaly) => void) | undefined

  /** With `visit`, every anomaly is passed to that function, and no anomaly is kept. */
  constructor(visit?: (anomaly: Anomaly) => void) {
    this.#visit = visit
  }

  /** `details` is called only for an anomaly that is kept or visited. */
  add<Kind extends AnomalyKind>(
    kind: Kind,
    details: () => Omit<Anomaly, 'kind' | 'facts'> & {facts: OwnFacts<Kind>},
  ): void {
    const n = (this.counts[kind] ?? 0) + 1
    this.counts[kind] = n
    if (this.#visit) this.#visit({kind, ...details()})
    else if (n <= KEPT) this.list.push({kind, ...details()})
  }
}
