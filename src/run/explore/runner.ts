import {randomBytes} from 'node:crypto'
import {EventEmitter, once} from 'node:events'
import {readdirSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import {isWritten} from '../../base/finding/folder.ts'
import {makeFolder} from '../../base/io/node/make-folder.ts'
import {packageRoot} from '../../base/package-root.ts'
import {startTimeOf} from '../../cluster/supervisor/processes/process-id.ts'
import {runsRoot} from '../../cluster/supervisor/registry.ts'
import {type RunOptions, testCommand} from '../../lab/request.ts'
import type {HostLine} from '../../lab/run-events.ts'
import type {StepResult} from '../../lab/schedule/model.ts'
import type {Failure} from '../../report/failure-groups.ts'
import type {Report} from '../../report/report.ts'
import {SCHEDULE_FILE, SCHEDULE_LAB} from '../folder/layout.ts'
import type {ResolvedRun} from '../resolved-run.ts'
import {type RunningSuite, startSuite} from '../run.ts'
import {pointLatest, stampOf} from '../runs.ts'
import {isStored, storeReport} from '../storing.ts'
import {failuresOfRun} from './failures.ts'
import {labOptions, labSource} from './lab-source.ts'
import {type TestCase, untilLastStep} from './test-case.ts'

/** The engine and configuration under test. */
export type Subject = Omit<ResolvedRun, 'lab' | 'request'> & {options: RunOptions}

export interface RunResult {
  report: Report
  failures: Failure[]
  steps: StepResult[]
  states: Array<{state: string}>
  /** The run folder, if it was kept. */
  dir?: string
}

export interface RunControl {
  /** The run folder is deleted unless this returns true. */
  keep?(result: RunResult): boolean
  /** Once it is aborted, no further incident begins. */
  finish?: AbortSignal
  /** The cluster's clock skips no time. */
  inRealTime?: boolean
}

export interface Runner {
  readonly isInterrupted: boolean
  run(testCase: TestCase, seed: string, control?: RunControl): Promise<RunResult>
  /** The command that runs a regression test against the same subject. */
  command(file: string): string
}

const WORK_DIR = /^\.explore-(\d+)$/

/** Runs each test case as a lab, on a temporary cluster of its own. */
export class LabRunner implements Runner {
  isInterrupted = false
  readonly #subject: Subject
  readonly #onWaiting: (line: HostLine) => void
  readonly #running = new Set<RunningSuite>()
  readonly #events = new EventEmitter()
  readonly closed = once(this.#events, 'close')
  readonly #workDir = join(runsRoot(), `.explore-${process.pid}`)

  constructor(subject: Subject, onWaiting: (line: HostLine) => void) {
    this.#onWaiting = onWaiting
    this.#subject = subject
    makeFolder(this.#workDir)
    // A search that was killed has left its folder behind.
    for (const name of readdirSync(runsRoot())) {
      const pid = WORK_DIR.exec(name)?.[1]
      if (pid && startTimeOf(Number(pid)) === undefined) remove(join(runsRoot(), name))
    }
  }

  async run(testCase: TestCase, seed: string, {finish, inRealTime, keep}: RunControl = {}): Promise<RunResult> {
    const id = `${stampOf(Date.now())}-explore-${randomBytes(3).toString('hex')}`
    const [out, module, trace, permit] = ['', '.mjs', '.jsonl', '.continue'].map(extension =>
      join(this.#workDir, `${id}${extension}`),
    )
    const dir = join(runsRoot(), id)
    writeFileSync(module, tracedLab(testCase, trace, permit))
    for (const file of [trace, permit]) writeFileSync(file, '')
    const onFinish = (): void => remove(permit)
    finish?.addEventListener('abort', onFinish)
    const lab = {name: 'explore', path: module, typed: join(dir, SCHEDULE_LAB)}
    const {options, ...subject} = this.#subject
    const request = {suite: lab.typed, ...options, ...(inRealTime && {noShortcuts: true}), seed}
    const suite = startSuite({...subject, request, lab, testCase, out}, line => {
      if (line.say === 'waiting') this.#onWaiting(line)
    })
    this.#running.add(suite)
    try {
      const report = await suite.done
      const lines = readFileSync(trace, 'utf8').split('\n').slice(0, -1)
      const events = lines.map(line => JSON.parse(line) as StepResult | RunResult['states'][number])
      const result: RunResult = {
        report,
        // What an interruption itself may have caused is unknown, and no failure.
        failures: failuresOfRun(report),
        steps: events.filter(event => 'step' in event),
        states: events.filter(event => 'state' in event),
      }
      if (!keep?.(result) || !isStored(report)) return result
      const begun = untilLastStep(testCase, result.steps)
      const stored = storeReport(out, report, () => {
        writeFileSync(join(out, SCHEDULE_LAB), labSource('explore', begun, []))
        writeFileSync(join(out, SCHEDULE_FILE), JSON.stringify(begun))
      })
      if (!isStored(stored) || !isWritten(() => renameSync(out, dir))) return result
      isWritten(() => pointLatest(dir))
      return {...result, dir}
    } finally {
      this.#running.delete(suite)
      finish?.removeEventListener('abort', onFinish)
      for (const path of [out, module, trace, permit]) remove(path)
    }
  }

  command(file: string): string {
    return testCommand(file, this.#subject.options)
  }

  /** The first call lets the runs clean up; the second kills them. */
  interrupt(): void {
    for (const suite of this.#running) this.isInterrupted ? suite.kill() : suite.interrupt()
    this.isInterrupted = true
  }

  /** Ends the runs as the first interruption does, however often it is called. */
  stop(): void {
    if (!this.isInterrupted) this.interrupt()
  }

  close(): void {
    remove(this.#workDir)
    this.#events.emit('close')
  }
}

function remove(path: string): void {
  rmSync(path, {recursive: true, force: true})
}

/**
 * The lab of `labSource`, with a listener. It begins further incidents while the file `permit` exists. It is plain
 * JavaScript, which saves starting a compiler in every run.
 */
function tracedLab(testCase: TestCase, trace: string, permit: string): string {
  const json = JSON.stringify
  return `import {appendFileSync, existsSync} from 'node:fs'
import {lab, runSchedule} from ${json(pathToFileURL(join(packageRoot(), 'dist', 'lab.mjs')))}
const write = event => appendFileSync(${json(trace)}, JSON.stringify(event) + '\\n')
const listener = {step: write, state: state => write({state}), isOver: () => !existsSync(${json(permit)})}
export default lab(${json(labOptions('explore', testCase))}, context => runSchedule(context, ${json(testCase)}, listener))
`
}
