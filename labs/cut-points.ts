// Truncates a log before and inside every record, and starts the node with the rest. The result is a table of positions
// and outcomes.
import {
  type ClusterState,
  checkClients,
  type FileRecord,
  lab,
  type NodeHandle,
  type NodeLive,
  startWithBackground,
} from 'chronik/lab'

const WITHIN = {withinMs: 10_000}
const METADATA = '__raft_metadata/0'
const PARTITIONS = 6

/** A position at which a log is truncated. */
interface Cut {
  group: string
  file: string
  at: number
  /** It is in the last file of the log. */
  last: boolean
  /** It is in the first batch of its file, the head, without which the file is not a segment. */
  head: boolean
  /** The last index of the batches before the cut, and of the whole log. */
  before: number
  whole: number
}

/** Every position: before each record, and in the middle of it. */
function cutsOf(records: readonly FileRecord[]): Cut[] {
  const lastSegment = Math.max(...records.map(r => r.segment))
  const whole = Math.max(0, ...records.map(r => r.index ?? 0))
  const cuts: Cut[] = []
  let closed = 0
  let open = 0
  let batches = 0
  for (const [i, r] of records.entries()) {
    const fresh = i === 0 || records[i - 1].file !== r.file
    if (fresh) batches = 0
    if (r.kind === 'BatchMark') {
      closed = Math.max(closed, open)
      batches++
    }
    const cut = {
      group: r.group,
      file: r.file,
      last: r.segment === lastSegment,
      head: batches === 1,
      before: closed,
      whole,
    }
    if (r.at > 0) cuts.push({...cut, at: r.at})
    cuts.push({...cut, at: r.at + (r.bytes >> 1)})
    open = Math.max(open, r.index ?? 0)
  }
  return cuts
}

function byGroup(records: readonly FileRecord[]): Map<string, FileRecord[]> {
  const groups = new Map<string, FileRecord[]>()
  for (const r of records) groups.set(r.group, [...(groups.get(r.group) ?? []), r])
  return groups
}

/** The node's state once it has opened or rejected its metadata log. */
function afterMetadata({readings}: ClusterState, {id}: NodeHandle): NodeLive | undefined {
  const live = readings.find(r => r.node === id)?.live
  return live && [...live.groups, ...live.refused].some(g => g.group === METADATA) ? live : undefined
}

type Outcome = 'unchanged' | 'truncated' | 'refused' | 'wrong' | 'not observed'

export default lab(
  {
    name: 'cut-points',
    needs: ['wal-format'],
    typicalMs: 50_000,
    withinMs: 600_000,
    proves:
      'A log that is truncated before or inside any record is either recovered up to the previous batch or refused.',
    cluster: {nodes: 1, settings: {'segment.bytes': 4_096}},
    damages: true,
  },
  async t => {
    const {cluster, load, check, step, note, seed} = t
    let node: NodeHandle = cluster.nodes[0]
    const outcomes = new Map<string, number>()

    /** Starts the node with these truncations in otherwise complete files, and reports each outcome. */
    const round = async (cuts: readonly Cut[], restore: () => Promise<void>): Promise<Outcome[]> => {
      await restore()
      for (const cut of cuts) await node.files.truncate(cut.file, cut.at)
      await node.disk()
      await node.start()
      // Also for the groups that are not cut in this round, because what the node found in them is checked, too.
      // But a node never opens a partition that was cut out of its metadata.
      const cutsMetadata = cuts.some(cut => cut.group === METADATA)
      const live = await cluster.seen(cutsMetadata ? s => afterMetadata(s, node) : node.opened, WITHIN)
      await node.kill()
      return cuts.map(cut => {
        const refused = live?.refused.find(g => g.group === cut.group)
        const recovery = live?.groups.find(g => g.group === cut.group)?.recovery
        const end = refused ? 'refused' : recovery ? judged(cut, recovery.lastIndex) : 'not observed'
        const where = `${cut.head ? 'head' : cut.last ? 'last file' : 'earlier file'}: ${end}`
        outcomes.set(where, (outcomes.get(where) ?? 0) + 1)
        return refused && cut.last && !cut.head ? 'wrong' : end
      })
    }

    /** Before each round the logs of `groups` are restored; without `groups`, all files are. */
    const run = async (rounds: ReadonlyArray<readonly Cut[]>, groups?: readonly string[]): Promise<void> => {
      const {restore} = await node.files.save(groups)
      const ends: Outcome[] = []
      for (const cuts of rounds) ends.push(...(await round(cuts, restore)))
      await restore()
      const wrong = ends.filter(e => e === 'wrong').length
      const unseen = ends.filter(e => e === 'not observed').length
      check.that(
        'each log is recovered up to its last complete batch, or refused',
        wrong > 0 ? false : unseen > 0 || ends.length === 0 ? undefined : true,
        {
          expected: 'last segment: exactly the complete batches are recovered; earlier segment: the log is refused',
          seen: [...outcomes].map(([what, n]) => `${n} × ${what}`).join(', '),
        },
      )
      await check('fault-happened', 'hard-state-recovered', 'entries-recovered')
      note(`${ends.length} truncations in ${rounds.length} starts`)
    }

    await startWithBackground(t, {partitions: PARTITIONS, rate: 100})

    await step('partition logs written', async () => {
      await load.acknowledged(16 * PARTITIONS, {withinMs: 15_000, what: 'before any truncation'})
      await check('writes-resume')
    })
    // Each further record would mean more cuts.
    await load.stopTopicClients()

    await step('metadata log truncated at every record', async () => {
      // After a restart there is more to cut than after the first start.
      await node.kill()
      await node.start()
      await cluster.leader()
      // Background writes fail meanwhile: whatever the node acknowledged would be lost when its files are restored.
      const closed = await node.isolate({clients: true})
      await node.kill()
      const cuts = cutsOf(node.files.records().filter(r => r.group === METADATA))
      // The last round cuts nothing, so that the node opens every partition for the checks.
      await run([...cuts.map(cut => [cut]), []])
      await check('damage-refused')
      await node.start()
      await closed.undo()
      await cluster.leader()
    })

    await step('partition logs truncated at every record', async () => {
      outcomes.clear()
      // With many nodes, not each has a replica of the topic.
      ;[node] = await cluster.replicas(load.group())
      await node.kill()
      const records = byGroup(node.files.records())
      const groups = Array.from({length: PARTITIONS}, (_, p) => load.group(p)).filter(group => records.has(group))
      const logs = groups.map(group => cutsOf(records.get(group) ?? []))
      // The logs are alike, so each takes every nth place, and together they take all.
      const rounds: Cut[][] = []
      for (let first = 0; first < Math.max(...logs.map(cuts => cuts.length)); first += logs.length)
        rounds.push(logs.flatMap((cuts, i) => cuts[first + ((i + seed) % logs.length)] ?? []))
      // The logs of the background workload are neither truncated nor restored: damage to other logs must not affect
      // them.
      await run(rounds, groups)
      await check('damage-refused')
    })

    await step({title: 'client history', isFinalRead: true}, () => checkClients(t))
  },
)

function judged(cut: Cut, lastIndex: number): Outcome {
  if (lastIndex === cut.whole) return cut.last && !cut.head && cut.before < cut.whole ? 'wrong' : 'unchanged'
  return cut.last && lastIndex === cut.before ? 'truncated' : 'wrong'
}
