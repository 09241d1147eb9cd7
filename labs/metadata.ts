// Topics are created and deleted through every node: with nodes down, during an election, and before all nodes restart.
// Every node has to end with the same topics.
import {type Action, type ClusterState, lab, type NodeHandle, type Ordered, type PushedChange} from 'chronik/lab'

const METADATA = '__raft_metadata/0'
/** How many records a topic gets before it is deleted. */
const RECORDS = 20
/**
 * How much later one node hears from the others: long enough to ask it meanwhile, but too short for it to miss its
 * leader.
 */
const LATE_MS = 60
const LATE_TRIES = 4

export default lab(
  {
    name: 'metadata',
    phase: 6,
    steps: 7,
    cluster: {nodesMin: 3},
    proves:
      'Topics that are created or deleted through any node are so on all nodes, also after deaths, elections and restarts; nodes that are added, removed and replaced lose nothing.',
  },
  async ({cluster, load, topics, check, step, note, now, seed}) => {
    const within = {withinMs: cluster.patienceMs}
    let made = 0
    const fresh = (): string => `verify-${seed.toString(36)}-${++made}`
    const living = new Set<string>()

    const create = async (through: NodeHandle, partitions = 1): Promise<string> => {
      const name = fresh()
      if (await topics.create(name, through, {partitions})) living.add(name)
      return name
    }
    const remove = async (name: string, through: NodeHandle): Promise<void> => {
      if (await topics.remove(name, through)) living.delete(name)
    }
    /** Undefined: the brokers have refused it, which they have no reason for in a sound cluster. */
    const change = async (action: Action): Promise<Ordered | undefined> => {
      try {
        return await cluster.act(action)
      } catch (error) {
        const {code, message, reason} = error as Error & {code?: string; reason?: string}
        if (code !== 'CHRONIK_MEMBERS' || reason !== 'refused') throw error
        check.that('the members can be changed', false, {expected: `${action.do} is carried out`, seen: message})
        return undefined
      }
    }
    // The step that judges the load does not apply to a cluster of somebody's own.
    if (cluster.isScratch) await load.start({acks: cluster.acks, rate: 150, crowd: true})

    await step('created and deleted through each node', async () => {
      const names: string[] = []
      for (const node of cluster.nodes) for (const partitions of [1, 3]) names.push(await create(node, partitions))
      for (const [i, node] of cluster.nodes.entries()) await remove(names[2 * ((i + 1) % cluster.nodes.length)], node)
      await cluster.topics()
      await check('same-topics', 'topics-as-ordered', 'same-state')
      note(`${living.size} topics`)
    })

    await step('with a node down', async () => {
      const [kept = await create(cluster.nodes[0])] = living
      const away = await cluster.follower()
      await away.kill()
      const others = cluster.nodes.filter(n => n.id !== away.id)
      for (const node of others) await create(node, 2)
      await remove(kept, others[0])
      await away.disk()
      await away.start()
      await cluster.seen(away.caughtUp, within)
      await cluster.topics()
      await check(
        'fault-happened',
        'same-topics',
        'topics-as-ordered',
        'rejoined-and-caught-up',
        'hard-state-recovered',
        'entries-recovered',
        'same-state',
      )
    })

    await step('made anew under its name while a node is cut off', async () => {
      const [through, ...more] = cluster.nodes
      const name = await create(through)
      const group = `${name}/0`
      // The node that is cut off then has the log of the deleted topic, with later terms than the new topic has.
      for (let n = 0; n < 2; n++) {
        const old = await cluster.leader(group)
        await old.kill()
        await cluster.leader(group, [old])
        await old.disk()
        await old.start()
        await cluster.seen(old.caughtUp, within)
      }
      const filled = await topics.shorten(name, {records: RECORDS})
      const leader = await cluster.leader()
      const [away] = (await cluster.replicas(group)).filter(n => n !== leader)
      const others = [through, ...more].filter(n => n !== away)
      const cut = await away.isolate()
      await remove(name, others[0])
      // Only one that is made anew says that the other is gone: on a busy machine its deletion may have had no answer.
      const isAnew = await topics.create(name, others[1])
      if (isAnew) living.add(name)
      await cut.undo()
      await cluster.seen(away.caughtUp, within)
      await cluster.topics()
      const ends = ({readings}: ClusterState) =>
        readings.flatMap(r => r.live?.partitions.filter(p => p.topic === name && p.leader > 0) ?? [])
      const served = await cluster.seen(
        s => ends(s).length > 0 && ends(s).length === ends(s)[0].replicas.length && ends(s),
        within,
      )
      check.that(
        'nothing of the deleted topic is in the new one',
        // Nothing can be left of a topic that never had any records.
        served?.every(p => p.highWatermark === 0) ? filled || undefined : isAnew ? false : undefined,
        {
          expected: `${group} has a leader, and is empty on each of its replicas, though the deleted one had records`,
          seen: `${served ? `high watermarks ${served.map(p => p.highWatermark).join(' ')}` : 'not served by all replicas'}${filled ? '' : '; the deleted one was not filled in time'}${isAnew ? '' : '; no new one was acknowledged'}`,
        },
      )
      await check(
        'fault-happened',
        'same-topics',
        'topics-as-ordered',
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        'same-state',
        'leader-has-committed',
        'hard-state-recovered',
        'entries-recovered',
      )
    })

    await step('asked of a node that hears of it late', async () => {
      const leader = await cluster.leader()
      const late = await cluster.follower()
      const others = cluster.nodes.filter(n => n.id !== late.id)
      const slow = await Promise.all(others.map(n => cluster.link(n.id, late.id, {latencyMs: LATE_MS})))
      await cluster.seen(late.caughtUp, within)
      const answers: Array<{name: string; fresh: boolean}> = []
      for (let n = 0; n < LATE_TRIES; n++) {
        const fromMs = now()
        const name = await create(leader)
        const born = living.has(name) ? await topics.toldBy(late, name) : undefined
        await remove(name, leader)
        const gone = living.has(name) ? undefined : await topics.toldBy(late, name)
        // A node without a leader may answer with old metadata.
        const led = await cluster.seen(
          s => s.of(late.id)?.leader === leader.id && !s.changes.some(c => strayed(c, late, leader, fromMs)),
          {withinMs: 500},
        )
        if (led && born !== undefined && gone !== undefined) answers.push({name, fresh: born && !gone})
      }
      for (const link of slow) await link.undo()
      const stale = answers.filter(a => !a.fresh).map(a => a.name)
      check.that(
        'what was acknowledged is in the next answer of a node that hears of it late',
        answers.length > 0 ? stale.length === 0 : undefined,
        {
          expected: `n${late.id} shows a topic created through n${leader.id} as soon as that is acknowledged, and not when its deletion is`,
          seen:
            answers.length === 0
              ? `no answer while it followed n${leader.id}`
              : `${answers.length} of ${LATE_TRIES} tries count, ${stale.length} stale${stale.map(name => ` ${name}`).join('')}`,
        },
      )
      await cluster.topics()
      await check('same-topics', 'topics-as-ordered', 'same-state')
    })

    await step('in the moment of an election', async () => {
      const old = await cluster.leader()
      const others = cluster.nodes.filter(n => n.id !== old.id)
      // It dies as soon as it has acknowledged a topic, which the others have to know then.
      await create(old)
      const creations = others.map(node => create(node))
      await cluster.act({do: 'kill', who: {nodes: [old.id]}, patienceMs: 0})
      await Promise.all(creations)
      await Promise.all(others.map(node => create(node)))
      await old.disk()
      await old.start()
      await cluster.seen(old.caughtUp, within)
      await cluster.topics()
      await check(
        'fault-happened',
        'leader-elected',
        'same-topics',
        'topics-as-ordered',
        'one-leader-a-term',
        'term-never-falls',
        'commit-never-falls',
        'same-state',
        'leader-has-committed',
        'hard-state-recovered',
        'entries-recovered',
      )
    })

    await step('after a restart of all', async () => {
      const [gone] = living
      await create(cluster.nodes[0], 3)
      await remove(gone, cluster.nodes[1 % cluster.nodes.length])
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check(
        'fault-happened',
        'records-sound',
        'payloads-decode',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-a-term',
        'logs-match',
      )
      await cluster.start({role: 'all'})
      await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      await cluster.topics()
      await check(
        'same-topics',
        'topics-as-ordered',
        'leader-elected',
        'same-state',
        'hard-state-recovered',
        'entries-recovered',
        'term-never-falls',
        'nobody-died-alone',
      )
      note(`${living.size} topics`)
    })

    await step('a node added, the leader removed, another replaced', async () => {
      if (!cluster.isScratch) {
        check.notApplicable('nodes come and go under load', 'the nodes of a cluster of your own stay who they are')
        return
      }
      const acknowledged = (what: string) => load.acknowledged(40, {withinMs: 10_000, what})
      await acknowledged('before any change')
      const added = await change({do: 'add'})
      if (!added) return
      await acknowledged('with a node more')
      const old = await cluster.leader()
      if (!(await change({do: 'remove', node: old.id}))) return
      await acknowledged('without the old leader')
      const disk = await cluster.follower()
      if (!(await change({do: 'replace', node: disk.id}))) return
      await acknowledged('with an empty disk in a node')
      await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      // Who the members are has to be on their disks, too.
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await cluster.start({role: 'all'})
      await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      await acknowledged('after a restart of the new members')
      await cluster.topics()
      const history = await load.stop()
      await check(
        'fault-happened',
        'hard-state-recovered',
        'entries-recovered',
        'one-vote-a-term',
        'same-members',
        'same-state',
        'writes-go-on',
        'no-lost-write',
        'all-read-back',
        'one-record-an-offset',
        'no-duplicate',
        'nothing-vanished',
        'nothing-refused-is-read',
        'real-time-order',
        ...history.crowdChecks,
      )
      note(`n${added.did[0].node} added, n${old.id} removed, n${disk.id} replaced`)
    })
  },
)

/** After that moment, did this node follow another node than `leader`, or none? */
function strayed(change: PushedChange, node: NodeHandle, leader: NodeHandle, sinceMs: number): boolean {
  const {group, atMs} = change
  return change.node === node.id && group === METADATA && atMs >= sinceMs && change.leader !== leader.id
}
