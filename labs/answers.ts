// A new user comes to a cluster at rest, and knows the right answer to everything that it asks. Where the other suites
// look for what is lost, this one looks for what is answered wrongly.
import {DISK_CHECKS, lab} from 'chronik/lab'

export default lab(
  {
    name: 'answers',
    steps: 16,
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
