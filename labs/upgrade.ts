// A rolling upgrade under load, with a crash while the cluster runs both releases.
import {type ClusterState, expectCaughtUp, HISTORY_CHECKS, lab, type NodeHandle, TRANSACTION_CHECKS} from 'chronik/lab'

const WRITES = 40
const COMMITS = 5
const PARTITIONS = 3
const PLACEMENTS_MAX = 3
const MIXED = 'leaders on both releases'
const COORDINATOR_TOPICS = ['__consumer_offsets', '__transaction_state']

/** The nodes that are to lead each set of partitions. */
type Placement = Array<{nodes: NodeHandle[]; groups: string[]}>

type Leadership = {leader: number; epoch: number; replicas: number[]}

/** The leader of such a partition is a group or transaction coordinator. */
function coordinatorPartitions({readings}: ClusterState): string[] {
  const all = readings.flatMap(({live}) => live?.partitions ?? [])
  return [...new Set(all.filter(p => COORDINATOR_TOPICS.includes(p.topic)).map(p => `${p.topic}/${p.partition}`))]
}

/** The leadership of a partition, as the node that claims it in the highest epoch reports it. */
function leadershipOf({readings}: ClusterState, group: string): Leadership | undefined {
  const claims = readings.flatMap(({node, live}) => live?.partitions.filter(p => p.leader === node) ?? [])
  const [newest] = claims.filter(p => `${p.topic}/${p.partition}` === group).sort((a, b) => b.epoch - a.epoch)
  return newest
}

/** Each partition is led by one of its intended nodes, unless none of them has a replica of it. */
function isInPlace(state: ClusterState, placement: Placement): boolean {
  return placement.every(({nodes, groups}) => {
    const isIntended = (id: number): boolean => nodes.some(node => node.id === id)
    return groups.every(group => {
      const leadership = leadershipOf(state, group)
      return leadership !== undefined && (isIntended(leadership.leader) || !leadership.replicas.some(isIntended))
    })
  })
}

/** The leader and the epoch of each partition, in a form that can be compared. Undefined: one has no leader. */
function leadersAndEpochs(state: ClusterState, placement: Placement): string | undefined {
  const groups = placement.flatMap(placed => placed.groups)
  const leaderships = groups.flatMap(group => leadershipOf(state, group) ?? [])
  if (leaderships.length < groups.length) return undefined
  return JSON.stringify(leaderships.map(({leader, epoch}) => [leader, epoch]))
}

