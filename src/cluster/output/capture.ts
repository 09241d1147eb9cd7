// A node writes straight into its log, and the supervisor only watches the file grow. There is no pipe, so a slow or
// dead supervisor cannot block the node or lose its last lines.

import {
  appendFileSync,
  type FSWatcher,
  renameSync,
  type Stats,
  statSync,
  truncateSync,
  watch,
  writeFileSync,
} from 'node:fs'
import {type ChildLog, openChildLog} from '../../base/io/node/child-log.ts'
import {readFileEnd} from '../../base/io/node/file-end.ts'
import {skippedMs} from '../../base/io/node/shared-clock.ts'
import {encodeStamp, NOT_CAPTURED, stampsFileOf} from './stamps.ts'

/** A growing log is polled, so that the supervisor's work does not depend on the number of writes. */
const GROWING_POLL_MS = 5
/** A quiet log is watched for changes. It is also polled, because some file systems report none. */
const WATCHED_POLL_MS = 1_000
const UNWATCHED_POLL_MS = 20
/** Each time is an event in the journal, which a flood must not fill. */
const EMPTIED_EVERY_MS = 1_000

export interface CaptureOptions {
  /** A larger log is rotated before the process starts. While the process runs, the log is emptied instead. */
  bytesMax: number
  emptied(bytes: number): void
  /** Called soon after the log has grown, and now and then without that. */
  mayHaveGrown?(): void
}

/** Stamps the output of one process as it arrives in the node's log, and limits the size of that log. */
export class OutputCapture {
  /** The process's stdout and stderr. The caller closes it after the spawn. */
  readonly descriptor: ChildLog
  /** The position of the process's first byte. */
  readonly from: number
  readonly #logFile: string
  readonly #stampsFile: string
  readonly #options: CaptureOptions
  #stampedTo = 0
  #stampsBytes = 0
  #polledAtMs = 0
  #emptiedAtMs = 0
  #timer: NodeJS.Timeout | undefined
  #watcher: FSWatcher | undefined

  constructor(logFile: string, options: CaptureOptions) {
    this.#logFile = logFile
    this.#stampsFile = stampsFileOf(logFile)
    this.#options = options
    ignoringErrors(() => this.#prepare())
    this.descriptor = openChildLog(logFile)
    this.from = sizeOf(logFile)
    this.#poll()
  }

  /** Call it after the process has exited and its monitor has closed, which must not see a cut line as complete. */
  close(): void {
    this.#stopWaiting()
    ignoringErrors(() => {
      this.#stampNewBytes()
      this.#endLastLine()
    })
  }

  #prepare(): void {
    this.#stampsBytes = sizeOf(this.#stampsFile)
    const bytes = sizeOf(this.#logFile)
    if (bytes > 0 && this.#isTooLarge(bytes)) renameSync(this.#logFile, `${this.#logFile}.1`)
    const log = statSync(this.#logFile, {throwIfNoEntry: false})
    if (!log?.size) {
      this.#resetStamps()
      return
    }
    // The previous process may have outlived its supervisor.
    this.#stamp(log.size, this.#stampsBytes > 0 ? this.#arrivalMs(log) : NOT_CAPTURED)
    this.#endLastLine()
  }

  #poll(): void {
    this.#stopWaiting()
    const hasGrown = ignoringErrors(() => this.#stampNewBytes())
    this.#options.mayHaveGrown?.()
    ignoringErrors(() => this.#limitSize())
    const waitMs = hasGrown ? GROWING_POLL_MS : this.#watch()
    this.#timer = setTimeout(() => this.#poll(), waitMs).unref()
  }

  /** Returns the time until the next poll. */
  #watch(): number {
    this.#watcher = ignoringErrors(() => watch(this.#logFile, {persistent: false}, () => this.#poll()))
    if (!this.#watcher) return UNWATCHED_POLL_MS
    this.#watcher.on('error', () => undefined)
    // The watcher does not report a write that came just before it.
    return ignoringErrors(() => this.#stampNewBytes()) ? GROWING_POLL_MS : WATCHED_POLL_MS
  }

  #stopWaiting(): void {
    clearTimeout(this.#timer)
    this.#watcher?.close()
    this.#watcher = undefined
  }

  /** Returns whether there were any. */
  #stampNewBytes(): boolean {
    const nowMs = Date.now()
    const log = statSync(this.#logFile)
    // Somebody else has cut the log.
    if (log.size < this.#stampedTo) this.#resetStamps()
    const hasGrown = log.size > this.#stampedTo
    if (hasGrown) this.#stamp(log.size, this.#arrivalMs(log))
    this.#polledAtMs = nowMs
    return hasGrown
  }

  /**
   * The file's time is that of the last write, however late the supervisor comes to read it. It is kept between the
   * last two polls, because a file system may have a coarse clock, or that of another machine.
   */
  #arrivalMs(log: Stats): number {
    return Math.min(Date.now(), Math.max(Math.floor(log.mtimeMs + skippedMs()), this.#polledAtMs))
  }

  #stamp(end: number, wallMs: number): void {
    const stamp = encodeStamp({end, wallMs})
    this.#stampedTo = end
    this.#stampsBytes += stamp.length
    appendFileSync(this.#stampsFile, stamp, {mode: 0o600})
  }

  /** The first stamp covers no byte. It tells readers that the log is captured. */
  #resetStamps(): void {
    const stamp = encodeStamp({end: 0, wallMs: Date.now()})
    this.#stampedTo = 0
    this.#stampsBytes = stamp.length
    writeFileSync(this.#stampsFile, stamp, {mode: 0o600})
  }

  #isTooLarge(logBytes: number): boolean {
    return Math.max(logBytes, this.#stampsBytes) > this.#options.bytesMax
  }

  /** The node writes directly to the file, so excess output can only be discarded afterwards. */
  #limitSize(): void {
    const bytes = this.#stampedTo
    if (!this.#isTooLarge(bytes) || this.#polledAtMs < this.#emptiedAtMs + EMPTIED_EVERY_MS) return
    this.#emptiedAtMs = this.#polledAtMs
    truncateSync(this.#logFile, 0)
    this.#options.emptied(bytes)
    this.#resetStamps()
  }

  /** Otherwise the first line of the next process would continue the last one of this process. */
  #endLastLine(): void {
    const {bytes} = readFileEnd(this.#logFile, 1)
    if (bytes.length > 0 && bytes[0] !== 10) appendFileSync(this.#logFile, '\n')
  }
}

function sizeOf(path: string): number {
  return statSync(path, {throwIfNoEntry: false})?.size ?? 0
}

/** A removed log, a full disk or a lack of watchers costs stamps, and must not affect the node. */
function ignoringErrors<T>(action: () => T): T | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}
