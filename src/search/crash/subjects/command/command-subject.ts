// The user's run and check as the subject of the crash search.

import type {CrashCommand} from '../../../../base/contracts/crash-search.ts'
import {errorKind} from '../../../../base/error-kind.ts'
import {explainCommand, withLastLines} from '../../../../base/program-output.ts'
import {formatBytes} from '../../../../base/units.ts'
import type {Image} from '../../../../disk/power-loss/states/image.ts'
import {COMMAND_PLAN} from '../../plan/command-plan.ts'
import {FailedByItself, type Program, Untraceable, type Violation} from '../../subject.ts'
import {endOf} from '../../trace/timeline.ts'
import {type CommandState, CommandTimeline, NODE} from '../directory/command-timeline.ts'
import {
  type Conditions,
  DirectorySubject,
  type Part,
  type Performed,
  type SubjectOptions,
} from '../directory/directory-subject.ts'
import {INPUT_FILE, programOf} from '../directory/program.ts'
import type {TracedDirectory, TracedRun} from '../directory/traced-directory.ts'
import {OUTPUT_BYTES_MAX} from '../directory/traced-shell.ts'

const AFTER_RUN = 'after a complete run'
const SHORT_COMMAND = /^[\w./ =-]{1,40}$/

export class CommandSubject extends DirectorySubject<CommandTimeline> {
  readonly planner = COMMAND_PLAN
  readonly hasUserCheck = true
  readonly program: Program
  readonly #command: CrashCommand

  constructor(command: CrashCommand, directory: TracedDirectory, options: SubjectOptions) {
    super(command, directory, options)
    this.#command = command
    this.program = programOf(command)
  }

  protected newTimeline(start: Image | CommandState): CommandTimeline {
    return new CommandTimeline(start)
  }

  protected async perform(
    timeline: CommandTimeline,
    {limits, injection}: Conditions<CommandTimeline>,
  ): Promise<Performed> {
    const isCheck = timeline.origin !== undefined
    const input = timeline.printedBy(Infinity)
    const call = {...limits, command: isCheck ? this.#command.check : this.#command.run, input, tracesOutput: !isCheck}
    const run = await this.directory.run(timeline, call, injection?.rule)
    if (!injection && run.isSuccess && run.output.length > OUTPUT_BYTES_MAX)
      throw new Untraceable(`the run cannot be crashed: it prints more than ${formatBytes(OUTPUT_BYTES_MAX)}`)
    const printed = timeline.printedBy(Infinity)
    const evidence = () => ({[`n${NODE}.log`]: run.log, [INPUT_FILE]: printed.toString()})
    if (run.isSuccess || !isCheck || injection) return {...run, evidence}
    const violation = violationOf(run, nameOfCheck(this.program.command?.check))
    return {...run, failed: {result: 'fail', violations: [violation], evidence}}
  }

  protected testBeforeRun(image: Image): Promise<void> {
    const when = this.#command.setup === undefined ? 'in the empty directory' : 'after the setup alone'
    return this.#testCheck(endOf(new CommandTimeline(image)) as CommandState, when)
  }

  protected testAfterRun(end: CommandState): Promise<void> {
    return this.#testCheck(end, AFTER_RUN)
  }

  protected whatFailed(part: Part, ending: string): string {
    return part === 'check' ? wrongCheck(AFTER_RUN, ending) : `the ${part} ${ending}`
  }

  /**
   * The directory must be in this state. The check also runs on its image, because every crash state would fail if it
   * depended on something that an image does not hold.
   */
  async #testCheck(state: CommandState, when: string): Promise<void> {
    const call = {command: this.#command.check, input: state.timeline.printedBy(state.atMs), tracesOutput: false}
    await this.succeeding(
      'check',
      limits => this.directory.runInPlace({...limits, ...call}),
      ending => wrongCheck(when, ending),
    )
    const outcome = await this.check(state, {skipped: [], isThorough: true})
    if (outcome.result !== 'fail') return
    const [{output = []}] = outcome.violations
    const why =
      `${when}, the check passes once, but not on a copy of the directory. ` +
      'A copy lacks owners, file times, devices, and all that is outside'
    throw new FailedByItself('exit', withLastLines(why, output))
  }
}

/** A short command is its own best name. */
function nameOfCheck(command = ''): string {
  return SHORT_COMMAND.test(command) ? `"${command}"` : 'the check'
}

function violationOf({log, isLate, how}: TracedRun, check: string): Violation {
  const said = explainCommand(log, {hasExited: !isLate})
  if (isLate) return {...said, harm: 'unavailable', message: `${check} does not end`}
  const {error} = said
  const harm = 'wrong-data'
  const message = `${check} fails${error ? `: ${error}` : ` without a message (${how})`}`
  return error
    ? {...said, harm, message, anomalies: [`${how}: ${errorKind(error)}`]}
    : {...said, harm, message, anomalies: [how], isSilent: true}
}

function wrongCheck(when: string, ending: string): string {
  return `the check is wrong: it must pass ${when}, but ${ending}`
}
