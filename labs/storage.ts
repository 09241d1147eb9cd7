// Disk faults: power losses, flipped bits, zeroed ranges and missing files. Nothing may be lost silently.
import {
  type ClusterState,
  DamageTest,
  DISK_CHECKS,
  type DiskReading,
  expectCaughtUp,
  HISTORY_CHECKS,
  lab,
  type Need,
  type NodeHandle,
} from 'chronik/lab'

/** How many power losses of each kind there are. */
const LOSSES = 3
/** Small segments and frequent snapshots, so that there are many files to damage. */
const SETTINGS = {'segment.bytes': 8_192, 'snapshot.interval.entries': 8}

/** A file, by its purpose. */
type Kind = 'metadata log' | 'partition log' | 'snapshot' | 'list of groups' | 'topic id file'
const KINDS: ReadonlyArray<[kind: Kind, path: RegExp]> = [
  ['metadata log', /^wal\/__meta\/__raft_metadata\/0\/wal_0_\d+\.log$/],
  ['snapshot', /\.snap$/],
  ['partition log', /^wal\/verify-[^/]+\/\d+\/wal_\d+_\d+\.log$/],
  ['list of groups', /^groups\.log$/],
]
/** Not for single bits: with a flipped bit it may have another valid id, which only the metadata can notice. */
const NAME: (typeof KINDS)[number] = ['topic id file', /^wal\/verify-[^/]+\/topic\.json$/]

/** Random numbers from the lab's seed (Knuth's MMIX LCG). */
function seededDraw(seed: number): (below: number) => number {
  let state = BigInt(seed) + 1n
  return below => {
    state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n)
    return Number(state >> 33n) % below
  }
}

/** Files that a node only has if it is a replica of the load's topic. */
const OF_TOPICS: ReadonlySet<Kind> = new Set(['partition log', 'topic id file'])

type Damage = 'flip' | 'zero' | 'drop-file'
type Logs = DiskReading['groups']

const READ_AFTER = [
  ['read after a bit flip in an old record', 'flip'],
  ['read after a log file is truncated', 'truncate'],
  ['read after a log file is deleted', 'delete'],
] as const

const DELETED = 'a client has deleted the damaged topic'

