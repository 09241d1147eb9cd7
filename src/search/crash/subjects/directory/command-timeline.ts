// A traced run of a command. What it prints is what it acknowledges.
import {partitionPoint} from '../../../../base/lists.ts'
import {DiskHistory} from '../../../../disk/power-loss/states/disk-history.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import {monotonicMs} from '../../../../disk/tracer/records.ts'
import {filePattern} from '../../../../disk/tracer/sites.ts'
import {type Acknowledgement, type CrashState, disksAfter, Timeline} from '../../trace/timeline.ts'

/** The only node of a command. */
export const NODE = 1

const WORD_BYTES_MAX = 40

export type CommandState = CrashState<CommandTimeline>

interface Print extends Acknowledgement {
  /** The number of bytes that the command has printed with it. */
  end: number
}

export class CommandTimeline extends Timeline {
  /** Errors are planned at its reads and opens, so those are recorded. */
  needsReads = false
  #output: Buffer
  #prints: Print[] = []

  /** A run on this disk, or the check of a crash state. */
  constructor(start: Image | CommandState) {
    const origin = 'timeline' in start ? start : undefined
    super('timeline' in start ? disksAfter(start) : new Map([[NODE, new DiskHistory(start.copy())]]), origin)
    this.phases.push({name: origin ? 'recovery' : 'the run', fromMs: monotonicMs()})
    this.#output = origin?.timeline.printedBy(origin.atMs) ?? Buffer.alloc(0)
    if (origin) this.#prints = [{id: 'earlier output', atMs: -Infinity, end: this.#output.length}]
  }

  /** `writes`: the calls that have printed it. Output that none of them accounts for counts as printed at the end. */
  setOutput(output: Buffer, writes: ReadonlyArray<{length: number; endedMs: number}>): void {
    let end = 0
    this.#output = output
    this.#prints = writes.map(({length, endedMs}, at) => {
      end += length
      return {id: String(at), atMs: endedMs, end}
    })
    if (end < output.length) this.#prints.push({id: 'rest', atMs: this.endedAtMs, end: output.length})
  }

  override printedBy(atMs: number): Buffer {
    return this.#output.subarray(0, this.#prints[this.responsesBy(atMs) - 1]?.end ?? 0)
  }

  /** The number of bytes that the trace shows as printed. */
  get printedBytes(): number {
    return this.#prints.at(-1)?.end ?? 0
  }

  /** When so many bytes had been printed. */
  protected printedAtMs(bytes: number): number {
    return this.#prints[partitionPoint(this.#prints, print => print.end < bytes)]?.atMs ?? this.endedAtMs
  }

  override responsesBy(atMs: number): number {
    return partitionPoint(this.#prints, print => print.atMs <= atMs)
  }

  acknowledgements(): Acknowledgement[] {
    return this.#prints
  }

  /** The first word of what it has printed, without numbers and generated names. */
  override requestOf({atMs}: Acknowledgement, _lost: readonly string[]): string | undefined {
    const nth = this.responsesBy(atMs) - 1
    const printed = this.#output.subarray(this.#prints[nth - 1]?.end ?? 0, this.#prints[nth].end)
    const word = /[A-Za-z][\w-]*/.exec(printed.subarray(0, WORD_BYTES_MAX).toString('latin1'))?.[0]
    return word && filePattern(word)
  }

  idsIn(): string[] {
    return []
  }
}
