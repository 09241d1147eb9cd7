import {spawnSync} from 'node:child_process'
import {fileURLToPath} from 'node:url'
import type {CrashCoverage, CrashProgram, CrashSelector} from '../../../../../src/base/contracts/crash-search.ts'
import {shellWord} from '../../../../../src/base/shell-word.ts'
import {conclude} from '../../../../../src/checks/conclusion.ts'
import type {Judgement} from '../../../../../src/checks/verdict.ts'
import {workOf} from '../../../../../src/checks/work-of-verdicts.ts'
import {whyNoTracing} from '../../../../../src/disk/tracer/tracer.ts'
import {type CommandContext, CommandCrashStates} from '../../../../../src/search/crash/subjects/program-search.ts'
import {tempDir} from '../../../../helpers/temp-dir.ts'

export const canTrace = process.platform === 'linux' && (await whyNoTracing()) === undefined

// The shim of a version manager would take most of the time of a start.
const python = spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], {encoding: 'utf8'}).stdout?.trim()
const queue = fileURLToPath(new URL('../../../../fixtures/adapters/queue.py', import.meta.url))
/** The command of an adapter with a short search. It is undefined without Python. */
export const QUEUE = python ? `${shellWord(python)} -S ${shellWord(queue)}` : undefined

/** Runs the search in this process. */
export async function searched(command: CrashProgram, options: Partial<CommandContext> & {only?: CrashSelector} = {}) {
  const verdicts: Judgement[] = []
  const runDir = tempDir()
  let coverage: CrashCoverage | undefined
  const states = new CommandCrashStates(command, {
    env: process.env,
    signal: new AbortController().signal,
    runDir,
    jobs: 1,
    failFast: true,
    rerun: lab => lab,
    judged: (_, judgement) => verdicts.push(judgement),
    note() {},
    time() {},
    emit(line) {
      if (line.say === 'search') coverage = line.coverage
    },
    ...options,
  })
  await states.check(options.only).finally(() => states.close())
  const findings = verdicts.flatMap(({finding, result}) =>
    result === 'fail' && finding?.of === 'crash' ? {...finding.details, dir: finding.dir} : [],
  )
  const causes = findings.map(({cause, file}) => `${cause} ${file}`)
  return {
    result: conclude(workOf(verdicts)).result,
    verdicts,
    findings,
    causes,
    coverage,
    runDir,
    notes: states.findings,
  }
}
