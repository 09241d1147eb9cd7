import type {SessionStart} from '../../cluster/supervisor/session/files.ts'
import {monotonicMs} from '../../disk/tracer/records.ts'

/** The time axis of a run that judges a session. It begins with the session, and not with the run's process. */
export class SessionClock {
  readonly #startMs: number
  #replayedMs: number | undefined

  constructor(start: Pick<SessionStart, 'atMs'>) {
    this.#startMs = start.atMs
  }

  readonly now = (): number => this.timeOf(this.#replayedMs ?? monotonicMs())

  /** Converts a time of the session's files. */
  timeOf(recordedMs: number): number {
    return recordedMs - this.#startMs
  }

  /** While `replay` runs, `now` returns this time of the session's files. */
  at<T>(recordedMs: number, replay: () => T): T {
    this.#replayedMs = recordedMs
    try {
      return replay()
    } finally {
      this.#replayedMs = undefined
    }
  }
}

/** Makes it the axis of everything in this process that records a time. Call this before any time is taken. */
export function moveTimeAxisTo(start: SessionStart): void {
  const now = (): number => monotonicMs() - start.atMs
  Object.defineProperties(performance, {now: {value: now}, timeOrigin: {value: start.wallMs}})
}
