// An isolated voter of Kafka raises its term with each election that it starts. When it returns, that term deposes the
// leader.
// chronik verify examples/findings/kafka-no-pre-vote.ts -e kafka@3.9.1
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'kafka-no-pre-vote',
    proves: 'A voter that returns does not depose the leader.',
    needs: ['links', 'failover', 'raft-state'],
    skipsIdleTime: true,
  },
  ({cluster, check, step}) =>
    step('follower isolated, returns', async () => {
      const within = {withinMs: cluster.failoverTimeoutMs}
      const leader = await cluster.leader()
      const follower = await cluster.follower()
      const cut = await follower.isolate()
      // A node that asks for pre-votes is a `pre-candidate`, and keeps its term.
      await cluster.until(state => state.of(follower.id)?.role.endsWith('candidate'), within)
      const followerTerm = await cluster.until(state => state.of(follower.id)?.term, within)
      const leaderTerm = await cluster.until(state => state.of(leader.id)?.term, within)
      await cut.undo()
      check.that('the isolated voter does not raise its term', followerTerm <= leaderTerm, {
        expected: `at most term ${leaderTerm}`,
        seen: `term ${followerTerm}`,
      })
    }),
)
