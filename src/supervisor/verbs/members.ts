import {Members} from '../members/members.ts'
import {startOne} from './start.ts'
import {stopOne} from './stop.ts'
import type {Cluster, Order, Verb} from './verb.ts'

const MEMBERS_MS = 30_000

export const add: Verb<'add'> = {
  run: async (_action, cluster, order) => membersOf(cluster, order).add(),
}

/** Moves a node's replicas to other nodes, then removes it. */
export const remove: Verb<'remove'> = {
  run: async ({node}, cluster, order) => membersOf(cluster, order).remove(node),
}

/** Gives a node an empty disk, and rebuilds its replicas. */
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
