import {readFileSync, statSync} from 'node:fs'
import {messageOf, UsageError} from '../../errors.ts'
import {oneLine} from '../../one-line.ts'

/** Reads a file that the user has named. A pipe (`<(…)`, /dev/stdin) is read to its end. */
export function readUserBytes(path: string, megabytesMax: number): Uint8Array {
  const named = oneLine(path)
  const stat = statSync(path, {throwIfNoEntry: false})
  if (!stat) throw new UsageError(`File ${named} does not exist.`)
  if (stat.isDirectory()) throw new UsageError(`${named} is a folder, not a file.`)
  if (stat.size > megabytesMax << 20) throw new UsageError(`${named} is larger than ${megabytesMax} MB.`)
  try {
    return readFileSync(path)
  } catch (error) {
    throw new UsageError(`${named} cannot be read: ${oneLine(messageOf(error))}`)
  }
}
