import type {AnomalyHarm} from '../../base/contracts/anomaly.ts'
import {DEFAULT_METADATA_GROUP} from '../../base/contracts/engine.ts'
import type {NodeId} from '../../base/ids.ts'
import {isMetadata} from '../words.ts'

/** The harm of a kind of anomaly, and the sentence for one of them. */
export interface AnomalyKind<Facts> {
  harm: AnomalyHarm
  describe(facts: Facts, nodes: readonly NodeId[]): string
}

export function kind<Facts>(harm: AnomalyHarm, describe: AnomalyKind<Facts>['describe']): AnomalyKind<Facts> {
  return {harm, describe}
}

/** ` in orders/0`. The metadata group needs no name. */
export function inGroup(group: string): string {
  return isMetadata(group) || group === DEFAULT_METADATA_GROUP ? '' : ` in ${group}`
}

/** `n1 and n2` */
export function both(nodes: readonly NodeId[]): string {
  return nodes.map(node => `n${node}`).join(' and ')
}
