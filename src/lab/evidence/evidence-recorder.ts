import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {EvidenceWriter, type StoredEvidence} from './stored-evidence.ts'

/** A run that is killed may lose the evidence of this last interval. */
const WRITTEN_EVERY_MS = 1_000

/** Writes evidence to disk during the run, so that an interrupted run still has its timeline, journal and evidence. */
export class EvidenceRecorder {
  readonly #writer: EvidenceWriter
  readonly #timer: NodeJS.Timeout

  constructor(runDir: string, seen: Pick<StoredEvidence, 'evidence' | 'judged'>) {
    this.#writer = new EvidenceWriter(runDir, {...seen, cpuWaits: timeoutClock.cpuWaits()}, performance.timeOrigin)
    this.#timer = setInterval(() => this.write(), WRITTEN_EVERY_MS)
  }

  /** Writes the evidence so far. An error is reported by `end`. */
  write(): void {
    try {
      this.#writer.add()
    } catch {
      // `end` gets the same error.
    }
  }

  /** Writes the remaining evidence. Throws if any of it could not be written. */
  end(): void {
    clearInterval(this.#timer)
    this.#writer.add()
  }
}
