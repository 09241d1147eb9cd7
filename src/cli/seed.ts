import {Flags} from '@oclif/core'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {flagValue} from './errors.ts'

/** `--seed`, for every command that draws from a seeded generator. */
export const seedFlag = Flags.custom<string>({
  helpValue: 'S',
  summary: 'random seed: 1 to 16 hex digits',
  parse: async (text, _context, {name}) =>
    flagValue(name, () => {
      if (/^[0-9a-f]{1,16}$/.test(text)) return text
      throw new UsageError(`"${oneLine(text)}" is not 1 to 16 hex digits (0-9 a-f)`)
    }),
})
