import {ChronikError} from '../../base/errors.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'

/**
 * Runs an operation that waits. If a wait expired because the machine was busy, `busy` gets the figures; an error
 * includes them itself.
 */
export async function accounted<T>(run: () => Promise<T>, busy: (text: string) => void): Promise<T> {
  const account = timeoutClock.account()
  try {
    const done = await run()
    const text = account()
    if (text !== undefined) busy(text)
    return done
  } catch (error) {
    const text = account()
    if (text === undefined || !(error instanceof ChronikError)) throw error
    throw error.reworded({message: `${error.message.replace(/\.$/, '')}; ${text}.`})
  }
}
