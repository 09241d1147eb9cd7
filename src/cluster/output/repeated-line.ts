import {statSync} from 'node:fs'
import {groupedBy} from '../../base/lists.ts'
import {withoutLeadingTime} from './own-time.ts'
import {OutputReader} from './reader.ts'

const BYTES_READ = 64 << 10
const LINES_READ = 60
const REPETITIONS_MIN = 5

/** The commonest of the last lines after byte `from` of a log, apart from their numbers, if one is repeated. */
export function repeatedLineIn(file: string, from = 0): string | undefined {
  const size = statSync(file, {throwIfNoEntry: false})?.size ?? 0
  // A log that grows too long is emptied.
  const lastBytes = Math.min(BYTES_READ, from > size ? size : size - from)
  if (lastBytes === 0) return undefined
  const texts = [...new OutputReader(file, {lastBytes}).lines()].map(({text}) => withoutLeadingTime(text).trim())
  const alike = groupedBy(texts.filter(Boolean).slice(-LINES_READ), text => text.replace(/\d+/g, ''))
  const [most = []] = [...alike.values()].sort((a, b) => b.length - a.length)
  return most.length >= REPETITIONS_MIN ? most.at(-1) : undefined
}
