// The crash search on a command, for a test runner.

import {join, resolve} from 'node:path'
import type {AcceptedFinding} from '../base/contracts/accepted-findings.ts'
import type {CrashCoverage, CrashFinding, CrashProgram} from '../base/contracts/crash-search.ts'
import type {FileSystemModel} from '../base/contracts/power-loss.ts'
import type {OpenItem} from '../base/contracts/work.ts'
import {ChronikError, EXIT, type ExitCode} from '../base/errors.ts'
import {packageRoot} from '../base/package-root.ts'
import {outcomeOf} from '../checks/verdict.ts'
import type {StoredReport} from '../report/stored-form.ts'

export type CrashCommandOptions = CrashProgram & CrashSearchOptions

export interface CrashSearchOptions {
  /** Where a program that is given as `./name` is found. Default: the current directory. */
  cwd?: string
  /** Default: `process.env`. */
  env?: Record<string, string | undefined>
  /** The time for the search. What it leaves open makes the result partial. */
  forMs?: number
  /** A partial result is no problem, and has the exit code 0. */
  allowPartial?: boolean
  /** A warning is a problem, and makes the result `fail`. */
  strict?: boolean
  /** Default: a state counts if ext4 or XFS allows it. */
  fileSystem?: FileSystemModel
  /** Ends the search at its first finding. */
  failFast?: boolean
  /** The check may accept the loss of all data, as that of a cache does. */
  allowDataLoss?: boolean
  /** Files that the program moves into its directory come from the same file system. */
  sameFileSystem?: boolean
  /** Turns off every speed-up of the search. */
  noShortcuts?: boolean
  /** The file of accepted findings, as for `--accepted`. Its path is relative to `cwd`. */
  accepted?: string
  jobs?: number
  /** An empty or new folder for the reports. Default: one among the stored runs. */
  out?: string
  signal?: AbortSignal
}

/** `dir`: its folder, relative to that of the run. */
type CrashCommandFinding = CrashFinding & {dir?: string}

export interface CrashCommandResult {
  /** Only `pass` shows that all required work was done, and that nothing was found. */
  result: 'pass' | 'fail' | 'unknown'
  /** With `unknown`: nothing failed, and `forMs` accepts all that is open. */
  partial?: true
  /** That of the command. It is 0 for a pass, and for a partial result with `allowPartial`. */
  exitCode: number
  /** The required work that has no verdict. */
  open: OpenItem[]
  /** One sentence for each check that has failed, is unknown, or warns with `strict`. Empty if the exit code is 0. */
  problems: string[]
  /** The bugs that fail the run. Their `dir` is relative to the one below. */
  findings: CrashCommandFinding[]
  /** The bugs that `accepted` lists, and its entries that were not found again, which fail the run. */
  accepted: CrashCommandFinding[]
  gone: AcceptedFinding[]
  coverage?: CrashCoverage
  /** The run folder, with report.html and report.json. */
  dir: string
}

/** Does what `chronik crash` does. Rejects only if the run could not be made. */
export async function crashCommand(options: CrashCommandOptions): Promise<CrashCommandResult> {
  const {cwd = process.cwd(), env = process.env, signal, out} = options
  const args = [join(packageRoot(), 'bin', 'run.js'), 'verify', 'crash-points', '--json', ...flagsOf(options)]
  // Imported lazily, because every lab loads this module.
  const [{execa}, {runsRoot}] = await Promise.all([import('execa'), import('../cluster/supervisor/registry.ts')])
  const ended = await execa(process.execPath, args, {cwd, env, extendEnv: false, cancelSignal: signal, reject: false})
  signal?.throwIfAborted()
  if (!ended.stdout) throw ended
  const report: Partial<StoredReport> = JSON.parse(ended.stdout)
  const {error, steps = [], result, partial, exitCode = EXIT.unknown, open = [], coverage, run = ''} = report
  if (error) throw new ChronikError(error.code, (error.exitCode ?? EXIT.unknown) as ExitCode, error.message)
  const outcomes = ['fail', 'unknown', 'partial', ...(options.strict ? ['warning'] : [])]
  const checks = steps.flatMap(step => step.checks).filter(one => outcomes.includes(outcomeOf(one)))
  return {
    result: result === 'pass' || result === 'fail' ? result : 'unknown',
    ...(partial && {partial}),
    exitCode,
    open,
    problems:
      exitCode === EXIT.ok
        ? []
        : checks.map(({title, seen, because}) => [title, seen, because].filter(Boolean).join(': ')),
    findings: checks.flatMap(one => (one.result !== 'unknown' && one.crash) || []),
    accepted: steps.flatMap(step => step.checks).flatMap(one => (one.accepted && one.crash) || []),
    gone: report.acceptedFindings?.gone ?? [],
    coverage,
    dir: out === undefined ? join(runsRoot(env), run) : resolve(cwd, out),
  }
}

function flagsOf({
  setup,
  run,
  check,
  adapter,
  timeoutMs,
  forMs,
  fileSystem,
  accepted,
  jobs,
  out,
  failFast,
  allowPartial,
  strict,
  allowDataLoss,
  sameFileSystem,
  noShortcuts,
}: CrashCommandOptions): string[] {
  const durations = {'command-timeout': timeoutMs && `${timeoutMs}ms`, for: forMs && `${forMs}ms`}
  const values = Object.entries({
    setup,
    run,
    check,
    adapter,
    'file-system': fileSystem,
    accepted,
    jobs,
    out,
    ...durations,
  })
  const given = values.flatMap(([name, value]) => (value === undefined ? [] : `--${name}=${value}`))
  const switches = Object.entries({
    'fail-fast': failFast,
    'allow-partial': allowPartial,
    strict,
    'allow-data-loss': allowDataLoss,
    'same-file-system': sameFileSystem,
    'no-shortcuts': noShortcuts,
  })
  return [...given, ...switches.flatMap(([name, isSet]) => (isSet ? `--${name}` : []))]
}
