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

function membersOf(cluster: Cluster, {by, report}: Order): Members {
  const {spec, dir, journal, nodes} = cluster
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
      hasLostQuorum: () => cluster.hasLostQuorum,
      leaderless: () => cluster.leaderless(),
      report,
    },
    by,
  )
}
