import {Flags} from '@oclif/core'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {flagValue} from './errors.ts'

type RateLimits = {
  max?: number
  /** The rate per second must be an integer. */
  whole?: boolean
}

/** A flag whose value is a rate per second. */
export const rateFlag = Flags.custom<number, RateLimits>({
  helpValue: 'N/s',
  parse: async (text, _context, {max, name, whole}) => flagValue(name, () => parseRate(text, {max, whole})),
})

/** Parses `50`, `50/s` or `300/m` into a rate per second. */
export function parseRate(text: string, {max = 999_999, whole}: RateLimits = {}): number {
  const match = /^(\d{1,16})(\/[sm])?$/.exec(text)
  const rate = match ? Number(match[1]) / (match[2] === '/m' ? 60 : 1) : 0
  if (rate <= 0) throw new UsageError(`"${oneLine(text)}" is not a rate; use 50, 50/s or 300/m`)
  if (rate > max) throw new UsageError(`${text} is above the maximum of ${max}/s`)
  if (whole && !Number.isInteger(rate)) throw new UsageError(`${text} is not a whole number per second`)
  return rate
}
