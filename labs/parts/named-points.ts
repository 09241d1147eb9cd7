// Crashes one node at each named point in the code of chronik's WAL and network, while the others keep running.
import {
  type CompletedAction,
  DISK_CHECKS,
  expectCaughtUp,
  HISTORY_CHECKS,
  type LabContext,
  type NodeHandle,
} from 'chronik/lab'

/** Some points are reached only after many writes. */
const REACHED = {withinMs: 30_000}
const METADATA = '__raft_metadata/0'
/** The snapshot interval of the metadata group, and the segment size. Both are small, to make rare events frequent. */
const INTERVAL = 8
const SEGMENT_BYTES = 16_384
export const NAMED_POINT_SETTINGS = {'segment.bytes': SEGMENT_BYTES, 'snapshot.interval.entries': INTERVAL}

/**
 * The number of topics of earlier steps that are kept. With all of them, each step would be slower than the one before.
 */
const LEFT_OVER_MAX = 3

/** Points that only a replica of a topic reaches. */
const OF_TOPICS = /^(partition-wal|sidecar|topic-file)/

/** Drives a running node to a point. Resolves to the crash, or to undefined on timeout. */
type Route = (victim: NodeHandle, point: string) => Promise<CompletedAction | undefined>

export async function crashAtNamedPoints({
  cluster,
  load,
  topics,
  check,
  step,
  note,
  seed,
  now,
}: LabContext): Promise<void> {
  const within = {withinMs: 2 * cluster.failoverTimeoutMs}
  let made = 0
  /** Topics that were kept, or whose deletion failed on a crashed node; oldest first. */
  const leftOver: string[] = []
  /**
   * Creates and deletes topics with a replica on the victim, through each node in turn, until it crashes at the
   * point. Requests that fail on the crashed node are ignored.
   */
  const churnTopics = async (
    victim: NodeHandle,
    point: string,
    how: {keeps?: boolean; shortens?: boolean} = {},
  ): ReturnType<Route> => {
    const dying = victim.crashAt(point, REACHED)
    let over = false
    const churning = (async () => {
      while (!over) {
        const name = `churn-${seed.toString(36)}-${++made}`
        await topics.create(name, cluster.nodes[made % cluster.nodes.length], {on: victim})
        if (how.shortens) await topics.writeAndTrim(name, {records: 40})
        const next = cluster.nodes[(made + 1) % cluster.nodes.length]
        if (how.keeps || !(await topics.remove(name, next))) leftOver.push(name)
      }
    })()
    try {
      return await dying
    } finally {
      over = true
      await churning
    }
  }

  const shortening: Route = (victim, point) => churnTopics(victim, point, {shortens: true})
  const starting: Route = async (victim, point) => {
    await victim.kill()
    return victim.crashAt(point, REACHED)
  }
  /** It crashed during an operation that its next start must clean up. */
  const after =
    (first: string): Route =>
    async (victim, point) => {
      // The topics are kept, so that the next start finds their incomplete files.
      const died = await churnTopics(victim, first, {keeps: true})
      return died && victim.crashAt(point, REACHED)
    }
  const torn =
    (metadata: boolean, first?: string): Route =>
    async (victim, point) => {
      await victim.kill()
      // Only logs with entries: the remains of an interrupted creation are never read.
      const groups = new Set(victim.files.records().flatMap(r => (r.kind === 'Entry' ? [r.group] : [])))
      for (const group of groups) if ((group === METADATA) === metadata) await victim.files.tear(group, 100)
      if (first !== undefined && !(await victim.crashAt(first, REACHED))) return undefined
      return victim.crashAt(point, REACHED)
    }

  /** How to reach the points that creating and deleting topics does not reach. */
  const ROUTES: ReadonlyArray<[points: RegExp, way: Route]> = [
    [/^(partition-wal|sidecar)\.remove/, shortening],
    [/^metadata-wal\.truncate/, torn(true)],
    [/^partition-wal\.truncate/, torn(false)],
    // The backup already exists, from a start that crashed before it truncated the log.
    [/^kept-aside\.remove/, torn(true, 'metadata-wal.truncate.before')],
    [/^kept-aside/, torn(true)],
    [/^groups-log\.truncate/, after('groups-log.append.inside')],
    [/^topic-file\.remove/, after('topic-file.append.before')],
    [/^peer\.(dial|accept)/, starting],
  ]

  let died = 0
  const never: string[] = []
  const reached = (point: string, death: CompletedAction | undefined): death is CompletedAction => {
    if (death) died++
    else never.push(point)
    check.that('the node crashes at this point', death ? true : undefined, {
      expected: `the node exits at ${point}`,
      seen: death ? (death.lines[0] ?? 'it did') : `never reached within ${REACHED.withinMs / 1_000} s`,
    })
    return death !== undefined
  }

  const crashAndRecover = async (point: string, leads: boolean, route: Route): Promise<void> => {
    // In a larger cluster not every node has the log of a topic.
    const group = OF_TOPICS.test(point) ? load.group() : METADATA
    const victim = leads ? await cluster.leader(group) : await cluster.follower(group)
    const death = await route(victim, point)
    if (!reached(point, death)) return
    if (leads) await cluster.leader(group)
    await load.acknowledged(10, {...within, what: `while n${victim.id} is down`})
    await victim.disk()
    const started = await victim.start()
    const backMs = await expectCaughtUp({cluster}, {nodes: [victim]})
    await check(
      'fault-happened',
      'records-valid',
      'log-without-holes',
      'hard-state-fits-log',
      'hard-state-recovered',
      'entries-recovered',
      'writes-resume',
    )
    note(
      `${leads ? 'leader' : 'follower'} ${backMs ? `caught up after ${Math.round(backMs - started.atMs)} ms` : 'did not catch up'}`,
    )
    for (const name of leftOver.splice(0, leftOver.length - LEFT_OVER_MAX)) await topics.remove(name, victim)
  }

  /**
   * A node creates its list of groups only once. If the list is lost, the groups are rejected until it is restored,
   * and none is recreated.
   */
  const listLost = async (point: string): Promise<void> => {
    const victim = await cluster.follower()
    await victim.kill()
    const {restore} = await victim.files.save()
    await victim.files.drop('groups.log')
    if (!reached(point, await victim.crashAt(point, REACHED))) return
    await victim.start()
    const refused = await cluster.seen(
      ({readings}) =>
        readings.find(r => r.node === victim.id)?.live?.refused.find(g => g.group === METADATA) ?? undefined,
      within,
    )
    check.that('a log missing from groups.log is refused, not recreated', refused !== undefined, {
      expected: `n${victim.id} refuses ${METADATA}`,
      seen: refused ? `refused at ${refused.file}@${refused.at}` : 'not refused within 10 s',
    })
    await victim.kill()
    await restore()
    await victim.disk()
    await victim.start()
    await expectCaughtUp({cluster}, {nodes: [victim]})
    await check(
      'fault-happened',
      'records-valid',
      'log-without-holes',
      'hard-state-fits-log',
      'hard-state-recovered',
      'entries-recovered',
    )
    note('groups.log deleted: refused, then restored')
  }

  await load.start({acks: 'all', rate: 100, background: true})
  await load.acknowledged(30, {...within, what: 'before any fault'})
  const beganMs = now()
  for (const [i, {name}] of cluster.crashPoints.entries())
    await step(name, () => {
      if (name.startsWith('groups-log.create')) return listLost(name)
      const route = ROUTES.find(([points]) => points.test(name))?.[1] ?? churnTopics
      return crashAndRecover(name, i % 3 === 2, route)
    })

  await step('all killed, all restarted', async () => {
    note(`crashed at ${died} of ${cluster.crashPoints.length} points in ${Math.round((now() - beganMs) / 1_000)} s`)
    if (never.length > 0) note(`never reached: ${never.join(' ')}`)
    await cluster.kill({role: 'all'})
    await cluster.disks()
    await check('fault-happened', ...DISK_CHECKS, 'snapshots-valid')
    await cluster.start({role: 'all'})
    await expectCaughtUp({cluster})
    await load.acknowledged(20, {...within, what: 'after the full restart'})
    await cluster.topics()
    await check(
      'hard-state-recovered',
      'entries-recovered',
      'leader-elected',
      'writes-resume',
      'one-leader-per-term',
      'term-monotonic',
      'commit-monotonic',
      'same-topics',
      'no-unexpected-exit',
    )
  })

  await step('every acknowledged write', async () => {
    const history = await load.stop()
    await check(...HISTORY_CHECKS, ...history.backgroundChecks)
    note(history.summary)
    await check.replicas()
  })
}
