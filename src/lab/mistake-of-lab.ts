import {ChronikError} from '../base/errors.ts'

/** An invalid action, or a mistake in the lab's code. The cluster did not cause it. */
export function isMistakeOfLab(thrown: unknown): boolean {
  if (thrown instanceof ChronikError) return thrown.code === 'CHRONIK_LAB' || thrown.code === 'CHRONIK_APP_NOT_READY'
  return thrown instanceof TypeError || thrown instanceof ReferenceError || thrown instanceof RangeError
}
