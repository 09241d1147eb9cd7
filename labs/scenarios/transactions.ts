// A group fetches its offset before an abort. A partition leader is isolated before one commit, and killed before
// another. A transaction is open when all nodes are killed. `read_committed` consumers then read everything.
import {checkClients, expectCaughtUp, lab, startWithBackground, TRANSACTION_CHECKS} from 'chronik/lab'

/** Enough for consumers and offset readers to poll a few times. */
const POLLS = 5

export default lab(
  {
    name: 'transactions',
    proves: 'Transactions are atomic and complete in time.',
    // With a long election timeout, the commit reaches the isolated leader before that is replaced.
    cluster: {nodesMin: 3, settings: {timing: 'calm'}},
  },
  async t => {
    const {cluster, load, check} = t
    const within = {withinMs: 2 * cluster.failoverTimeoutMs}
    await startWithBackground(t, {rate: 60, idempotent: true, transactions: 2})
    await load.committed(2, within)
    await load.before('abort', () => load.acknowledged(POLLS, within), within)

    // The coordinator sends a marker to a leader that cannot commit it, and must send it again. A kill rarely causes
    // that, because the other nodes see the closed connections and elect a new leader before the commit arrives.
    let replaced: Promise<unknown> | undefined
    await load.before(
      'commit',
      async ({coordinator, writesTo}) => {
        const leaders = await Promise.all(writesTo.map(group => cluster.leader(group)))
        const old = leaders.find(({id}) => id !== coordinator) ?? leaders[0]
        await old.isolate()
        replaced = cluster.leader(writesTo[leaders.indexOf(old)], [old])
      },
      within,
    )
    await replaced
    await cluster.heal()
    await expectCaughtUp({cluster})
    await load.committed(2, within)

    await load.before(
      'commit',
      async at => {
        const leader = await cluster.leader(at.writesTo[0])
        await leader.kill()
      },
      within,
    )
    await load.committed(2, within)
    await cluster.start()
    await load.leaveOpen()
    await cluster.kill({role: 'all'})
    await cluster.start({role: 'all'})
    await load.committed(1, within)
    await checkClients(t)
    await check(...TRANSACTION_CHECKS)
  },
)
