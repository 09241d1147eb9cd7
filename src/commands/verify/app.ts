import {Flags, type Interfaces} from '@oclif/core'
import {PLACEHOLDER} from '../../app/marks.ts'
import {APP_STEPS, type AppStep} from '../../app/steps.ts'
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {shellWord} from '../../base/shell-word.ts'
import {formatDuration} from '../../base/units.ts'
import {BaseCommand, duration, whole} from '../../cli/base.ts'
import {topicProblem} from '../../cli/kafka.ts'
import {clearLine, LiveRun} from '../../cli/live-run.ts'
import {readUserText} from '../../cli/user-file.ts'
import {NEMESIS_FAULTS, type NemesisFault} from '../../supervisor/nemesis.ts'
import type {NemesisSpec} from '../../verify/lab/api.ts'
import {drawSeed, type RunRequest, startSuite} from '../../verify/run/run.ts'
import {appLab} from '../../verify/run/suites.ts'

const RATE = 200
/** Clients wait up to half as long before they try again. */
const STANDS_MS = 60_000
const RANDOM_FOR_MS = 30_000
const RANDOM_EVERY_MS = 3_000

type AppFlags = Interfaces.InferredFlags<typeof VerifyApp.flags>

export default class VerifyApp extends BaseCommand {
  static override summary =
    'Put your own program on trial: what it does with its topics while brokers, the network and its instances die.'
  static override usage =
    '[--input TOPIC] [--output TOPIC] [--instances N] [--duplicates allowed] [--steps LIST] [--value TEXT | --values FILE] [--done CMD] [--within DUR] [--faults LIST] [--for DUR] -- COMMAND...'
  static override examples = [
    'chronik verify app --input orders --output invoices -- node billing.js',
    'chronik verify app --input in --output out -- java -jar app.jar {bootstrap}',
  ]
  static override strict = false
  static override flags = {
    input: Flags.string({helpValue: 'TOPIC', summary: 'topic that the program reads'}),
    output: Flags.string({helpValue: 'TOPIC', summary: 'topic that it writes'}),
    instances: whole({min: 1, max: 9, default: 2, summary: 'how many of the program run (2)'}),
    duplicates: Flags.string({
      helpValue: 'WORD',
      options: ['allowed', 'refused'],
      default: 'refused',
      summary: 'allowed: an input may have several outputs, as with every program that works at least once',
    }),
    steps: Flags.string({
      helpValue: 'LIST',
      summary: `only these steps, with commas between: ${Object.keys(APP_STEPS).join(', ')}`,
    }),
    value: Flags.string({helpValue: 'TEXT', summary: `text of the inputs; ${PLACEHOLDER} in it is the mark of each`}),
    values: Flags.string({
      helpValue: 'FILE',
      summary: `texts of the inputs, a line each, taken in turn; each has ${PLACEHOLDER}`,
      exclusive: ['value'],
    }),
    done: Flags.string({
      helpValue: 'CMD',
      summary: 'prints what the program has done, a line each with the mark of its input, where no topic tells',
      exclusive: ['output'],
    }),
    rate: whole({helpValue: 'R', min: 1, max: 10_000, default: RATE, summary: `inputs a second (${RATE})`}),
    within: duration({
      summary: `how long the program may make no progress while inputs wait (${formatDuration(STANDS_MS)})`,
    }),
    faults: Flags.string({
      helpValue: 'LIST',
      summary: `kinds of random faults, with commas between: ${NEMESIS_FAULTS.join(', ')}`,
    }),
    for: duration({summary: `how long random faults go on (${formatDuration(RANDOM_FOR_MS)})`}),
    nodes: whole({char: 'n', min: 1, max: 9, summary: 'number of brokers (3)'}),
    seed: Flags.string({helpValue: 'S', summary: 'random seed: 1 to 16 of 0-9 a-f'}),
    out: Flags.string({helpValue: 'DIR', summary: 'folder for report.json, report.md, report.xml'}),
  }

