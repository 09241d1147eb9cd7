// A new user comes to a cluster without faults, and knows the right answer to everything that it asks. Where the other
// suites look for what is lost, this one looks for what is answered wrongly.
import {type ClusterState, DISK_CHECKS, judgeClients, lab, startWithCrowd} from 'chronik/lab'

/** The Raft groups that the crowd may keep awake. */
const OF_THE_CROWD = /^(crowd-|__consumer_offsets\/|__raft_metadata\/)/

export default lab(
  {
    name: 'answers',
    steps: 18,
    goesOn: true,
    withinMs: 600_000,
    // The metadata comes back from a snapshot then.
    cluster: {nodesMin: 3, disk: 'lossy', settings: {acls: 'kept', 'snapshot.interval.entries': 20}},
    proves: 'A new user gets the right answer to each request, also to wrong ones, and after a coordinator died.',
  },
  async trial => {
    const {cluster, load, visitor, check, step} = trial
    if (visitor.whyNot !== undefined) {
      check.notApplicable('every answer is right', visitor.whyNot)
      return
    }
    // If the load cannot begin, the visitor may find out why. The last step reports it.
    const begun = startWithCrowd(trial)
    await begun.catch(() => undefined)
    for (const scene of visitor.scenes) await step(scene, () => visitor.visit(scene))

    const checkAsleep = async (title: string, isIdle: (group: string) => boolean, dead = 0): Promise<void> => {
      // The replicas that were awake at every look.
      let awake: string[] | undefined
      const allSlept = (state: ClusterState): boolean => {
        if (state.readings.length < cluster.nodes.length - dead) return false
        awake = awakeIn(state, isIdle).filter(replica => awake?.includes(replica) ?? true)
        return awake.length === 0
      }
      await cluster.seen(allSlept, {withinMs: 2 * cluster.patienceMs})
      check.that(title, awake && awake.length === 0, {
        expected: 'every replica sleeps',
        seen: awake ? `${awake.length} stay awake ${awake.slice(0, 3).join(', ')}`.trim() : 'not every node answers',
      })
    }

    await step('idle groups fall asleep', async () => {
      await load.stopSteady()
      await checkAsleep('groups without clients come to rest', group => !OF_THE_CROWD.test(group))
      const leader = await cluster.leader(load.group())
      await leader.kill()
      await cluster.leader(load.group(), [leader])
      await checkAsleep('a group comes to rest without its dead replica', group => group === load.group(), 1)
      await leader.start()
      await cluster.until(leader.caughtUp, {withinMs: 2 * cluster.patienceMs})
    })

    await step('all killed, all restarted', async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', 'snapshots-sound', ...DISK_CHECKS.filter(name => name !== 'acknowledged-on-quorum'))
      await cluster.start({role: 'all'})
      await Promise.all(cluster.nodes.map(node => cluster.seen(node.caughtUp, {withinMs: cluster.patienceMs})))
      await check(
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
        'one-leader-a-term',
        'same-state',
        'same-members',
        'nobody-died-alone',
      )
    })

    await step('what the crowd did meanwhile', async () => {
      await begun
      await judgeClients(trial)
      await checkAsleep('a cluster without clients comes to rest', () => true)
    })
  },
)

function awakeIn({readings}: ClusterState, isIdle: (group: string) => boolean): string[] {
  return readings.flatMap(
    ({live, node}) =>
      live?.groups.flatMap(g => (g.asleep || g.former || !isIdle(g.group) ? [] : `n${node} ${g.group}`)) ?? [],
  )
}
