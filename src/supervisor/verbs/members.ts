import {Members} from '../members/members.ts'
import {startOne} from './start.ts'
import {stopOne} from './stop.ts'
import type {ActionContext, Cluster, Verb} from './verb.ts'

const MEMBERS_MS = 30_000

export const add: Verb<'add'> = {
  run: async (_action, cluster, context) => membersOf(cluster, context).add(),
}

/** Moves a node's replicas to other nodes, then removes it. */
export const remove: Verb<'remove'> = {
  run: async ({node}, cluster, context) => membersOf(cluster, context).remove(node),
}

/** Gives a node an empty disk, and rebuilds its replicas. */
export const replace: Verb<'replace'> = {
  run: async ({node}, cluster, context) => membersOf(cluster, context).replace(node),
}

function membersOf(cluster: Cluster, {by, report}: ActionContext): Members {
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
