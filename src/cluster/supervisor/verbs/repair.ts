import {invariant} from '../../../base/invariant.ts'
import {repairNode} from '../repair/repair.ts'
import {startOne} from './start.ts'
import {stopOne} from './stop.ts'
import {onEach, type Verb} from './verb.ts'

const ELECTION_MS = 5_000
const CAUGHT_UP_MS = 30_000

/** Moves damaged groups of a node aside, and has them rebuilt from the others. */
export const repair: Verb<'repair'> = {
  async run({who}, cluster, {by}) {
    const {dir, journal, metadataGroup, nodes, repair: files} = cluster
    invariant(files !== undefined, 'an engine that supports the action has a repair', {engine: cluster.spec.engine})
    const context = {
      dir,
      journal,
      nodes,
      metadataGroup,
      files,
      stop: (n: (typeof nodes)[number]) => stopOne(n, cluster, by),
      start: (n: (typeof nodes)[number]) => startOne(n, cluster, by, 0),
      leaderWithinMs: ELECTION_MS,
      caughtUpWithinMs: CAUGHT_UP_MS,
    }
    return onEach(await cluster.chosen(who), n => repairNode(n, by, context))
  },
}
