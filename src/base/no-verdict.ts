// The death of one of chronik's own processes kills nodes or commands too. The program is not to blame for that.
import type {ChronikError} from './errors.ts'

const controller = new AbortController()

/** Aborted once the test that this process runs can reach no further verdict. Its reason is a `ChronikError`. */
export const noVerdict: AbortSignal = controller.signal

/** Only the first cause is kept. */
export function endWithoutVerdict(cause: ChronikError): void {
  controller.abort(cause)
}
