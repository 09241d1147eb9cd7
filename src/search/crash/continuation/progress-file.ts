// The file with which a later run continues a search. The file includes the progress of all earlier runs.

import {readFileSync, renameSync, rmSync, statSync, writeFileSync} from 'node:fs'
import * as z from 'zod'
import {HARMS} from '../../../base/contracts/crash-search.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {crashSignatureSchema} from '../finding/signature-schema.ts'

const SCHEMA = 1
const BYTES_MAX = 64 << 20
/** Beyond these numbers, the oldest entries are dropped. A task that is dropped is tried again. */
const KEPT = {runs: 5_000, tasks: 200_000, failures: 1_000}

const number = z.int().min(0)
const schema = z.object({
  /**
   * The program and the settings of the search. A run can continue the search only if it has the same values. Each key
   * is a name for the user, which an error message shows if the values differ.
   */
  identity: z.record(z.string(), z.string()),
  runs: z.array(z.object({id: z.string(), states: number, screened: number})),
  /** Digests of the tasks that have passed. */
  tasks: z.array(z.string()),
  /** The failures hold no output of the program, because the output may have secrets. */
  failures: z.array(
    z.object({
      title: z.string(),
      result: z.enum(['fail', 'unknown']),
      harm: z.enum(HARMS).optional(),
      because: z.string(),
      signature: crashSignatureSchema.optional(),
      /** The folder of the finding, and the day of its run. */
      dir: z.string(),
      date: z.string(),
    }),
  ),
})

export type Progress = z.infer<typeof schema>
export type Identity = Progress['identity']
export type StoredFailure = Progress['failures'][number]

/** Returns a key that is equal for two reports of the same bug. */
export function failureKey({result, harm, because, signature}: StoredFailure): string {
  return [result, harm, because, JSON.stringify(signature)].join('|')
}

/** Adds up the progress of several runs. An earlier run that several of them have continued counts once. */
export function addProgress(identity: Identity, all: readonly Progress[]): Progress {
  const distinct = <T>(items: T[], keyOf: (item: T) => string): T[] => [
    ...new Map(items.map(item => [keyOf(item), item])).values(),
  ]
  return {
    identity,
    runs: distinct(
      all.flatMap(one => one.runs),
      run => run.id,
    ).slice(-KEPT.runs),
    tasks: [...new Set(all.flatMap(one => one.tasks))].slice(-KEPT.tasks),
    failures: distinct(
      all.flatMap(one => one.failures),
      failureKey,
    ).slice(-KEPT.failures),
  }
}

/** Returns undefined if the file has another version of the format. */
export function readProgress(path: string): Progress | undefined {
  const stats = statSync(path)
  const text = stats.isFile() && stats.size <= BYTES_MAX ? readFileSync(path, 'utf8') : ''
  try {
    const stored: unknown = JSON.parse(text)
    return z.object({schema: z.int()}).parse(stored).schema === SCHEMA ? schema.parse(stored) : undefined
  } catch (cause) {
    const message = `${path} is damaged, so that search can be neither continued nor merged.`
    throw new ChronikError('CHRONIK_PROGRESS_DAMAGED', EXIT.usage, message, {cause})
  }
}

export function writeProgress(path: string, progress: Progress): void {
  const temporary = `${path}.tmp`
  try {
    writeFileSync(temporary, `${JSON.stringify({schema: SCHEMA, ...progress})}\n`, {mode: 0o600, flush: true})
    renameSync(temporary, path)
  } finally {
    rmSync(temporary, {force: true})
  }
}
