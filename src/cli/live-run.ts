import {join} from 'node:path'
import {wrapWords} from '../base/wrap.ts'
import {restartOf} from '../checks/verdict.ts'
import {runsRoot} from '../cluster/supervisor/registry.ts'
import type {RunRequest} from '../lab/request.ts'
import {runName} from '../lab/request.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import type {HostLine} from '../lab/run-events.ts'
import type {Report} from '../report/report.ts'
import {storedForm} from '../report/stored-form.ts'
import {suspectLine} from '../report/text.ts'
import {
  afterSteps,
  commandResultLines,
  commandStepLines,
  errorLine,
  headLine,
  interruptedLine,
  type Look,
  lastLine,
  reportWords,
  settingLines,
  shownLines,
  stepLines,
} from '../report/tty.ts'
import {progressOf} from '../run/batch/required-suites.ts'
import {isStored} from '../run/storing.ts'
import {withInvocation} from './invocation.ts'
import {clearLine, showProgress, showRunEvent, showWaiting} from './progress.ts'
import {runArgument} from './reported-run.ts'
import {tildePath} from './status-table.ts'
import {StepPosition} from './step-position.ts'
import {painted, terminalColumns} from './terminal.ts'

/** Where a command prints, and how. */
export interface Screen {
  asJson: boolean
  quiet: boolean
  colour: boolean
  out(text: string): void
  json(value: unknown): void
}

/** The part of a request that is printed. */
type Shown = Pick<RunRequest, 'suite' | 'seed' | 'plant' | 'powerLoss' | 'brief' | 'leaderChanges'> & {out?: string}

/**
 * Prints a run: each step as it ends and each finding of a search, then the state table and the totals. With
 * `beside`, other runs are in progress, so everything but the findings is printed at the end.
 */
export class LiveRun {
  readonly #screen: Screen
  #request: Shown
  readonly #several: boolean
  readonly #beside: boolean
  readonly #kept: string[] = []
  /** The numbers of the verdicts that have been printed in full. */
  readonly #shown = new Set<string>()
  readonly #position = new StepPosition()
  readonly #steps: StepReport[] = []
  #isOfCommand = false
  #progress: string | undefined
  /** The run folder. */
  dir = ''

  constructor(screen: Screen, request: Shown, o: {several: boolean; beside: boolean}) {
    this.#screen = screen
    this.#request = request
    this.#several = o.several
    this.#beside = o.beside
  }

  report(line: HostLine): void {
    // The brief form of a suite has fewer steps than it states.
    if (line.say !== 'lab' || !this.#request.brief) this.#position.take(line)
    if (line.say === 'lab' && line.seed !== undefined) this.#request = {...this.#request, seed: line.seed}
    if (line.say === 'progress') this.#progress = line.text
    if (line.say === 'cluster') {
      this.#isOfCommand = line.cluster.command !== undefined
      this.#during([
        ...wrapWords(headLine({...this.#request, cluster: line.cluster}), terminalColumns()),
        ...settingLines(line.cluster, this.#look),
      ])
    } else if (line.say === 'stepDone') {
      this.#progress = undefined
      const {step} = line
      this.#during(this.#isOfCommand ? commandResultLines(step, this.#look) : stepLines(step, this.#look, this.#steps))
      this.#steps.push(step)
    } else if (line.say === 'step' && this.#isOfCommand) this.#during(commandStepLines(line, this.#look))
    else if (line.say === 'suspect') this.#announce(wrapWords(suspectLine(line.text), terminalColumns()))
    else if (line.say === 'show') this.#show(line.verdict)
    else if (line.say === 'verdict' && restartOf(line.verdict) && line.verdict.finding?.dir) this.#show(line.verdict)
    else showRunEvent(this.#screen, line, this.#prefix, this.#position)
  }

  #show(verdict: NumberedVerdict): void {
    if (this.#beside && verdict.result === 'pass') return
    this.#announce(shownLines(verdict, this.#look, this.#shown.has(verdict.number)))
    this.#shown.add(verdict.number)
  }

  /** The progress follows at once, also in a pipe, so that nobody takes a finding for the end of the run. */
  #announce(lines: readonly string[]): void {
    const name = runName({suite: this.#request.suite, request: this.#request})
    this.#print(this.#beside ? [`${name}, which is still running:`, ...lines] : lines)
    if (this.#progress !== undefined) showWaiting(this.#screen, this.#prefix + this.#progress)
  }

  /** It tells the progress of parallel runs apart. */
  get #prefix(): string {
    return this.#beside ? `${this.#request.suite}  ` : ''
  }

  /** `printNotes` is called before the lines that name the report and the verdict. */
  end(report: Report, printNotes?: () => void): void {
    clearLine(this.#screen)
    if (this.#screen.asJson) {
      printNotes?.()
      this.#screen.json(storedForm(report))
      return
    }
    // `latest` is another run, and no command can read this one.
    const look = isStored(report) ? this.#look : {...this.#look, runPath: tildePath(this.dir), run: undefined}
    this.#print(this.#kept)
    this.#print(afterSteps(report, look))
    printNotes?.()
    const onStderr = {...look, columns: terminalColumns(process.stderr)}
    if (report.error && (!report.interrupted || !isStored(report)))
      process.stderr.write(`${errorLine(report.error, onStderr)}\n`)
    if (!report.interrupted && isStored(report)) this.#print([reportWords(look)])
    if (report.interrupted && isStored(report)) process.stderr.write(`${interruptedLine(report, onStderr)}\n`)
    this.#print([lastLine(report, look)])
  }

  /** For a run that its command has ended, and that has not failed. */
  stopped(report: Report): void {
    this.#print([...this.#kept, ...wrapWords(`${runName(report)}: ${progressOf(report)}.`, terminalColumns())])
  }

  get #look(): Look {
    const ownFolder = this.#several || this.#request.out !== undefined
    return {
      paint: (text, tone) => painted(text, tone, this.#screen.colour),
      runPath: tildePath(ownFolder ? this.dir : join(runsRoot(), 'latest')),
      run: runArgument(this.dir),
      shown: this.#shown,
      columns: terminalColumns(),
      spell: withInvocation,
    }
  }

  #print(lines: readonly string[]): void {
    clearLine(this.#screen)
    if (this.#screen.asJson) return
    for (const line of lines) this.#screen.out(line)
  }

  #during(lines: readonly string[]): void {
    if (this.#beside) this.#kept.push(...lines)
    else this.#print(lines)
    // A lab may wait before its first step, and between two.
    showProgress(this.#screen, this.#isOfCommand ? 'tracing file operations' : `running ${this.#request.suite}`)
  }
}
