import {performance} from 'node:perf_hooks'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {ClockTrack, wallAt} from './clock-track.ts'
import {EvidenceWriter, type StoredEvidence} from './stored-evidence.ts'

const CLOCKS_EVERY_MS = 100
/** A run that is killed may lose the evidence of this last interval. */
const WRITTEN_EVERY_MS = 1_000

/** Writes evidence to disk during the run, so that an interrupted run still has its timeline, journal and evidence. */
export class EvidenceRecorder {
  readonly #clock = new ClockTrack()
  readonly #writer: EvidenceWriter
  readonly #timers: NodeJS.Timeout[]

  constructor(runDir: string, seen: Pick<StoredEvidence, 'evidence' | 'judged'>) {
    this.#writer = new EvidenceWriter(runDir, {...seen, clock: this.#clock.points})
    this.#sampleClocks()
    this.#timers = [
      setInterval(() => this.#sampleClocks(), CLOCKS_EVERY_MS),
      setInterval(() => this.write(), WRITTEN_EVERY_MS),
    ]
  }

  /** Writes the evidence so far. An error is reported by `end`. */
  write(): void {
    try {
      this.#write()
    } catch {
      // `end` gets the same error.
    }
  }

  /** The wall-clock time for a time on the lab's clock. */
  wallAt(ms: number): number {
    this.#sampleClocks()
    this.#clock.mark()
    return wallAt(this.#clock.points, ms)
  }

  /** Writes the remaining evidence. Throws if any of it could not be written. */
  end(): void {
    for (const timer of this.#timers) clearInterval(timer)
    this.#write()
  }

  #sampleClocks(): void {
    this.#clock.at([timeoutClock.now(), performance.timeOrigin + performance.now()])
  }

  #write(): void {
    this.#sampleClocks()
    this.#clock.mark()
    this.#writer.add()
  }
}
