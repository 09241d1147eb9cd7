// The write-ahead log: segments roll under load, the last write is torn, and a bit is flipped. Where nodes report
// damage, their reports are compared with an independent reader. Otherwise clients check what the damaged node serves.
import {
  type CheckName,
  DamageTest,
  DISK_CHECKS,
  expectCaughtUp,
  type FileRecord,
  HISTORY_CHECKS,
  lab,
  type Need,
  type NodeHandle,
} from 'chronik/lab'

/** With more segments than this, their numbers no longer sort correctly as text. */
const SEGMENTS = 10

/** How many batches have entries, and how many have two or more: those writes shared a sync. */
function shared(records: readonly FileRecord[]): {batches: number; shared: number} {
  let entries = 0
  const found = {batches: 0, shared: 0}
  const count = (): void => {
    if (entries > 0) found.batches++
    if (entries > 1) found.shared++
    entries = 0
  }
  for (const r of records)
    if (r.kind === 'BatchMark') count()
    else if (r.kind === 'Entry') entries++
  count()
  return found
}

export default lab(
  {
    name: 'wal',
    phase: 1,
    needs: ['acks-all'],
    withinMs: 600_000,
    claims: ['kill', 'recovery'],
    proves:
      'Acknowledged records survive a crash across many segments, and a torn or corrupt log is repaired or refused.',
    cluster: {settings: {'segment.bytes': 4_096}},
    damages: true,
  },
  async context => {
    const {cluster, load, logs, check, step, note} = context
    const damage = new DamageTest(context)
    const within = {withinMs: cluster.failoverTimeoutMs}
    await load.start({acks: 'all', partitions: 2, producers: 4, background: true})

    /** A follower of the workload's first partition, or the only node. */
    const victim = async (): Promise<NodeHandle> =>
      cluster.has('peers') ? cluster.follower(load.group()) : cluster.nodes[0]
    const rejoined: CheckName[] = cluster.has('peers') ? ['rejoined-and-caught-up'] : []
    // Two nodes acknowledge nothing while one of them is down.
    const needs: Need[] = cluster.brokers.length === 1 ? ['damage'] : ['damage', 'broker-failover']

    const isOfTheLoad = (r: FileRecord): boolean => r.group === load.group(0) || r.group === load.group(1)

    /** The number of segments in the longest log of the workload, on the replica that has the fewest. */
    const segmentCount = (): number => {
      const counts = cluster.nodes
        .map(n => Math.max(...[0, 1].map(p => logs.extent(n.id, load.group(p))?.segments ?? 0)))
        .filter(count => count > 0)
      return counts.length > 0 ? Math.min(...counts) : 0
    }

    const checkGroupCommit = (): void => {
      const together = cluster.nodes.map(n => shared(n.files.records().filter(isOfTheLoad)))
      check.that('concurrent writes share an fsync', together.some(t => t.shared > 0) || undefined, {
        expected: 'batches with more than one entry',
        seen: together.map((t, i) => `n${cluster.nodes[i].id} ${t.shared} of ${t.batches} batches`).join(', '),
      })
    }

    await step({id: 'kill-all', title: 'segments roll, then all killed'}, async () => {
      await load.acknowledged(400, {withinMs: 3 * cluster.failoverTimeoutMs, what: 'before any fault'})
      if (cluster.has('disk-details')) await cluster.seen(() => segmentCount() > SEGMENTS, within)
      await cluster.kill({role: 'all'})
      await cluster.disks()
      await check('fault-happened', ...DISK_CHECKS)
      if (cluster.has('disk-details')) {
        const segments = segmentCount()
        check.that('logs have more than ten segments', segments > SEGMENTS || undefined, {
          expected: `a log with more than ${SEGMENTS} segments on every replica`,
          seen: `${segments} segments`,
        })
        note(`${segments} segments`)
      }
      if (cluster.has('wal-format')) checkGroupCommit()
      await cluster.start({role: 'all'})
      await expectCaughtUp({cluster})
      await load.acknowledged(40, {...within, what: 'after the full restart'})
      await check(
        'hard-state-recovered',
        'entries-recovered',
        'leader-elected',
        'writes-resume',
        'term-monotonic',
        'commit-monotonic',
        'no-unexpected-exit',
      )
    })

    await step({id: 'torn-write', title: 'torn write at the end of a log', needs}, async () => {
      if (!cluster.has('wal-format')) return damage.run({how: 'truncate', where: 'last record', after: 'kill'})
      const follower = await victim()
      await follower.kill()
      const groups = new Set(follower.files.records().flatMap(r => (isOfTheLoad(r) ? [r.group] : [])))
      let torn = 0
      for (const group of groups) if (await follower.files.tear(group, 100)) torn++
      await follower.disk()
      await follower.start()
      await expectCaughtUp({cluster}, {nodes: [follower]})
      await load.acknowledged(40, {...within, what: 'after the restart'})
      await check(
        'fault-happened',
        'records-valid',
        'log-without-holes',
        'hard-state-fits-log',
        'hard-state-recovered',
        'entries-recovered',
        ...rejoined,
        'writes-resume',
      )
      note(`${torn} logs torn`)
      // Its later writes are where the torn tail was.
      await follower.kill()
      await follower.disk()
      await follower.start()
      await expectCaughtUp({cluster}, {nodes: [follower]})
      await check('records-valid', 'log-without-holes', 'hard-state-recovered', 'entries-recovered', ...rejoined)
    })

    await step({title: 'bit flip in a log', needs}, async () => {
      if (!cluster.has('wal-format') || !cluster.has('peers'))
        return damage.run({how: 'flip', where: 'last record', after: 'kill'})
      const follower = await cluster.follower(load.group())
      await follower.kill()
      const records = follower.files.records()
      const hit = records.find(r => isOfTheLoad(r) && r.kind === 'Entry' && (r.index ?? 0) > 10)
      const turn = async (): Promise<void> => {
        if (hit) await follower.files.flip(hit.file, hit.at + hit.bytes - 40)
      }
      await turn()
      await follower.disk()
      await follower.start()
      await cluster.seen(follower.opened, within)
      await load.acknowledged(40, {...within, what: 'while the log is refused'})
      await check('fault-happened', 'damage-refused', 'hard-state-recovered', 'entries-recovered', 'writes-resume')
      await follower.kill()
      await turn()
      await follower.disk()
      await follower.start()
      await cluster.seen(follower.caughtUp, within)
      await check('rejoined-and-caught-up', 'term-monotonic', 'commit-monotonic')
    })

    await step({title: 'every acknowledged write', isFinalRead: true}, async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.backgroundChecks)
      check.workloads()
      note(history.summary)
    })
  },
)
