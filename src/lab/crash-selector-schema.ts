import * as z from 'zod'
import {CRASH_FAULTS, HARMS} from '../base/contracts/crash-search.ts'
import {FILE_SYSTEM_MODELS} from '../base/contracts/power-loss.ts'

const text = z.string().optional()
const site = z.strictObject({call: text, file: text, during: text, fault: z.enum(CRASH_FAULTS).optional()})
const index = z.number().int().min(0)
const change = z.strictObject({
  site: z.string(),
  nth: index,
  part: z.strictObject({unit: z.enum(['page', 'sector', 'length', 'last block']), index}).optional(),
  isInProgress: z.boolean().optional(),
})
const finding = z.strictObject({
  harm: z.enum(HARMS),
  cause: text,
  resembles: text,
  crashAt: text,
  between: z.tuple([z.string(), z.string()]).optional(),
  occurrence: index.optional(),
  isIntermittent: z.boolean().optional(),
  isLasting: z.boolean().optional(),
  lost: text,
  variant: text,
  change: change.optional(),
  original: z
    .strictObject({
      sites: z.array(z.string()),
      bugs: z.array(z.string()).optional(),
    })
    .optional(),
  fileSystem: z.enum(FILE_SYSTEM_MODELS).optional(),
  writes: z.number().int().min(1).optional(),
})
const firstCrash = site.extend({finding: finding.optional()})

export const crashSelector = site.extend({
  script: text,
  finding: finding.extend({after: firstCrash.optional()}).optional(),
})
