// A new user comes to a cluster at rest, and knows the right answer to everything that it asks. Where the other suites
// look for what is lost, this one looks for what is answered wrongly.
import {type ClusterState, DISK_CHECKS, lab} from 'chronik/lab'

export default lab(
  {
    name: 'answers',
    steps: 17,
    goesOn: true,
    withinMs: 600_000,
    // The metadata comes back from a snapshot then.
    cluster: {nodesMin: 3, disk: 'lossy', settings: {acls: 'kept', 'snapshot.interval.entries': 20}},
    proves: 'A new user gets the right answer to each request, also to wrong ones, and after a coordinator died.',
  },
  async ({cluster, visitor, check, step}) => {
    if (visitor.whyNot !== undefined) {
      check.notApplicable('every answer is right', visitor.whyNot)
      return
    }
    for (const scene of visitor.scenes) await step(scene, () => visitor.visit(scene))

    await step('idle groups fall asleep', async () => {
      // The replicas that were awake at every look.
      let awake: string[] | undefined
      const allSlept = (state: ClusterState): boolean => {
        if (state.readings.length < cluster.nodes.length) return false
        awake = awakeIn(state).filter(replica => awake?.includes(replica) ?? true)
        return awake.length === 0
      }
      await cluster.seen(allSlept, {withinMs: 2 * cluster.patienceMs})
      check.that('a cluster without clients comes to rest', awake && awake.length === 0, {
        expected: 'every replica sleeps',
        seen: awake ? `${awake.length} stay awake ${awake.slice(0, 3).join(', ')}`.trim() : 'not every node answers',
      })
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
  },
)

function awakeIn({readings}: ClusterState): string[] {
  return readings.flatMap(
    ({live, node}) => live?.groups.flatMap(g => (g.asleep || g.former ? [] : `n${node} ${g.group}`)) ?? [],
  )
}
