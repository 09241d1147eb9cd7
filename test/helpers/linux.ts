import {beforeEach} from 'vitest'

export const isLinux = process.platform === 'linux'

/** On other systems, it skips the tests of the file or the `describe` that calls it, and the run prints `reason`. */
export function skipUnlessLinux(reason: string): void {
  beforeEach(({skip}) => skip(!isLinux, reason))
}
