import {existsSync, realpathSync} from 'node:fs'
import {join} from 'node:path'
import {isUtf8Name} from '../../../base/io/node/file-names.ts'
import {filesOfProcess} from '../../../base/io/node/files-of-process.ts'
import {kernelText} from '../../../base/io/node/kernel-text.ts'
import {realWallMs} from '../../../base/io/node/real-time.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {idAt} from './file-id.ts'
import {entriesBelow, filesBelow} from './files-below.ts'
import {type NameChange, readHeader, readJournal, WRITEBACK_SECONDS} from './journal.ts'
import {whyDataIsOutside} from './outside-data.ts'

/** The resolution of file times. */
const TICK_MS = 10
const CLOSE_MS = 3_000

/**
 * Why the journal may lack changes, so that undoing it would prove nothing. Undefined: it is complete. `isForTrace`: it
 * will not be undone.
 */
export function whyUntracked(
  root: string,
  side: string,
  o: {isAlive: boolean; isForTrace?: boolean},
): string | undefined {
  // Listed before the journal is read, so that the journal includes any concurrent write.
  const onDisk = existsSync(root) ? filesBelow(root) : []
  const {pid, mechanism, writer, trouble, beganMs, files, names} = readJournal(side)
  const isTraced = mechanism === 'ptrace'
  if (trouble !== undefined) return trouble
  // No process has started since the last power loss.
  if (beganMs === 0) return o.isAlive ? 'it was started outside chronik, so its writes are not tracked' : undefined
  const outside = whyDataIsOutside(root, side)
  if (outside !== undefined) return outside
  const undecodable = o.isForTrace ? undefined : pathNotInUtf8(root, names)
  if (undecodable !== undefined) return `the name ${undecodable} is not UTF-8, which a live power loss needs`
  if (pid === 0 && !isTraced)
    return 'the preloaded library has seen no change: the program is static, or makes system calls directly, as Go does'
  if (o.isAlive && !hasJournalOpen(pid, side))
    return isTraced ? 'it does not run under the tracer' : `the preloaded library is not loaded into pid ${pid}`
  // liburing makes its system calls directly.
  if (o.isAlive && !isTraced && filesOfProcess(pid).includes('anon_inode:[io_uring]'))
    return `pid ${pid} uses io_uring, which the preloaded library cannot see`
  // The tracer has seen all that the program did. A later change, such as injected damage, is not the program's.
  if (!o.isAlive && writer !== 0) return undefined
  const writtenBackMs = realWallMs() - WRITEBACK_SECONDS * 1_000
  const unseen = onDisk.find(({path, id, size, mtimeMs}) => {
    const file = files.get(id)
    if (file && file.unseenMs >= writtenBackMs) return true
    if (mtimeMs <= beganMs || mtimeMs < writtenBackMs) return false
    if (file) return !file.changing && !file.mapped && mtimeMs > file.seenMs + TICK_MS
    // A file enters the journal just after its creation, and may leave it when it is deleted.
    return size > 0 && idAt(join(root, path)) === id
  })
  const cause = isTraced ? 'a process that is not traced' : 'a call that the preloaded library cannot see'
  return unseen && `${unseen.path} was changed by ${cause}`
}

function pathNotInUtf8(root: string, names: readonly NameChange[]): string | undefined {
  const changed = names.flatMap(({path, to = ''}) => [path, to]).find(path => !isUtf8Name(path))
  // Node.js replaces the invalid bytes, and then does not find the file.
  return changed ?? [...entriesBelow(root)].find(({path}) => path.includes('\ufffd') && !idAt(path))?.path
}

/**
 * After a kill, waits for the process that writes the journal, which may end after the one that was started. False if
 * the program still runs. A tracer may remain for a wrapper script that has not written the last change.
 */
export async function writerHasEnded(side: string): Promise<boolean> {
  const {pid, mechanism} = readHeader(side)
  if (await timeoutClock.until(() => !hasJournalOpen(pid, side), {withinMs: CLOSE_MS, everyMs: 5})) return true
  return (
    mechanism === 'ptrace' && !kernelText(`/proc/${readHeader(side).writer}/status`).includes(`TracerPid:\t${pid}\n`)
  )
}

export function hasJournalOpen(pid: number, side: string): boolean {
  return kernelText(`/proc/${pid}/maps`).includes(`${join(realpathSync(side), 'table')}\n`)
}
