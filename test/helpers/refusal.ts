import {expect} from 'vitest'
import {messageOf} from '../../src/base/errors.ts'

export interface Refusal {
  code: string | undefined
  /** Fit for a snapshot. */
  message: string
}

/** The code of an error, and its message with `DIR` in place of a temporary folder. */
export function refusalIn(thrown: unknown, dir: string): Refusal {
  return {code: (thrown as {code?: string}).code, message: messageOf(thrown).replaceAll(dir, 'DIR')}
}

/** The same for the error that `act` must throw. */
export function refusalOf(act: () => unknown, dir: string): Refusal {
  try {
    act()
  } catch (thrown) {
    return refusalIn(thrown, dir)
  }
  return expect.unreachable('nothing was thrown')
}
