import {setTimeout} from 'node:timers/promises'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {formatDuration} from '../../base/units.ts'

const RETRY_MS = 50

/** Rejects at the limit or when `outer` aborts, even if `work` ignores its signal. */
export function limited<T>(ms: number, outer: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  outer.throwIfAborted()
  const own = new AbortController()
  const abort = (): void => own.abort(outer.reason)
  const cancel = timeoutClock.after(ms, () =>
    own.abort(new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, `no response within ${formatDuration(ms)}`)),
  )
  outer.addEventListener('abort', abort)
  return new Promise<T>((resolve, reject) => {
    own.signal.addEventListener('abort', () => reject(own.signal.reason))
    Promise.resolve(own.signal).then(work).then(resolve, reject)
  }).finally(() => {
    cancel()
    outer.removeEventListener('abort', abort)
  })
}

/** Repeats `work` while it throws, for at most `ms`. `failed` may throw to end that. */
export async function retried<T>(
  ms: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
  failed?: () => Promise<void>,
): Promise<T> {
  for (const timeout = timeoutClock.start(ms); ; await setTimeout(RETRY_MS, undefined, {signal}))
    try {
      return await limited(ms, signal, work)
    } catch (error) {
      await failed?.()
      if (timeout.isOver) throw error
    }
}
