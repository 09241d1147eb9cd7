// Consume-transform-produce transactions, while coordinators and partition leaders are killed between their calls.
// Each transaction must be visible completely or not at all. Then the proxy delivers single requests late.
import {
  expectCaughtUp,
  HISTORY_CHECKS,
  lab,
  TRANSACTION_CHECKS,
  type TransactionCall,
  type TransactionHeld,
} from 'chronik/lab'

const CALLS: readonly TransactionCall[] = ['begin', 'send', 'sendOffsets', 'commit', 'abort']
/** Committed before the next fault. */
const SOME = 5
/** The number of commits during which a node is killed. */
const COMMITS = 3

export default lab(
  {
    name: 'transactions',
    needs: ['transactions'],
    // Apache Kafka takes some ten seconds for each of the fourteen restarts.
    withinMs: 600_000,
    claims: ['kill'],
    proves: 'Transactions stay atomic when coordinators and leaders crash between their calls.',
  },
  async ({cluster, load, lateRequests, check, step, note}) => {
    if (cluster.losesPower && cluster.syncsOnlyWith) {
      const why = `this engine may lose part of a transaction in a power loss; cluster up --set ${cluster.syncsOnlyWith}`
      check.notApplicable('transactions are atomic', why)
      return
    }
    const within = {withinMs: cluster.failoverTimeoutMs}
    const commitsResume = async (what: string): Promise<void> => {
      const committed = await load.committed(SOME, within)
      check.that(`transactions are committed ${what}`, committed >= SOME, {
        harm: 'timeout',
        expected: `${SOME} within ${cluster.failoverTimeoutMs / 1_000} s`,
        seen: `${committed}`,
      })
    }
    await load.start({acks: cluster.acks, rate: 150, idempotent: true, transactions: 3, background: true})
    const first = await load.committed(SOME, within)
    check.that('transactions are committed before any fault', first >= SOME || undefined, {
      expected: `${SOME} within ${cluster.failoverTimeoutMs / 1_000} s`,
      seen: first >= SOME ? `${first}` : `${first}: the cluster does not serve transactions, so no fault was injected`,
    })
    if (first < SOME) return

    /** Kills a node that is involved in the transaction before each of its calls. */
    const killed = async (who: (at: TransactionHeld) => Promise<number>): Promise<void> => {
      const dead: string[] = []
      for (const call of CALLS) {
        const held = await load.before(
          call,
          async at => {
            const node = cluster.node(await who(at))
            await node.kill()
            dead.push(`n${node.id} before ${call}`)
          },
          within,
        )
        check.that(`a node was killed before ${call}`, held || undefined)
        await cluster.start()
        await expectCaughtUp({cluster})
      }
      await check('fault-happened')
      note(dead.join(', '))
    }

    await step('coordinator crashes', async () => {
      await killed(async at => at.coordinator)
      await commitsResume('after that')
    })

    await step({title: 'partition leader crashes', needs: ['peers']}, async () => {
      await killed(async at => (await cluster.leader(at.writesTo[0])).id)
      await commitsResume('after that')
    })

    await step('crash during a commit', async () => {
      const dead: string[] = []
      for (let n = 0; n < COMMITS; n++) {
        let killed: Promise<unknown> = Promise.resolve()
        const held = await load.before(
          'commit',
          async at => {
            const place = at.writesTo[n % at.writesTo.length]
            const node = n === COMMITS - 1 ? cluster.node(at.coordinator) : await cluster.leader(place)
            // The commit request races with the kill.
            killed = node.kill()
            dead.push(`n${node.id}`)
          },
          within,
        )
        await killed
        check.that('a node was killed during a commit', held || undefined)
        await cluster.start()
        await expectCaughtUp({cluster})
      }
      await check('fault-happened')
      note(dead.join(' '))
      await commitsResume('after that')
    })

    await step('producer fencing', async () => {
      const told = await load.fence(within)
      check.that('the fenced producer cannot commit', told === undefined ? undefined : told !== 'committed', {
        expected: 'its commit is refused',
        seen: told ?? 'no producer was about to commit',
      })
      if (told !== undefined) note(told)
      await commitsResume('after that')
    })

    await step('all killed, all restarted', async () => {
      const left = await load.leaveOpen()
      check.that('a transaction is left open', left || undefined)
      await cluster.kill({role: 'all'})
      await cluster.start({role: 'all'})
      await check('fault-happened')
      await commitsResume('after the full restart')
    })

    await step({title: 'every transaction', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(...new Set([...HISTORY_CHECKS, ...TRANSACTION_CHECKS, ...history.backgroundChecks]))
    })

    for (const api of ['EndTxn', 'Produce'] as const)
      for (const protocol of ['old', 'KIP-890'] as const) {
        const title = `late ${api}, ${protocol === 'old' ? 'old protocol' : protocol}`
        await step({title, needs: ['create-topics', 'client-links']}, () => lateRequests.run(api, protocol))
      }
  },
)