export default lab(
  {
    name: 'upgrade',
    withinMs: 900_000,
    claims: ['kill', 'recovery'],
    proves: 'A rolling upgrade, with a crash halfway, loses no record, committed offset or transaction.',
  },
  async ({cluster, load, logs, check, step, note}) => {
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    const hasTransactions = cluster.has('transactions')

    const clientsContinue = async (what: string): Promise<void> => {
      await expectCaughtUp({cluster})
      await load.acknowledged(WRITES, {...within, what})
      await check('writes-resume', 'no-unexpected-exit')
      if (!hasTransactions) return
      const committed = await load.committed(COMMITS, within)
      check.that(`transactions are committed ${what}`, committed >= COMMITS, {
        harm: 'timeout',
        expected: `${COMMITS}`,
        seen: `${committed}`,
      })
    }

    const upgrade = (node: NodeHandle, at: number): Promise<void> =>
      step(`n${node.id} upgraded`, async () => {
        await node.stop()
        await cluster.act({do: 'start', who: {nodes: [node.id]}, timeoutMs: 0, upgrade: true})
        await expectCaughtUp({cluster}, {nodes: [node]})
        // A restarted broker leads nothing, so the new release would serve no client until the end.
        if (cluster.brokers.includes(node)) await logs.transferLeadership(load.group(at % PARTITIONS), node.id, within)
        await clientsContinue(`after the upgrade of n${node.id}`)
      })

    /** Moves each leadership to one of these nodes, if the partition has a replica there. */
    const leadFrom = async (nodes: NodeHandle[], groups: string[]): Promise<boolean> => {
      const move = async (group: string): Promise<boolean | undefined> => {
        const replica = (await cluster.replicas(group)).find(node => nodes.includes(node))
        return replica && logs.transferLeadership(group, replica.id, within)
      }
      const moved = await Promise.all(groups.map(move))
      return moved.includes(true) && !moved.includes(false)
    }

    /**
     * A broker that is fenced on a busy machine loses its leaderships, and clients may continue only for that reason.
     * The leaderships can also return, so the result counts only if no leader and no leader epoch has changed.
     */
    const continueWithLeaders = async (placement: Placement, what: string): Promise<void> => {
      for (let attempt = 1; attempt <= PLACEMENTS_MAX; attempt++) {
        const isMoved = await Promise.all(placement.map(({nodes, groups}) => leadFrom(nodes, groups)))
        if (!isMoved.every(Boolean)) break
        const before = await cluster.seen(s => isInPlace(s, placement) && leadersAndEpochs(s, placement), within)
        if (before === undefined) continue
        await clientsContinue(what)
        const after = await cluster.seen(s => leadersAndEpochs(s, placement), within)
        if (after === before) return
      }
      check.that(`clients continue ${what}`, undefined, {seen: 'the leaderships could not be moved and kept in place'})
    }

    /** Coordinators send requests to partition leaders. Restarts alone tend to leave both on the same release. */
    const mixReleases = async (upgraded: NodeHandle[], old: NodeHandle[]): Promise<void> => {
      const coordinated = await cluster.until(coordinatorPartitions, within)
      if (coordinated.length === 0) return void check.notApplicable(MIXED, 'the brokers report no coordinator topic')
      const written = new Set(Array.from({length: PARTITIONS}, (_, partition) => load.group(partition)))
      if (hasTransactions)
        await load.before('commit', async ({writesTo}) => writesTo.map(group => written.add(group)), within)
      for (const [coordinators, leaders, what] of [
        [old, upgraded, 'with old coordinators and new leaders'],
        [upgraded, old, 'with new coordinators and old leaders'],
      ] as const) {
        const placement = [
          {nodes: coordinators, groups: coordinated},
          {nodes: leaders, groups: [...written]},
        ]
        await continueWithLeaders(placement, what)
      }
    }

    await load.start({
      acks: cluster.acks,
      rate: 150,
      partitions: PARTITIONS,
      idempotent: true,
      groups: 1,
      transactions: 2,
      background: true,
    })
    await load.acknowledged(WRITES, {...within, what: 'before the upgrade'})
    if (hasTransactions && (await load.committed(COMMITS, within)) < COMMITS)
      throw new Error('the old release committed no transactions')

    const order = [...new Set([...cluster.controllers, ...cluster.brokers])]
    const halfway = order.length - Math.floor(cluster.brokers.length / 2)
    for (const [at, node] of order.entries()) {
      await upgrade(node, at)
      if (at + 1 !== halfway) continue
      if (halfway < order.length)
        await step({title: MIXED, needs: ['groups']}, () => mixReleases(order.slice(0, halfway), order.slice(halfway)))
      await step('nodes killed halfway', async () => {
        // One of each release.
        for (const victim of order.slice(at, at + 2)) {
          await victim.kill()
          await victim.start()
          await clientsContinue(`after the crash of n${victim.id}`)
          note(`n${victim.id} (${victim === node ? 'new' : 'old'} release)`)
        }
        await check('fault-happened')
      })
    }

    await step({title: 'feature levels finalized', needs: ['kafka-protocol']}, async () => {
      const title = 'the controller accepts the new feature levels'
      const features = await logs.upgradeFeatures(within)
      if (features?.length === 0) return void check.notApplicable(title, 'the new release has no higher feature level')
      const seen = features?.map(({name, from, to, error}) => `${name} ${from} to ${to}${error ? ` (${error})` : ''}`)
      check.that(
        title,
        features?.every(({error}) => !error),
        {expected: 'no error', seen: seen?.join(', ') ?? 'no response'},
      )
      if (seen) note(seen.join(', '))
      await clientsContinue('at the new feature levels')
    })

    await step({title: 'every acknowledged write', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(
        ...new Set([
          ...HISTORY_CHECKS,
          ...history.backgroundChecks,
          'group-offsets-kept' as const,
          ...(hasTransactions ? TRANSACTION_CHECKS : []),
        ]),
      )
      await check('one-leader-per-term', 'term-monotonic')
      check.workloads()
      note(history.summary)
    })
  },
)
