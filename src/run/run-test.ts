// The regression test of a suite's or a lab's finding: a file that names the suite, its seed and its options.
import {readFileSync} from 'node:fs'
import * as z from 'zod'
import {FILE_SYSTEM_MODELS} from '../base/contracts/power-loss.ts'
import {messageOf, UsageError} from '../base/errors.ts'
import {RUN_TEST} from '../base/finding/folder.ts'
import {oneLine} from '../base/one-line.ts'
import {savedText} from '../base/saved-text.ts'
import {PROMISES} from '../checks/promise/names.ts'
import type {RunRequest} from '../lab/request.ts'

/** It has no option that selects the program, so the same test runs on a release with the bug and on one without it. */
const schema = z.strictObject({
  schema: z.literal(1),
  suite: z.string().refine(suite => suite !== '' && !suite.endsWith(RUN_TEST), 'must name a suite or a lab'),
  seed: z.string(),
  nodes: z.int().optional(),
  controllers: z.int().optional(),
  brief: z.boolean().optional(),
  leaderChanges: z.int().optional(),
  acks: z.enum(['all', '1']).optional(),
  incidents: z.string().optional(),
  noRerun: z.boolean().optional(),
  powerLoss: z.boolean().optional(),
  fileSystem: z.enum(FILE_SYSTEM_MODELS).optional(),
  promise: z.enum(PROMISES).optional(),
  rate: z.number().optional(),
})

export function readRunTest(file: string): RunRequest {
  try {
    const {schema: _, ...request} = schema.parse(JSON.parse(savedText(readFileSync(file), file)))
    return request
  } catch (error) {
    const why = error instanceof z.ZodError ? z.prettifyError(error).replace(/✖ |\s*\n\s*→/g, '') : messageOf(error)
    throw new UsageError(oneLine(`${file} is not a valid regression test: ${why}`), 'chronik finding save --help')
  }
}
