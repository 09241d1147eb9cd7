// The runs of the last test command that did not pass, for `verify rerun-failed`. They are stored apart from the runs'
// folders, which `--out` may put anywhere, and among which `report replay` puts the runs of strangers.
import {readFileSync, renameSync, writeFileSync} from 'node:fs'
import {dirname, resolve} from 'node:path'
import {EXIT} from '../../base/errors.ts'
import {makeFolder} from '../../base/io/node/make-folder.ts'
import {lastFailuresFile} from '../../cluster/supervisor/registry.ts'
import type {RunRequest} from '../../lab/request.ts'
import type {Report} from '../../report/report.ts'
import {wasSkipped} from '../../run/batch/summary.ts'
import {isLabFile} from '../../run/suites.ts'

/** It has no secrets. */
export interface FailedRun extends Pick<Report, 'again'> {
  request: RunRequest
  /** The directory in which the command was typed. */
  cwd: string
}

/** The lab files of another directory get absolute paths. */
export function lastFailures(file = lastFailuresFile()): FailedRun[] {
  try {
    const stored: FailedRun[] = JSON.parse(readFileSync(file, 'utf8'))
    return stored.map(({again, request, cwd}) => {
      const suite = isLabFile(request.suite) && cwd !== process.cwd() ? resolve(cwd, request.suite) : request.suite
      return {again, request: {...request, suite}, cwd: process.cwd()}
    })
  } catch {
    return []
  }
}

/** Replaces the stored failures with those of this command. Of several equal runs, the first failure is kept. */
export class FailureList {
  readonly #file: string
  /** The failures that this command is to repeat, and has not repeated yet. */
  readonly #pending: Map<string, FailedRun>
  readonly #failed = new Map<string, FailedRun>()

  constructor(pending: readonly FailedRun[] = [], file = lastFailuresFile()) {
    this.#file = file
    this.#pending = new Map(pending.map(run => [keyOf(run.request), run]))
    this.#write()
  }

  add(report: Report): void {
    const {again, request} = report
    if (!request) return
    const key = keyOf(request)
    this.#pending.delete(key)
    if (needsRerun(report) && !this.#failed.has(key)) this.#failed.set(key, {again, request, cwd: process.cwd()})
    this.#write()
  }

  #write(): void {
    const temporary = `${this.#file}.${process.pid}`
    try {
      makeFolder(dirname(this.#file))
      writeFileSync(temporary, JSON.stringify([...this.#failed.values(), ...this.#pending.values()]), {mode: 0o600})
      renameSync(temporary, this.#file)
    } catch {
      // A run with `--out` needs no state directory.
    }
  }
}

function keyOf({suite, engine, run, adapter, brief, leaderChanges}: RunRequest): string {
  return JSON.stringify([isLabFile(suite) ? resolve(suite) : suite, engine, run, adapter, brief, leaderChanges])
}

function needsRerun(report: Report): boolean {
  const isAccepted = (report.result === 'pass' || report.partial) && report.exitCode === EXIT.ok
  return (!isAccepted && !wasSkipped(report)) || report.interrupted
}
