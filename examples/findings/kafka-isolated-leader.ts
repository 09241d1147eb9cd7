// The leader of the metadata quorum of Kafka is cut off from the other voters, and never resigns.
// chronik verify examples/findings/kafka-isolated-leader.ts -e kafka@3.5.1
import {electedAfter, lab} from 'chronik/lab'

/** A release with the fix resigns half a fetch timeout after the others have begun their election. */
const AFTER_ELECTION = {withinMs: 5_000}

export default lab(
  {
    name: 'kafka-isolated-leader',
    proves: 'A leader that has lost its quorum steps down.',
    needs: ['links', 'failover', 'raft-state'],
    skipsIdleTime: true,
  },
  ({cluster, check, step}) =>
    step('leader isolated', async () => {
      const leader = await cluster.leader()
      const cut = await leader.isolate()
      await cluster.until(electedAfter(cut, [leader.id]), {withinMs: cluster.failoverTimeoutMs})
      const hasResigned = await cluster.seen(
        state => (state.of(leader.id)?.role ?? 'leader') !== 'leader',
        AFTER_ELECTION,
      )
      check.that('the isolated leader steps down', hasResigned === true)
    }),
)
