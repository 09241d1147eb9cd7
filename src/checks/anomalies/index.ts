// A check states an anomaly by its kind and facts. The sentence for it is made here.

import type {AnomalyHarm, DescribedAnomaly, ObservedAnomaly} from '../../base/contracts/anomaly.ts'
import type {NodeId} from '../../base/ids.ts'
import {distinct} from '../../base/lists.ts'
import {OF_CLIENTS} from './clients.ts'
import {OF_DISKS} from './disks.ts'
import {OF_HISTORY} from './history.ts'
import type {AnomalyKind} from './kind.ts'
import {OF_PROGRESS} from './progress.ts'
import {OF_STATES} from './states.ts'

export const ANOMALY_KINDS = {...OF_STATES, ...OF_DISKS, ...OF_HISTORY, ...OF_CLIENTS, ...OF_PROGRESS}

export type KindName = keyof typeof ANOMALY_KINDS

export type FactsOf<Name extends KindName> = Parameters<(typeof ANOMALY_KINDS)[Name]['describe']>[0]

/** An anomaly of a kind that has a sentence here. */
export interface KnownAnomaly<Name extends KindName = KindName> extends ObservedAnomaly {
  kind: Name
  facts: FactsOf<Name> & ObservedAnomaly['facts']
}

/** One of a workload, a search or a lab comes with the sentence that its own renderer has made. */
export type ReportedAnomaly = KnownAnomaly | DescribedAnomaly

/** The checks of these kinds also find timeouts. A list that accepts such a timeout must not accept them. */
const BESIDE_TIMEOUTS: readonly KindName[] = [
  'topic-request-lost',
  'topic-ids-differ',
  'leader-in-old-term',
  'leader-without-election',
]

type Where = Partial<Pick<ObservedAnomaly, 'atMs' | 'identity' | 'isConfirmed'>> & {nodes?: readonly NodeId[]}

export function anomaly<Name extends KindName>(name: Name, where: Where, facts: FactsOf<Name>): KnownAnomaly<Name> {
  const {nodes = [], ...rest} = where
  const identity = BESIDE_TIMEOUTS.includes(name) ? {identity: [name]} : {}
  return {
    kind: name,
    harm: ANOMALY_KINDS[name].harm,
    ...identity,
    ...rest,
    nodes: distinct(nodes),
    facts,
  } as KnownAnomaly<Name>
}

/** For an anomaly whose sentence is made elsewhere. */
export function described(
  kind: string,
  harm: AnomalyHarm,
  text: string,
  more: Partial<Omit<DescribedAnomaly, 'kind' | 'harm' | 'text'>> = {},
): DescribedAnomaly {
  return {kind, harm, ...more, nodes: more.nodes ?? [], facts: more.facts ?? {}, text}
}

export function describeAnomaly(one: ReportedAnomaly): string {
  return 'text' in one ? one.text : (ANOMALY_KINDS[one.kind] as AnomalyKind<unknown>).describe(one.facts, one.nodes)
}
