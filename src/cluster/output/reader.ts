import {statSync} from 'node:fs'
import {stripVTControlCharacters} from 'node:util'
import {skippedMs} from '../../base/io/node/shared-clock.ts'
import {Tail, type TailLine} from '../../base/io/node/tail.ts'
import {programText} from '../../engines/log-lines.ts'
import {ownTimeNear} from './own-time.ts'
import {NOT_CAPTURED, type Stamp, Stamps} from './stamps.ts'

/** A line of a node's log, without colours and without its line end. */
export interface OutputLine extends TailLine {
  /** Undefined if neither chronik nor the program has recorded a time. */
  wallMs: number | undefined
  /** The time comes from a stamp. Otherwise it is the last one that the program has printed. */
  isStamped: boolean
}

/** Follows a node's log, and gives each line the time at which its first byte arrived. */
export class OutputReader {
  /** False if `lastBytes` has left out the beginning of the log. */
  readonly readsWholeLog: boolean
  readonly #logFile: string
  readonly #tail: Tail
  readonly #stamps: Stamps
  #isInCutLine: boolean
  #previous: {stamp: Stamp | undefined; wallMs: number | undefined} = {stamp: undefined, wallMs: undefined}

  /** `lastBytes`: begin with the first line that starts within so many bytes of the log's end. */
  constructor(logFile: string, {lastBytes = Number.POSITIVE_INFINITY}: {lastBytes?: number} = {}) {
    const from = (statSync(logFile, {throwIfNoEntry: false})?.size ?? 0) - lastBytes
    this.readsWholeLog = from <= 0
    this.#logFile = logFile
    this.#tail = new Tail(logFile, Math.max(0, from - 1))
    this.#stamps = new Stamps(logFile)
    this.#isInCutLine = from > 0
  }

  /** The lines that are new since the last call. Only the last call yields a line that has no line end yet. */
  *lines({isLastCall = false}: {isLastCall?: boolean} = {}): Generator<OutputLine> {
    this.#stamps.readNew()
    let newest: Stamp | undefined
    for (const {at, text: raw} of this.#rawLines(isLastCall)) {
      if (this.#isInCutLine) {
        this.#isInCutLine = false
        continue
      }
      let stamp = this.#stamps.of(at)
      if (!stamp && this.#stamps.exist) {
        newest ??= this.#stampOfNewestBytes()
        stamp = newest
      }
      if (stamp?.wallMs === NOT_CAPTURED) stamp = undefined
      const text = plain(raw)
      const wallMs = stamp ? this.#timeOf(text, stamp) : (programText(text).wallMs ?? this.#previous.wallMs)
      this.#previous = {stamp, wallMs}
      yield {at, text, wallMs, isStamped: stamp !== undefined}
    }
  }

  *#rawLines(isLastCall: boolean): Generator<TailLine> {
    yield* this.#tail.lines()
    const unfinished = isLastCall && this.#tail.unfinished()
    if (unfinished) yield unfinished
  }

  /** For bytes that the supervisor has yet to stamp, or that were written after its death. */
  #stampOfNewestBytes(): Stamp {
    const log = statSync(this.#logFile, {throwIfNoEntry: false})
    return {end: log?.size ?? 0, wallMs: log ? Math.floor(log.mtimeMs + skippedMs()) : Date.now()}
  }

  /**
   * One stamp covers the lines of some milliseconds, which may be a whole election. The program's own times then order
   * them among the lines of other nodes. A line without one, as in a stack trace, stays with the line before it.
   */
  #timeOf(text: string, stamp: Stamp): number {
    const {stamp: previousStamp, wallMs: previousMs = 0} = this.#previous
    const wallMs = ownTimeNear(text, stamp.wallMs) ?? (stamp === previousStamp ? previousMs : stamp.wallMs)
    // A thread may take its time before another thread's line, and print after it. Only the stamps may go back.
    return previousStamp && previousStamp.wallMs <= stamp.wallMs ? Math.max(wallMs, previousMs) : wallMs
  }
}

function plain(line: string): string {
  const text = line.endsWith('\r') ? line.slice(0, -1) : line
  return text.includes('\u001b') ? stripVTControlCharacters(text) : text
}
