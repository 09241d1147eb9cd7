import {messageOf, UsageError} from '../base/errors.ts'
import {readUserBytes} from '../base/io/node/user-bytes.ts'
import {oneLine} from '../base/one-line.ts'
import {savedText} from '../base/saved-text.ts'

const MEGABYTES_MAX = 64

export function readUserText(path: string): string {
  return savedText(readUserBytes(path, MEGABYTES_MAX), path)
}

export function readUserJson(path: string): unknown {
  const text = readUserText(path)
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new UsageError(`${oneLine(path)} is not JSON: ${oneLine(messageOf(error))}`)
  }
}
