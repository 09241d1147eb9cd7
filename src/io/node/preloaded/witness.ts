import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {filesOfProcess} from '../files-of-process.ts'
import {filesBelow} from './files-below.ts'
import {AGED, readJournal} from './journal.ts'

/** Later than the clock that files get their times from. */
const TICK_MS = 10

/**
 * Why undoing what a program has not synced would prove nothing: the library is not loaded into its process, or has not
 * seen all that it changed. Undefined: it has seen everything. Asked while the process lives; without `isAlive` only
 * what the journal itself says counts.
 */
export function whyUnwitnessed(root: string, side: string, o: {isAlive: boolean}): string | undefined {
  // Before the journal: what is written meanwhile is in the journal then.
  const changed = o.isAlive ? filesBelow(root) : []
  const {pid, trouble, beganMs, files} = readJournal(side)
  if (trouble !== undefined) return trouble
  // Its power was cut, and no process has begun since.
  if (!o.isAlive && beganMs === 0) return undefined
  if (pid === 0)
    return 'the preloaded library has seen no change: the program is static, or makes system calls directly, as Go does'
  if (!o.isAlive) return undefined
  if (!hasMapped(pid, side)) return `the preloaded library is not loaded into pid ${pid}`
  if (filesOfProcess(pid).includes('anon_inode:[io_uring]'))
    return `pid ${pid} uses io_uring, which the preloaded library cannot see`
  const unseen = changed.find(({ino, mtimeMs}) => {
    const file = files.get(ino)
    if (mtimeMs <= beganMs || mtimeMs < Date.now() - AGED * 1_000) return false
    return !file || (!file.changing && !file.mapped && mtimeMs > file.seenMs + TICK_MS)
  })
  return unseen && `${unseen.path} was changed by a call that the preloaded library cannot see`
}

function hasMapped(pid: number, side: string): boolean {
  const maps = `/proc/${pid}/maps`
  return existsSync(maps) && readFileSync(maps, 'utf8').includes(`${join(side, 'table')}\n`)
}
