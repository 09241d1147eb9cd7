import {ChronikError, EXIT} from '../../base/errors.ts'
import {Members} from '../members/members.ts'
import {startOne} from './start.ts'
import {stopOne} from './stop.ts'
import type {Cluster, Order, Verb} from './verb.ts'

const MEMBERS_MS = 30_000

/** One node more. */
export const add: Verb<'add'> = {
  run: async (_action, cluster, order) => membersOf(cluster, order).add(),
}

/** One node less: its replicas go to others before. */
export const remove: Verb<'remove'> = {
  run: async ({node}, cluster, order) => membersOf(cluster, order).remove(node),
}

/** The same node with an empty disk. */
export const replace: Verb<'replace'> = {
  run: async ({node}, cluster, order) => membersOf(cluster, order).replace(node),
}

function membersOf(cluster: Cluster, {by, tell}: Order): Members {
  const {spec, dir, journal, nodes, whyMembersFixed} = cluster
  if (whyMembersFixed !== undefined)
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `Not supported: ${whyMembersFixed}.`)
  return new Members(
    {
      spec,
      dir,
      journal,
      nodes,
      withinMs: MEMBERS_MS,
      changed: () => cluster.membersChanged(),
      start: n => startOne(n, cluster, by, 0),
      stop: n => stopOne(n, cluster, by),
      leaderless: () => cluster.leaderless(),
      tell,
    },
    by,
  )
}
