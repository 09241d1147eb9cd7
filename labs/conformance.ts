// Protocol conformance: every request has a known correct response. The other suites look for lost data; this one
// looks for wrong responses.
import {type ClusterState, checkClients, DISK_CHECKS, expectCaughtUp, lab, startWithBackground} from 'chronik/lab'

/** The Raft groups that the background workload may keep active. */
const BACKGROUND_GROUPS = /^(crowd-|__consumer_offsets\/|__raft_metadata\/)/

export default lab(
  {
    name: 'conformance',
    needs: ['conformance'],
    typicalMs: 30_000,
    continueOnFailure: true,
    withinMs: 1_200_000,
    // Frequent snapshots, so that the metadata is restored from one.
    cluster: {nodesMin: 3, disk: 'lossy', settings: {acls: 'kept', 'snapshot.interval.entries': 20}},
    proves: 'Valid and invalid requests get the expected responses, also after a coordinator crashes.',
  },
  async t => {
    const {cluster, load, conformance, check, step} = t
    if (conformance.whyNot !== undefined) {
      check.notApplicable('every response is as expected', conformance.whyNot)
      return
    }
    // If the load cannot begin, the test cases may show why. The last step reports it.
    const begun = startWithBackground(t)
    await begun.catch(() => undefined)
    for (const testCase of conformance.testCases) await step(testCase, () => conformance.run(testCase))

    const checkAsleep = async (title: string, isIdle: (group: string) => boolean, dead = 0): Promise<void> => {
      // The replicas that were active at every poll.
      let awake: string[] | undefined
      const allSlept = (state: ClusterState): boolean => {
        if (state.readings.length < cluster.nodes.length - dead) return false
        awake = awakeIn(state, isIdle).filter(replica => awake?.includes(replica) ?? true)
        return awake.length === 0
      }
      await cluster.seen(allSlept, {withinMs: 2 * cluster.failoverTimeoutMs})
      check.that(title, awake && awake.length === 0, {
        expected: 'every replica is quiescent',
        seen: awake ? `${awake.length} stay active ${awake.slice(0, 3).join(', ')}`.trim() : 'not every node responds',
      })
    }

    await step({title: 'idle groups quiesce', needs: ['quiescence']}, async () => {
      await load.stopTopicClients()
      await checkAsleep('groups without clients quiesce', group => !BACKGROUND_GROUPS.test(group))
      const leader = await cluster.leader(load.group())
      await leader.kill()
      await cluster.leader(load.group(), [leader])
      await checkAsleep('a group quiesces while a replica is down', group => group === load.group(), 1)
      await leader.start()
      await expectCaughtUp({cluster}, {nodes: [leader]})
    })

    await step('all killed, all restarted', async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', 'snapshots-valid', ...DISK_CHECKS.filter(name => name !== 'acknowledged-on-quorum'))
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      await check(
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
        'one-leader-per-term',
        'same-state',
        'same-members',
        'no-unexpected-exit',
      )
    })

    await step({title: 'background workload history', isFinalRead: true}, async () => {
      await begun
      await checkClients(t)
      if (cluster.has('quiescence')) await checkAsleep('a cluster without clients quiesces', () => true)
    })
  },
)

function awakeIn({readings}: ClusterState, isIdle: (group: string) => boolean): string[] {
  return readings.flatMap(
    ({live, node}) =>
      live?.groups.flatMap(g => (g.asleep || g.former || !isIdle(g.group) ? [] : `n${node} ${g.group}`)) ?? [],
  )
}
