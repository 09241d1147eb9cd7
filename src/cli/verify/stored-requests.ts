// Reads the requests of stored runs, to repeat them.
import {Parser} from '@oclif/core'
import {UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {REDACTED} from '../../base/secrets.ts'
import {optionArguments} from '../../lab/request.ts'
import type {Report} from '../../report/report.ts'
import {runFlags, type VerifyFlags} from './flags.ts'

/** A suite or lab file, and the flags to run it with. */
export interface SuiteCall {
  suite: string
  flags: VerifyFlags
}

/**
 * How to repeat a run on a temporary cluster; undefined for any other run. A report may come from a bundle, so its
 * request is validated as flags are.
 */
export async function storedCall({request}: Pick<Report, 'request'>): Promise<SuiteCall | undefined> {
  if (typeof request?.suite !== 'string') return undefined
  const {suite, ...options} = request
  try {
    return {suite, flags: (await Parser.parse(optionArguments(options), {flags: runFlags})).flags}
  } catch {
    // The run had flags that a rerun does not take, such as -c or the flags of `verify app`.
    return undefined
  }
}

/**
 * Merges the stored `--set` pairs with the pairs that are given now, which take precedence. Throws if a redacted value
 * was not given again.
 */
export function mergeSettings(stored: readonly string[] = [], given: readonly string[] = []): string[] | undefined {
  const nameOf = (pair: string): string => pair.split('=', 1)[0]
  const pairs = [...stored.filter(pair => !given.map(nameOf).includes(nameOf(pair))), ...given]
  const missing = pairs.filter(pair => pair.includes(REDACTED)).map(pair => `--set ${oneLine(nameOf(pair))}=VALUE`)
  if (missing.length > 0) throw new UsageError(`Reports do not store secrets. Add ${missing.join(' ')}`)
  return pairs.length > 0 ? pairs : undefined
}
