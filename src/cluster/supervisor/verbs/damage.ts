import {clusterReader} from '../../../engines/find-reader.ts'
import {damageNodes} from '../faults/damage.ts'
import type {Verb} from './verb.ts'

/** Damages a file on each selected node. All must be down. */
export const damage: Verb<'damage'> = {
  run: async (action, cluster, {by}) =>
    damageNodes(await cluster.chosen(action.who), action, by, cluster, await clusterReader(cluster.spec)),
}