export default lab(
  {
    name: 'storage',
    needs: ['acks-all'],
    typicalMs: 22_000,
    withinMs: 900_000,
    claims: ['kill', 'recovery'],
    proves:
      'Power loss loses no more than the engine permits, and a node with a damaged or missing file never serves wrong or incomplete data.',
    cluster: {disk: 'lossy', powerLossOptional: true, settings: SETTINGS},
    damages: true,
  },
  async context => {
    const {cluster, load, topics, check, step, note, seed} = context
    const within = {withinMs: 3 * cluster.failoverTimeoutMs}
    const draw = seededDraw(seed)
    const caughtUp = (nodes: readonly NodeHandle[]): Promise<unknown> => expectCaughtUp(context, {nodes, ...within})

    await load.start({acks: 'all', producers: 2, rate: 200, background: true})
    await load.acknowledged(60, {...within, what: 'before any fault'})
    // These entries make the metadata group take snapshots, which can then be damaged.
    if (cluster.has('delete-topics'))
      for (let n = 0; n < SETTINGS['snapshot.interval.entries']; n++) {
        const name = `storage-${seed.toString(36)}-${n}`
        await topics.create(name, cluster.brokers[n % cluster.brokers.length])
        await topics.remove(name, cluster.brokers[n % cluster.brokers.length])
      }

    await step({title: 'power loss on one node', needs: ['power-loss', 'failover']}, async () => {
      for (let n = 0; n < LOSSES; n++) {
        await load.attempted(1 + draw(40), within)
        const node = n % 2 === 0 ? await cluster.leader() : await cluster.follower()
        await node.kill()
        await load.acknowledged(20, {...within, what: `without n${node.id}`})
        await node.disk()
        await node.start()
        await caughtUp([node])
      }
      await check(
        'fault-happened',
        'records-valid',
        'payloads-decode',
        'log-without-holes',
        'hard-state-fits-log',
        'hard-state-recovered',
        'entries-recovered',
        'writes-resume',
      )
    })

    await step({title: 'power loss on all nodes', needs: ['power-loss']}, async () => {
      for (let n = 0; n < LOSSES; n++) {
        await load.attempted(1 + draw(40), within)
        await cluster.kill({role: 'all'})
        await cluster.disks()
        await check('acknowledged-on-quorum')
        await cluster.start({role: 'all'})
        await caughtUp(cluster.nodes)
        await load.acknowledged(20, {...within, what: 'after the power loss'})
      }
      await check(
        'fault-happened',
        'records-valid',
        'payloads-decode',
        'log-without-holes',
        'hard-state-fits-log',
        'one-vote-per-term',
        'hard-state-recovered',
        'entries-recovered',
        'writes-resume',
        'one-leader-per-term',
        'term-monotonic',
        'commit-monotonic',
      )
    })

    /**
     * True if a client has deleted the topics of all these logs, and the metadata leader has applied that. The
     * background workload deletes topics continuously. A node removes their logs unread, so it has nothing to reject or
     * repair.
     */
    const areDeleted = (logs: Logs, state: ClusterState): boolean => {
      const known = state.readings.find(r => state.of(r.node)?.serving)?.live?.topics
      return logs
        .map(log => log.group.split('/')[0])
        .every(topic => topics.wasAskedToRemove(topic) && known?.every(t => t.name !== topic))
    }

    /** Repairs a node that has these damaged logs, and reports the outcome. */
    const repair = async (node: NodeHandle, kind: Kind, logs: Logs): Promise<string> => {
      const what = `${kind}: repaired from the other replicas`
      const {did, lines} = await cluster.act({do: 'repair', who: {nodes: [node.id]}})
      if (did.every(d => d.outcome === 'unchanged') && (await cluster.seen(s => areDeleted(logs, s), within))) {
        check.notApplicable(what, DELETED)
        return DELETED
      }
      const isRepaired = did.every(d => d.outcome === 'applied')
      check.that(what, isRepaired, {
        expected: 'the damaged log is moved aside and rebuilt from the other replicas',
        seen: lines.join('; '),
      })
      return isRepaired ? 'refused, repaired' : 'not repaired'
    }

    /** Damages one file of this kind on a dead node, at a random byte. */
    const damaged = async (how: Damage, kind: Kind, path: RegExp): Promise<string> => {
      const node = await cluster.follower(OF_TOPICS.has(kind) ? load.group() : undefined)
      await node.kill()
      const files = node.files.all().filter(f => path.test(f.file) && f.bytes > 0)
      if (files.length === 0) {
        await node.start()
        await caughtUp([node])
        return `${kind}: no such file`
      }
      const {file, bytes} = files[draw(files.length)]
      const at = draw(bytes)
      if (how === 'drop-file') await node.files.drop(file)
      else await cluster.act({do: 'damage', how, who: {nodes: [node.id]}, path: file, byte: at})
      const {groups} = await node.disk()
      const found = groups.filter(g => g.damage.length > 0)
      // A node with a damaged list of groups does not start, and says why.
      const unstarted = await node.start().then(
        () => undefined,
        (error: Error & {reason?: string}) => error,
      )
      const harmless = found.length === 0
      let hasOpened = false
      // When the metadata group is refused, no topic is known or opened.
      const reports = (s: ClusterState) => {
        const live = s.readings.find(r => r.node === node.id)?.live
        if (!live) return false
        hasOpened ||= live.groups.some(open => found.some(log => log.group === open.group))
        return (harmless || live.refused.length > 0 || areDeleted(found, s)) && live
      }
      const live = unstarted === undefined ? await cluster.seen(reports, within) : undefined
      await load.acknowledged(20, {...within, what: `while a ${kind} of n${node.id} is damaged`})
      const refused = live?.refused ?? []
      const where = [
        ...refused.map(r => `${r.file.slice(r.file.lastIndexOf('/') + 1)}@${r.at}`),
        // A node that crashed instead cannot be repaired.
        ...(unstarted?.reason === 'refused' ? ['its start'] : []),
      ]
      const told = unstarted !== undefined || live !== undefined
      const what = `${kind}: ${how} ${file.slice(file.lastIndexOf('/') + 1)}@${at}`
      const endedByDeletion = !harmless && live?.refused.length === 0
      if (endedByDeletion && !hasOpened) {
        check.notApplicable(what, DELETED)
        await expectCaughtUp({cluster}, {nodes: [node]})
        return `${kind}: ${DELETED}`
      }
      check.that(what, told ? harmless === (where.length === 0) : undefined, {
        expected: harmless
          ? 'only unused bytes changed, so the log is recovered'
          : `refused, because the independent reader finds damage: ${found[0].group} ${found[0].damage[0].file}@${found[0].damage[0].at}`,
        seen:
          where.length > 0
            ? `refused at ${where.join(', ')}`
            : (unstarted?.message ?? (live ? 'nothing was refused' : 'no response')),
      })
      const outcome = harmless ? 'harmless' : await repair(node, kind, found)
      await expectCaughtUp({cluster}, {nodes: [node]})
      return `${kind}: ${outcome}`
    }

    if (cluster.has('wal-format'))
      for (const [title, how] of [
        ['bit flip in each kind of file', 'flip'],
        ['range of zeros in each kind of file', 'zero'],
        ['each kind of file deleted', 'drop-file'],
      ] as const)
        await step({title, needs: ['failover']}, async () => {
          const outcomes: string[] = []
          for (const [kind, path] of how === 'flip' ? KINDS : [...KINDS, NAME])
            outcomes.push(await damaged(how, kind, path))
          await check('fault-happened', 'writes-resume', 'one-leader-per-term', 'term-monotonic', 'commit-monotonic')
          note(outcomes.join('; '))
        })

    await step('all killed, all restarted', async () => {
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', ...DISK_CHECKS, 'snapshots-valid')
      await cluster.start({role: 'all'})
      await caughtUp(cluster.nodes)
      await load.acknowledged(20, {...within, what: 'after the full restart'})
      await cluster.topics()
      await check('hard-state-recovered', 'entries-recovered', 'leader-elected', 'writes-resume', 'same-topics')
    })

    // These steps write their own records. They follow the disk checks, because a broker may leave the damage in place.
    await load.stopTopicClients()
    const damage = new DamageTest(context)
    // Two nodes acknowledge nothing while one of them is down.
    const needs: Need[] = cluster.brokers.length === 1 ? ['damage'] : ['damage', 'broker-failover']
    for (const [title, how] of READ_AFTER)
      await step({title, needs}, () => damage.run({how, where: 'old record', after: 'stop'}))

    const patterns = damage.untestedPatterns
    if (patterns.length > 0)
      await step('read after damage to other files', async () => {
        for (const pattern of patterns) {
          const [, how] = READ_AFTER[draw(READ_AFTER.length)]
          await damage.run({how, where: {pattern}, after: 'stop'})
          await cluster.topics()
        }
        await check('same-topics', 'topics-as-requested')
      })

    await step({title: 'every acknowledged write', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
      note(history.summary)
    })
  },
)
