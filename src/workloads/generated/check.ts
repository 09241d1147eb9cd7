// Judges the last comparisons of each scope's replicas.
import {brokersOf} from '../../base/contracts/layout.ts'
import {count} from '../../base/plural.ts'
import {sameJson} from '../../base/same-json.ts'
import type {Anomaly, CallOf, FaultEffects, Findings, WorkloadDefinition} from '../calls/definition.ts'
import type {GeneratedClient, ReplicaDifference} from './client.ts'
import {patternOf} from './differences.ts'

/** A difference counts only if so many reads in a row have shown it. */
export const EQUAL_READS = 3

type Comparison = CallOf<GeneratedClient, 'compare replicas'>

export const checkReplicas: WorkloadDefinition<GeneratedClient>['check'] = (calls, about, faults): Findings => {
  const comparisons = calls.filter(call => call.f === 'compare replicas')
  const generated = calls.filter(call => call.f !== 'compare replicas' && call.f !== 'list calls')
  const accepted = generated.filter(({result, value}) => result === 'ok' && Object(value).refused === undefined)
  const scopes = [...new Set(comparisons.map(({request}) => request.scope))]
  const readsMin = Math.min(2, brokersOf(about).length)
  const results = scopes.map(scope =>
    judgeScope(
      comparisons.filter(({request}) => request.scope === scope),
      readsMin,
      faults,
    ),
  )
  const nodes = comparisons.at(-1)?.request.nodes ?? []
  return {
    anomalies: results.flatMap(({anomaly}) => anomaly ?? []),
    seen: `${accepted.length} of ${count(generated.length, 'call')} accepted; ${count(scopes.length, 'scope')} read through ${count(nodes.length, 'node')}`,
    unknown: results.find(({unknown}) => unknown)?.unknown,
    insufficient: accepted.length === 0 ? 'no call was accepted' : undefined,
  }
}

function judgeScope(
  reads: readonly Comparison[],
  nodesMin: number,
  faults: FaultEffects,
): {anomaly?: Anomaly; unknown?: string} {
  const last = reads[reads.length - 1]
  const {scope, nodes, isLast} = last.request
  if (!last.value) return {unknown: `the state of ${scope} could not be read: ${last.error}`}
  const intact = nodes.filter(node => !faults.mayStayBehind(node, last))
  const differences = last.value.differences.filter(one => one.nodes.every(node => intact.includes(node)))
  if (differences.length === 0)
    return intact.length < nodesMin ? {unknown: `too few intact nodes run to compare ${scope}`} : {}
  const recent = reads.filter(({value}) => value).slice(-EQUAL_READS)
  const lasts = (one: ReplicaDifference): boolean =>
    recent.length === EQUAL_READS && recent.every(({value}) => value?.differences.some(other => sameJson(one, other)))
  const lasting = differences.find(lasts)
  if (!lasting) return {unknown: `the state does not settle: ${describe(differences[0], scope)}`}
  const text = describe(lasting, scope)
  if (!isLast) return {unknown: `the cluster was not healed, and ${text}`}
  const kind = `replicas differ in ${patternOf(lasting.path)}`
  return {anomaly: {kind, text, calls: [{number: last.number, text}], nodes: lasting.nodes, isNeverPermitted: true}}
}

function describe({nodes, path, values}: ReplicaDifference, scope: string): string {
  return `${path} of ${scope} is ${values[0]} on n${nodes[0]}, and ${values[1]} on n${nodes[1]}`
}
