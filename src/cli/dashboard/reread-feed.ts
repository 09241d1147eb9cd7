// Follows the logs of external brokers: when a node's files change, the end of its log is read again and compared.
import {readdirSync, statSync} from 'node:fs'
import {basename, join} from 'node:path'
import {messageOf} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Feed} from '../tui/host.ts'
import {cutMiddle} from '../tui/lines.ts'
import type {RowContent} from '../tui/model.ts'
import {LastItems} from '../wal/last-items.ts'

/** The most rows that one read of a node adds. */
const ROWS_MAX = 200
/** More items are remembered than shown, so that those before a truncated tail do not appear as new. */
const REMEMBERED_MAX = 2_000
/** A read is suspended after this long, so that keys stay responsive. */
const SLICE_MS = 50
/** The share of a core that is spent reading, once every node has been read. */
const CPU_SHARE = 0.05
const FILE_CELLS = 16

/** Elapsed and CPU time in milliseconds. On a busy machine, elapsed time would overstate the cost of a read. */
type Clocks = Record<'now' | 'cpu', () => number>

const PROCESS_CLOCKS: Clocks = {
  now: () => performance.now(),
  cpu() {
    const {user, system} = process.cpuUsage()
    return (user + system) / 1_000
  },
}

export interface LogItem {
  file: string
  at: number
  text: string
  isDamage?: boolean
  isEntry?: boolean
}

/** It may skip what precedes `from`, an entry of the previous read. */
type ReadLog = (dir: string, from?: LogItem) => Iterable<LogItem>

/** What was last read from a node. */
interface Reading {
  version?: string
  texts: ReadonlySet<string>
  from?: LogItem
}

export function rereadFeed(dirs: () => ReadonlyMap<NodeId, string>, read: ReadLog, clocks = PROCESS_CLOCKS): Feed {
  const readings = new Map<NodeId, Reading>()
  const rows: RowContent[] = []
  function* readNodes(): Generator<void> {
    const added: RowContent[][] = []
    for (const [node, dir] of dirs()) {
      const before = readings.get(node)
      const version = versionOf(dir)
      if (version !== undefined && version === before?.version) continue
      const all = yield* lastItems(read, dir, before?.from)
      // A write during the read can look like damage.
      const items =
        all.some(item => item.isDamage) && versionOf(dir) !== version ? all.filter(item => !item.isDamage) : all
      if (items.length === 0 && all.length > 0) continue
      const [from] = items.filter(item => item.isEntry).slice(-ROWS_MAX)
      readings.set(node, {version, from, texts: new Set(items.map(item => item.text))})
      const fresh = items.slice(-ROWS_MAX).filter(item => !before?.texts.has(item.text))
      added.push(fresh.map(item => rowOf(node, item)))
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
function* lastItems(read: ReadLog, dir: string, from: LogItem | undefined): Generator<void, LogItem[]> {
  const last = new LastItems<LogItem>(REMEMBERED_MAX)
  try {
    for (const item of read(dir, from)) {
      last.add(item)
      yield
    }
  } catch (error) {
    last.add({file: dir, at: 0, text: `UNREADABLE  ${messageOf(error)}`, isDamage: true})
  }
  return last.items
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

function rowOf(node: NodeId, {file, at, text, isDamage}: LogItem): RowContent {
  return {
    text: ` n${node}  ${cutMiddle(basename(file), FILE_CELLS)}@${at}  ${text}`,
    tone: isDamage ? 'bad' : undefined,
  }
}
