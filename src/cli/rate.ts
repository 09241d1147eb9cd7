import {Flags} from '@oclif/core'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {flagValue} from './errors.ts'

/** A flag whose value is a rate per second, of at most `max`. */
export const rateFlag = Flags.custom<number, {max?: number}>({
  helpValue: 'N/s',
  parse: async (text, _context, {max, name}) => flagValue(name, () => parseRate(text, max)),
})

/** Parses `50`, `50/s` or `300/m` into a rate per second. */
export function parseRate(text: string, max = 999_999): number {
  const match = /^(\d{1,16})(\/[sm])?$/.exec(text)
  const rate = match ? Number(match[1]) / (match[2] === '/m' ? 60 : 1) : 0
  if (rate <= 0) throw new UsageError(`"${oneLine(text)}" is not a rate; use 50, 50/s or 300/m`)
  if (rate > max) throw new UsageError(`${text} is above the maximum of ${max}/s`)
  return rate
}
