import {readFileSync, statSync} from 'node:fs'
import {messageOf, UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {savedText} from '../base/saved-text.ts'

const BYTES_MAX = 64 << 20

/** A file that somebody names on the command line, in any encoding that editors and shells give it. */
export function readUserText(path: string): string {
  const named = oneLine(path)
  const stat = statSync(path, {throwIfNoEntry: false})
  if (!stat) throw new UsageError(`File ${named} does not exist.`)
  // A pipe (`<(…)`, /dev/stdin) is read to its end.
  if (stat.isDirectory()) throw new UsageError(`${named} is a folder, not a file.`)
  if (stat.size > BYTES_MAX) throw new UsageError(`${named} is larger than ${BYTES_MAX >> 20} MB.`)
  try {
    return savedText(readFileSync(path))
  } catch (error) {
    throw new UsageError(`${named} cannot be read: ${oneLine(messageOf(error))}`)
  }
}

export function readUserJson(path: string): unknown {
  const text = readUserText(path)
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new UsageError(`${oneLine(path)} is not JSON: ${oneLine(messageOf(error))}`)
  }
}
