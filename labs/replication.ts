// What an acknowledgement promises: acks=all, 1 and 0 side by side, a leader without followers, a follower that was
// down, and nodes that are killed right after an acknowledgement.
import {HISTORY_CHECKS, lab} from 'chronik/lab'

export default lab(
  {
    name: 'replication',
    phase: 3,
    needs: ['acks-all'],
    typicalMs: 15_000,
    withinMs: 600_000,
    cluster: {nodesMin: 3},
    proves:
      'Acknowledged writes reach a quorum, or the leader if the client asks for no more; a minority acknowledges nothing; followers converge on the leader’s log.',
  },
  async ({cluster, load, check, step, note}) => {
    const within = {withinMs: cluster.failoverTimeoutMs}
    // A separate controller holds no records.
    const isCombined = !cluster.snapshot().controllers
    const leaderOfRecords = () => cluster.leader(isCombined ? undefined : load.group())
    const hasAcks = cluster.has('kafka-protocol')
    await load.start({acks: hasAcks ? 'mixed' : 'all', background: true})

    await step(`${hasAcks ? 'acks=all, 1 and 0' : 'writes'}, then all nodes killed`, async () => {
      await load.acknowledged(90, {withinMs: 2 * cluster.failoverTimeoutMs, what: 'before any fault'})
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check(
        'fault-happened',
        'records-sound',
        'log-without-holes',
        'acknowledged-on-quorum',
        'acknowledged-by-leader-on-disk',
        'logs-match',
      )
      await cluster.start({role: 'all'})
      await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      await load.acknowledged(40, {...within, what: 'after the full restart'})
      await check(
        'writes-go-on',
        'hard-state-recovered',
        'entries-recovered',
        'one-leader-a-term',
        'commit-never-falls',
      )
    })

    await step('a leader without followers acknowledges nothing', async () => {
      const leader = await leaderOfRecords()
      const others = cluster.brokers.filter(n => n.id !== leader.id).map(n => n.id)
      await cluster.act({do: 'kill', who: {nodes: others}, patienceMs: 0})
      const tried = await load.tried(12, within)
      await cluster.start({nodes: others})
      await Promise.all(others.map(id => cluster.seen(cluster.node(id).caughtUp, within)))
      await load.acknowledged(40, {...within, what: 'with all nodes again'})
      await check(
        'fault-happened',
        'nothing-without-quorum',
        'writes-go-on',
        'one-leader-a-term',
        'commit-never-falls',
        'leader-has-committed',
      )
      note(`${tried} writes attempted`)
    })

    await step('follower catches up, then leader killed', async () => {
      const away = await cluster.follower()
      await away.kill()
      await load.acknowledged(60, {...within, what: 'without the follower'})
      await away.disk()
      await away.start()
      await cluster.seen(away.caughtUp, within)
      const old = await leaderOfRecords()
      await old.kill()
      await load.acknowledged(40, {...within, what: 'under the new leader'})
      await old.disk()
      await old.start()
      await cluster.seen(old.caughtUp, within)
      await check(
        'fault-happened',
        ...(isCombined ? (['leader-elected'] as const) : []),
        'writes-go-on',
        'rejoined-and-caught-up',
        'hard-state-recovered',
        'entries-recovered',
        'one-leader-a-term',
        'commit-never-falls',
        'leader-has-committed',
      )
    })

    await step('nodes killed right after they acknowledge', async () => {
      if (load.whyNoBackground !== undefined) {
        check.notApplicable('acknowledged operations survive a crash', load.whyNoBackground)
        return
      }
      let isForgotten = false
      for (const type of load.operationTypes) {
        if (isForgotten) break
        const dies = async (id: number): Promise<void> => {
          const node = cluster.node(id)
          await node.kill()
          await node.disk()
          await node.start()
          await cluster.seen(node.caughtUp, within)
          await cluster.topics()
          // Check now, because the client's next request for that topic would hide a lost one.
          const [{result}] = await check('topics-as-ordered')
          isForgotten = result === 'fail'
        }
        const died = await load.after(type, dies, {withinMs: 2 * cluster.failoverTimeoutMs})
        check.that(`node killed after it acknowledged: ${type}`, died || undefined)
      }
      await check('fault-happened', 'hard-state-recovered', 'entries-recovered', 'one-leader-a-term', 'same-state')
    })

    await step('every acknowledged write, logs compared', async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      // The hash covers Raft groups only. `logs-match` compares other partitions below.
      if (cluster.has('partition-raft') && cluster.has('disk-records')) {
        const hashes = new Set<string>()
        for (const n of cluster.nodes) hashes.add(await n.logHash())
        check.that('the same committed log on every node', hashes.size === 1, {
          expected: 'the same hash on every node',
          seen: hashes.size === 1 ? 'one' : `${hashes.size} different hashes`,
        })
      }
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check(
        'fault-happened',
        'records-sound',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-a-term',
        'acknowledged-on-quorum',
        'logs-match',
        'nobody-died-alone',
      )
      note(history.summary)
    })
  },
)
