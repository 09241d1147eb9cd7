import {performance} from 'node:perf_hooks'
import {given} from '../io/node/given-time.ts'
import {ClockTrack, wallAt} from './clock-track.ts'
import {EvidenceWriter, type StoredEvidence} from './stored-evidence.ts'

const CLOCKS_EVERY_MS = 100
/** What a run that is killed had seen last may be missing. */
const WRITTEN_EVERY_MS = 1_000

/** Writes down what a run sees while it sees it, so that one that is cut off has its timeline, journal and evidence. */
export class EvidenceRecorder {
  readonly #clock = new ClockTrack()
  readonly #writer: EvidenceWriter
  readonly #timers: NodeJS.Timeout[]

  constructor(runDir: string, seen: Pick<StoredEvidence, 'evidence' | 'judged'>) {
    this.#writer = new EvidenceWriter(runDir, {...seen, clock: this.#clock.points})
    this.#look()
    this.#timers = [setInterval(() => this.#look(), CLOCKS_EVERY_MS), setInterval(() => this.write(), WRITTEN_EVERY_MS)]
  }

  /** What has been seen so far. What cannot be written is said in the end. */
  write(): void {
    try {
      this.#write()
    } catch {
      // The writer says it again.
    }
  }

  /** The clock on the wall at a time of the lab's clock. */
  wallAt(ms: number): number {
    this.#look()
    this.#clock.mark()
    return wallAt(this.#clock.points, ms)
  }

  /** Everything is written when this returns; throws when something could not be. */
  end(): void {
    for (const timer of this.#timers) clearInterval(timer)
    this.#write()
  }

  #look(): void {
    this.#clock.at([given.now(), performance.timeOrigin + performance.now()])
  }

  #write(): void {
    this.#look()
    this.#clock.mark()
    this.#writer.add()
  }
}
