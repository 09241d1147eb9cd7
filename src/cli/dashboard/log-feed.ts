// The rows of the WAL pane: what the nodes append to one log.
import {readdirSync, statSync} from 'node:fs'
import {join} from 'node:path'
import {messageOf} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {LogFollower} from '../../engines/disk/follow.ts'
import type {DecodedItem, DecodedLog} from '../../engines/disk/reader.ts'
import type {Feed} from '../tui/host.ts'
import type {RowContent} from '../tui/model.ts'
import {itemLine} from '../wal/item-row.ts'

/** The most rows that one read of a node adds. */
const ROWS_MAX = 200
/** A read is suspended after this long, so that keys stay responsive. */
const SLICE_MS = 50
/** The share of a core that is spent reading, once every node has been read. */
const CPU_SHARE = 0.05

/** Elapsed and CPU time in milliseconds. On a busy machine, elapsed time would overstate the cost of a read. */
type Clocks = Record<'now' | 'cpu', () => number>

const PROCESS_CLOCKS: Clocks = {
  now: () => performance.now(),
  cpu() {
    const {user, system} = process.cpuUsage()
    return (user + system) / 1_000
  },
}

/** Undefined if the node has no replica of the log. */
type OpenLog = (nodeDir: string) => DecodedLog | undefined

interface FollowedNode {
  follower: LogFollower
  /** Of the files at the last read. */
  version?: string
  error?: string
}

export function logFeed(dirs: () => ReadonlyMap<NodeId, string>, open: OpenLog, clocks = PROCESS_CLOCKS): Feed {
  const nodes = new Map<NodeId, FollowedNode>()
  const rows: RowContent[] = []
  function* readNodes(): Generator<void> {
    const added: RowContent[][] = []
    for (const [node, dir] of dirs()) {
      const followed = nodes.get(node) ?? {follower: new LogFollower({from: 'end', limit: ROWS_MAX})}
      nodes.set(node, followed)
      try {
        added.push(yield* newRows(node, dir, open(dir), followed))
        followed.error = undefined
      } catch (error) {
        const text = ` n${node}  UNREADABLE  ${messageOf(error)}`
        if (text !== followed.error) added.push([{text, tone: 'bad'}])
        followed.error = text
      }
    }
    rows.push(...interleaved(added))
  }
  const advance = throttled(readNodes, clocks)
  return isShown => {
    if (isShown) advance()
    return rows.splice(0)
  }
}

/** Repeats `task`, one slice per call. After its first run, calls do nothing while it is over its share of a core. */
function throttled(task: () => Generator<void>, {now, cpu}: Clocks): () => void {
  let running = task()
  let isFirstRun = true
  let idleUntilMs = 0
  return () => {
    const startMs = now()
    if (startMs < idleUntilMs) return
    const cpuBeforeMs = cpu()
    let isDone = false
    while (!isDone && now() - startMs < SLICE_MS) isDone = running.next().done === true
    if (!isFirstRun) idleUntilMs = startMs + (cpu() - cpuBeforeMs) / CPU_SHARE
    if (!isDone) return
    running = task()
    isFirstRun = false
  }
}

/** Can be suspended after each item. */
function* newRows(
  node: NodeId,
  dir: string,
  log: DecodedLog | undefined,
  followed: FollowedNode,
): Generator<void, RowContent[]> {
  if (!log) return []
  // A log with segments is followed from its last entry on, which costs less than a look at all files.
  const version = log.segments ? undefined : versionOf(dir)
  if (version !== undefined && version === followed.version) return []
  const rows: RowContent[] = []
  for (const item of followed.follower.pass(log)) {
    if (item) rows.push(rowOf(node, log, item))
    yield
  }
  followed.version = version
  return rows.slice(-ROWS_MAX)
}

/** Changes when a file does. Undefined if one vanished while the directory was listed. */
function versionOf(dir: string): string | undefined {
  try {
    const stats = readdirSync(dir, {recursive: true, encoding: 'utf8'}).map(name => statSync(join(dir, name)))
    return stats.map(({size, mtimeMs}) => `${size} ${mtimeMs}`).join()
  } catch {
    return undefined
  }
}

/** Aligns the lists at their ends, so that the last rows of the pane show every node. */
function interleaved(lists: readonly RowContent[][]): RowContent[] {
  const length = Math.max(0, ...lists.map(list => list.length))
  return Array.from({length}, (_, i) => lists.flatMap(list => list.at(i - length) ?? [])).flat()
}

function rowOf(node: NodeId, log: DecodedLog, item: DecodedItem): RowContent {
  return {
    text: ` ${itemLine(item, log, `n${node}`)}`,
    stored: item.kind === 'HardState' ? {node, term: item.term, vote: item.vote} : undefined,
    tone: item.kind === 'Problem' ? 'bad' : undefined,
  }
}
