// The log on the disk: segments written and rotated under load, a torn end, a flipped bit. A second reader checks each
// of them before the node reads it.
import {DISK_CHECKS, type FileRecord, HISTORY_CHECKS, lab} from 'chronik/lab'

/** The number of segments of the log that has most of them; 0: there is none. */
function mostSegments(records: readonly FileRecord[]): number {
  return Math.max(0, ...records.map(r => r.segment + 1))
}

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
    steps: 4,
    proves:
      'What is acknowledged lies on the disks, framed and checksummed, over many segments; a torn end is cut and said, a damaged log is refused.',
    cluster: {nodesMin: 3, settings: {'segment.bytes': 4_096}},
    damages: true,
  },
  async ({cluster, load, check, step, note}) => {
    const within = {withinMs: cluster.patienceMs}
    await load.start({acks: 'all', partitions: 2, producers: 4, crowd: true})

    const isOfTheLoad = (r: FileRecord): boolean => r.group === load.group(0) || r.group === load.group(1)

    await step('many segments, then all killed', async () => {
      await load.acknowledged(400, {withinMs: 15_000, what: 'before any fault'})
      await cluster.kill({role: 'all'})
      const records = cluster.nodes.map(n => n.files.records().filter(isOfTheLoad))
      await cluster.disks()
      await check('fault-happened', ...DISK_CHECKS)
      const segments = Math.min(...records.map(mostSegments).filter(most => most > 0))
      check.that('logs of more than ten segments', segments > 10 || undefined, {
        expected:
          'on every node that has logs of the load, one of eleven segments or more: their numbers do not sort as text',
        seen: `${segments} segments`,
      })
      const together = records.map(shared)
      const most = Math.max(...together.map(t => t.shared))
      check.that('writes that come together share a sync', most > 0 || undefined, {
        expected: 'batches that hold more than one entry',
        seen: together.map((t, i) => `n${cluster.nodes[i].id} ${t.shared} of ${t.batches} batches`).join(', '),
      })
      await cluster.start({role: 'all'})
      await Promise.all(cluster.nodes.map(n => cluster.seen(n.caughtUp, within)))
      await load.acknowledged(40, {...within, what: 'after the full restart'})
      await check(
        'hard-state-recovered',
        'entries-recovered',
        'leader-elected',
        'writes-go-on',
        'term-never-falls',
        'commit-never-falls',
        'nobody-died-alone',
      )
      note(`${segments} segments`)
    })

    await step('a torn end is cut', async () => {
      const follower = await cluster.follower(load.group())
      await follower.kill()
      const groups = new Set(follower.files.records().flatMap(r => (isOfTheLoad(r) ? [r.group] : [])))
      let torn = 0
      for (const group of groups) if (await follower.files.tear(group, 100)) torn++
      await follower.disk()
      await follower.start()
      await cluster.seen(follower.caughtUp, within)
      await load.acknowledged(40, {...within, what: 'after the restart'})
      await check(
        'fault-happened',
        'records-sound',
        'log-without-holes',
        'hard-state-fits-log',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
        'writes-go-on',
      )
      note(`${torn} logs torn`)
      // What it has written since then is where the torn end was.
      await follower.kill()
      await follower.disk()
      await follower.start()
      await cluster.seen(follower.caughtUp, within)
      await check(
        'records-sound',
        'log-without-holes',
        'hard-state-recovered',
        'entries-recovered',
        'rejoined-and-caught-up',
      )
    })

    await step('a bit that turned over is refused', async () => {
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
      await load.acknowledged(40, {...within, what: 'while it is refused'})
      await check('fault-happened', 'damage-refused', 'hard-state-recovered', 'entries-recovered', 'writes-go-on')
      await follower.kill()
      await turn()
      await follower.disk()
      await follower.start()
      await cluster.seen(follower.caughtUp, within)
      await check('rejoined-and-caught-up', 'term-never-falls', 'commit-never-falls')
    })

    await step('every acknowledged write', async () => {
      const history = await load.stop()
      await check(...HISTORY_CHECKS, ...history.crowdChecks)
      note(history.summary)
    })
  },
)