  protected async execute(flags: AppFlags): Promise<ExitCode> {
    this.goOnUnread()
    const {input, output, instances, rate, seed = drawSeed()} = flags
    const command = this.#command()
    if (this.placeTyped) throw new UsageError('verify app runs on a cluster of its own: it takes neither -c nor --dir')
    if (!/^[0-9a-f]{1,16}$/.test(seed)) throw new UsageError(`--seed ${oneLine(seed)}: 1 to 16 of 0-9 a-f`)
    checkTopics(flags)
    const lab = appLab()
    const only = stepsOf(flags)
    const request: RunRequest = {
      lab,
      seed,
      ...(only ? {only: only.map(name => APP_STEPS[name])} : {}),
      app: {
        command,
        cwd: process.cwd(),
        env: Object.fromEntries(Object.entries(process.env).flatMap(([k, v]) => (v === undefined ? [] : [[k, v]]))),
        input,
        output,
        done: flags.done,
        instances,
        rate,
        values: valuesOf(flags),
        duplicatesAllowed: flags.duplicates === 'allowed',
        standsMs: flags.within ?? STANDS_MS,
        nemesis: nemesisOf(flags),
        flags: typed(flags),
      },
      ...(flags.nodes === undefined ? {} : {nodes: flags.nodes}),
      ...(flags.out === undefined ? {} : {out: flags.out}),
      ...(this.typed.has('timeout') ? {withinMs: this.timeoutMs} : {}),
      who: this.asker,
    }
    if (!only) this.note('All steps together take some minutes; --steps broker,crash runs only these two.')
    const live = new LiveRun(this.screen, {...request, suite: lab.name}, {several: false, beside: false})
    const run = startSuite(request, line => live.tell(line))
    live.dir = run.dir
    this.onInterrupt((_signal, times) => {
      if (times === 1) {
        clearLine(this.screen)
        this.note('Interrupted: stopping, writing the report …')
        run.interrupt()
      } else if (times === 2) run.kill()
      else this.leave(EXIT.interrupted, 'Interrupted three times. To find leftover processes:', 'chronik doctor')
    })
    const report = await run.done
    live.end(report)
    return report.exitCode
  }

  /** The program as it was typed: the parser puts equal words side by side. */
  #command(): string[] {
    const end = this.argv.indexOf('--')
    const command = end < 0 ? this.words : this.argv.slice(end + 1)
    if (command.length === 0) throw new UsageError('Which program? Its command stands behind --', VerifyApp.examples[0])
    if (command.length < this.words.length)
      throw new UsageError(
        `"${oneLine(this.words[0])}" stands before --, and the program behind it`,
        VerifyApp.examples[0],
      )
    return command
  }
}

function checkTopics({input, output, done}: AppFlags): void {
  if (input === undefined && output === undefined)
    throw new UsageError('What does it read, what does it write? --input, --output or both', VerifyApp.examples[0])
  if (input === undefined && done !== undefined) throw new UsageError('--done tells what was done with inputs: --input')
  for (const topic of [input, output]) {
    const problem = topic === undefined ? undefined : topicProblem(topic)
    if (problem) throw new UsageError(problem)
  }
  if (input === output) throw new UsageError('--input and --output are the same topic')
}

/** The texts of the inputs, each with a place for its mark. */
function valuesOf({input, value, values}: AppFlags): string[] {
  const texts =
    values === undefined ? [value ?? `${input}-${PLACEHOLDER}`] : readUserText(values).split(/\r?\n/).filter(Boolean)
  const without = texts.findIndex(text => !text.includes(PLACEHOLDER))
  if (texts.length === 0) throw new UsageError(`${values} is empty`)
  if (without >= 0)
    throw new UsageError(
      `${values === undefined ? '--value' : `Line ${without + 1} of ${values}`} has no ${PLACEHOLDER}: nothing would tell its inputs apart`,
    )
  return texts
}

/** `broker,crash`; undefined: all of them. */
function stepsOf({steps, ...flags}: AppFlags): AppStep[] | undefined {
  if (steps === undefined) return nemesisOf(flags) ? ['quiet', 'random', 'again'] : undefined
  return steps.split(',').map(name => {
    if (Object.hasOwn(APP_STEPS, name)) return name as AppStep
    throw new UsageError(`--steps ${oneLine(name)}: there is ${Object.keys(APP_STEPS).join(', ')}`)
  })
}

function nemesisOf(flags: Pick<AppFlags, 'faults' | 'for'>): NemesisSpec | undefined {
  const {faults, for: forMs = RANDOM_FOR_MS} = flags
  if (faults === undefined && flags.for === undefined) return undefined
  const names = faults?.split(',') ?? NEMESIS_FAULTS
  const wrong = names.find(name => !(NEMESIS_FAULTS as readonly string[]).includes(name))
  if (wrong !== undefined) throw new UsageError(`--faults ${oneLine(wrong)}: there is ${NEMESIS_FAULTS.join(', ')}`)
  return {faults: names as NemesisFault[], everyMs: RANDOM_EVERY_MS, forMs}
}

/** The flags that make it the same trial, as they are typed. */
function typed(flags: AppFlags): string {
  const {instances, duplicates, rate, within, for: forMs} = flags
  const words: string[] = []
  for (const name of ['input', 'output', 'done', 'value', 'values', 'steps', 'faults'] as const)
    if (flags[name] !== undefined) words.push(`--${name}`, flags[name])
  if (instances !== 2) words.push('--instances', String(instances))
  if (duplicates === 'allowed') words.push('--duplicates', 'allowed')
  if (rate !== RATE) words.push('--rate', String(rate))
  if (within !== undefined) words.push('--within', `${within}ms`)
  if (forMs !== undefined) words.push('--for', `${forMs}ms`)
  return words.map(shellWord).join(' ')
}
