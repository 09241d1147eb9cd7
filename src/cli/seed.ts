import {Flags} from '@oclif/core'
import {UsageError} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'

/** `--seed`, for every command that draws from a seeded generator. */
export const seedFlag = Flags.custom<string>({
  helpValue: 'S',
  summary: 'random seed: 1 to 16 hex digits',
  parse: async text => {
    if (/^[0-9a-f]{1,16}$/.test(text)) return text
    throw new UsageError(`--seed ${oneLine(text)}: expected 1 to 16 hex digits (0-9 a-f)`)
  },
})
