import {timeoutClock} from './timeout-clock.ts'

/** The result of `work`; undefined when it takes longer than `ms`. */
export async function within<T>(work: Promise<T>, ms: number): Promise<T | undefined> {
  let forget = (): void => undefined
  const late = new Promise<undefined>(resolve => {
    forget = timeoutClock.after(ms, () => resolve(undefined))
  })
  try {
    return await Promise.race([work, late])
  } finally {
    forget()
  }
}
