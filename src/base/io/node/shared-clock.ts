// The clock that this process shares with its cluster, if it has one. native/clock.h defines the file.
import {openSync, readSync} from 'node:fs'
import {once} from '../../once.ts'

/** The variable with the path of the file. */
export const CLOCK_FILE = 'CHRONIK_CLOCK_FILE'

const SKIPPED_AT = 4_096
const word = Buffer.alloc(8)

const descriptor = once((): number | undefined => {
  const path = process.env[CLOCK_FILE]
  return path ? openSync(path, 'r+') : undefined
})

/** How far the clocks of this process are ahead of real time. */
export function skippedMs(): number {
  const fd = descriptor()
  if (fd === undefined) return 0
  readSync(fd, word, 0, word.length, SKIPPED_AT)
  return Number(word.readBigInt64LE()) / 1e6
}
