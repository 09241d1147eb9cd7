import {timeoutClock} from '../base/io/node/timeout-clock.ts'

const CONNECT_WITHIN_MS = 10_000
const RETRY_MS = 50

/** Retries the creation of a client, which can time out on a busy machine. This is safe: nothing is written yet. */
export async function connectWithRetry<T>(make: () => Promise<T>): Promise<T> {
  let why: unknown
  const made = await timeoutClock.until(
    async () => {
      try {
        return {client: await make()}
      } catch (error) {
        why = error
        return undefined
      }
    },
    {withinMs: CONNECT_WITHIN_MS, everyMs: RETRY_MS},
  )
  if (!made) throw why
  return made.client
}
