// Follows logs whose reader cannot resume: it reads a log again when the node's files have changed.
import {readdirSync, statSync} from 'node:fs'
import {basename, join} from 'node:path'
import {messageOf} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import type {Feed} from '../../tui/host.ts'
import {cutMiddle} from '../../tui/lines.ts'
import type {RowContent} from '../../tui/model.ts'
import {LastItems} from '../wal/last-items.ts'

/** The most rows that one read of a node adds. */
const ROWS_MAX = 200
/** More items are remembered than shown, so that those before a truncated tail do not appear as new. */
const REMEMBERED_MAX = 2_000
/** A read is suspended after this long, so that keys stay responsive. */
const SLICE_MS = 50
/** The share of the time that is spent reading, once every node has been read. */
const TIME_SHARE = 0.05
const FILE_CELLS = 16

export interface LogItem {
  file: string
  at: number
  text: string
  isDamage?: boolean
}

type ReadLog = (dir: string) => Iterable<LogItem>

/** What was last read from a node. */
interface Reading {
  version?: string
  texts: ReadonlySet<string>
}

export function rereadFeed(
  dirs: () => ReadonlyMap<NodeId, string>,
  read: ReadLog,
  now = (): number => performance.now(),
): Feed {
  const readings = new Map<NodeId, Reading>()
  const rows: RowContent[] = []
  function* readNodes(): Generator<void> {
    const added: RowContent[][] = []
    for (const [node, dir] of dirs()) {
      const before = readings.get(node)
      const version = versionOf(dir)
      if (version !== undefined && version === before?.version) continue
      const all = yield* lastItems(read, dir)
      // A write during the read can look like damage.
      const items =
        all.some(item => item.isDamage) && versionOf(dir) !== version ? all.filter(item => !item.isDamage) : all
      if (items.length === 0 && all.length > 0) continue
      readings.set(node, {version, texts: new Set(items.map(item => item.text))})
      const fresh = items.slice(-ROWS_MAX).filter(item => !before?.texts.has(item.text))
      added.push(fresh.map(item => rowOf(node, item)))
    }
    rows.push(...interleaved(added))
  }
  const advance = throttled(readNodes, now)
  return isShown => {
    if (isShown) advance()
    return rows.splice(0)
  }
}

/** Repeats `task`, one slice per call. After its first run, calls do nothing while it is over its share of the time. */
function throttled(task: () => Generator<void>, now: () => number): () => void {
  let running = task()
  let isFirstRun = true
  let idleUntilMs = 0
  return () => {
    const startMs = now()
    if (startMs < idleUntilMs) return
    let isDone = false
    while (!isDone && now() - startMs < SLICE_MS) isDone = running.next().done === true
    if (!isFirstRun) idleUntilMs = startMs + (now() - startMs) / TIME_SHARE
    if (!isDone) return
    running = task()
    isFirstRun = false
  }
}

/** Can be suspended after each item. */
function* lastItems(read: ReadLog, dir: string): Generator<void, LogItem[]> {
  const last = new LastItems<LogItem>(REMEMBERED_MAX)
  try {
    for (const item of read(dir)) {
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
