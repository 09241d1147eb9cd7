import type {Lacks} from '../../base/contracts/capabilities.ts'
import {termsOf} from '../../base/contracts/terms.ts'
import {anomaly, type FactsOf, type KnownAnomaly} from '../anomalies/index.ts'
import type {Operation} from '../evidence.ts'
import type {Anomaly, AnomalyKind} from './anomaly.ts'
import {storeKeyAt} from './store-keys.ts'

/** Completes an anomaly of a history for a verdict: with its time, its node, and the terms of the engine. */
export function asKnownAnomaly(found: Anomaly, history: readonly Operation[], lacks: Lacks | undefined): KnownAnomaly {
  const {facts: own, key: group, kind, lost, offset, operations, value} = found
  const {container} = termsOf(lacks)
  const storeKey = container === 'store' ? storeKeyOf(found, history) : undefined
  // A loss has happened after its first operation. Any other anomaly shows in its last one.
  const shownBy = numbered(history, lost ? Math.min(...operations) : Math.max(...operations))
  const nodes = lost || shownBy?.node === undefined ? [] : [shownBy.node]
  const facts = {group, value, offset, operations, ...own, container, storeKey}
  return anomaly(kind, {nodes, atMs: shownBy?.endedAtMs}, facts as FactsOf<AnomalyKind>)
}

export function numbered(history: readonly Operation[], number: number): Operation | undefined {
  return history[number - 1]?.number === number ? history[number - 1] : history.find(o => o.number === number)
}

function storeKeyOf(found: Anomaly, history: readonly Operation[]): string | undefined {
  const {facts, key: group} = found
  const {offset, value} = 'firstSkipped' in facts ? facts.firstSkipped : found
  const values = 'values' in facts ? facts.values : [value]
  return offset === undefined ? undefined : storeKeyAt(history, {group, offset}, values)
}
