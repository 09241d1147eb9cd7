// Flags and output that `explore` and `report shrink` share.

import {accessSync, constants} from 'node:fs'
import {Flags} from '@oclif/core'
import {environmentError} from '../base/errors.ts'
import {makeFolder} from '../base/io/node/make-folder.ts'
import {oneLine} from '../base/one-line.ts'
import {count} from '../base/plural.ts'
import {needsWords} from '../report/distinct-failures.ts'
import {briefKillLines} from '../report/kill-traces.ts'
import {nextCommands} from '../report/next-commands.ts'
import type {FindingSummary, ReduceOptions, ScheduleFinding} from '../run/explore/finding.ts'
import {duration, integer} from './base.ts'
import {runArgument} from './reported-run.ts'

const SHRINK_MS = 600_000

export const reduceFlags = {
  'shrink-for': duration({
    summary: 'time limit for shrinking (default: 10m, or --for if that is less; 0s: do not shrink)',
  }),
  replays: integer({max: 1_000, summary: 'number of runs that measure the reproduction rate (default: 5)'}),
  out: Flags.string({helpValue: 'DIR', summary: 'folder for labs and bug reports (default: the current one)'}),
}

/** Creates the output folder, so that an unusable one is reported before the first run. */
export function reduceOptions(flags: {
  'shrink-for'?: number
  for?: number
  replays?: number
  out?: string
}): Omit<ReduceOptions, 'progress' | 'jobs'> & {outDir: string} {
  const outDir = flags.out ?? '.'
  try {
    makeFolder(outDir)
    accessSync(outDir, constants.W_OK)
  } catch (error) {
    throw environmentError(error, outDir) ?? error
  }
  return {
    shrinkMs: flags['shrink-for'] ?? Math.min(flags.for ?? SHRINK_MS, SHRINK_MS),
    replays: flags.replays ?? 5,
    outDir,
  }
}

/** What is printed of a finding that has been shrunk: texts, each with the command that follows it. */
export function findingParagraphs({summary, stored}: ScheduleFinding): Array<[text: string, command: string]> {
  const next = stored ? nextCommands(stored.verdict, runArgument(stored.dir)) : []
  return [
    [findingText(summary), summary.command],
    ...next.map(({purpose, command}): [string, string] => [`${purpose}:`, command]),
  ]
}

function findingText({
  faults,
  key,
  kills,
  lab,
  markdown,
  needs,
  originalFaults,
  replays,
  steps,
  writeError,
}: FindingSummary): string {
  const rate = replays.total > 0 ? `fails ${replays.failed} of ${count(replays.total, 'replay')}` : 'not replayed'
  return [
    `${key}: ${count(originalFaults, 'fault')} -> ${faults}, ${rate}`,
    ...(needs ? [needsWords(needs)] : []),
    ...steps.map((step, at) => `${String(at + 1).padStart(3)}  ${step}`),
    ...briefKillLines(kills).map((line, at) => `${at === 0 ? '' : '     '}${oneLine(line)}`),
    writeError ?? `wrote ${lab} and ${markdown}`,
    'Run it:',
  ].join('\n')
}
