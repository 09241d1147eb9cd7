import type {AppStep} from '../../app/steps.ts'
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {withoutUrlPasswords} from '../../base/secrets.ts'
import {shellWord} from '../../base/shell-word.ts'
import {withConfigFile} from '../../cli/app/config-file.ts'
import {type AppFlags, appFlags, STEP_NAMES, withoutDefaults} from '../../cli/app/flags.ts'
import {appSpecOf, EXAMPLE} from '../../cli/app/spec.ts'
import {BaseCommand} from '../../cli/base.ts'
import {chosenEngines, engineFlags} from '../../cli/engine-choice.ts'
import {clearLine, LiveRun} from '../../cli/live-run.ts'
import {NEMESIS_FAULTS, type NemesisFault} from '../../faults/nemesis.ts'
import type {NemesisSpec} from '../../lab/api.ts'
import {drawSeed, type RunRequest, startSuite} from '../../runner/run.ts'
import {appLab} from '../../runner/suites.ts'

const RANDOM_FOR_MS = 30_000
const RANDOM_EVERY_MS = 3_000

export default class VerifyApp extends BaseCommand {
  static override summary = 'Test your service while brokers, the network and its own instances fail.'
  static override usage =
    '[--input TOPIC | --feed CMD|URL] [--output TOPIC] [--done CMD] [--value TEXT] [--duplicates allowed] [--steps LIST] [-e ENGINE] [--config FILE] -- COMMAND...'
  static override examples = [EXAMPLE, 'chronik verify app --input in --output out -- java -jar app.jar {bootstrap}']
  static override strict = false
  static override flags = appFlags

  protected async execute(parsed: AppFlags): Promise<ExitCode> {
    this.goOnUnread()
    if (this.placeTyped)
      throw new UsageError(
        'verify app starts its own cluster, so it takes neither -c nor --dir. Choose the broker with --engine',
      )
    const given = withoutDefaults(parsed, name => this.typed.has(name))
    const flags = await withConfigFile({...given, command: this.#command()})
    const {seed = drawSeed()} = flags
    if (!/^[0-9a-f]{1,16}$/.test(seed)) throw new UsageError(`--seed ${oneLine(seed)}: use 1 to 16 of 0-9 a-f`)
    const app = {...appSpecOf(flags), nemesis: nemesisOf(flags), flags: typed(given)}
    const only = stepsOf(flags)
    const [engine, second] = await chosenEngines({...flags, config: undefined})
    if (second) throw new UsageError('verify app takes one engine')
    const lab = appLab()
    const request: RunRequest = {
      lab,
      seed,
      app,
      ...engine,
      ...(only ? {only: [...only, 'final']} : {}),
      ...(flags.nodes === undefined ? {} : {nodes: flags.nodes}),
      controllers: flags.controllers,
      ...(flags.out === undefined ? {} : {out: flags.out}),
      ...(this.typed.has('timeout') ? {withinMs: this.timeoutMs} : {}),
      who: this.asker,
    }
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

  /** Taken from argv, because the parser reorders equal words. */
  #command(): string[] {
    const end = this.argv.indexOf('--')
    const command = end < 0 ? this.words : this.argv.slice(end + 1)
    if (command.length < this.words.length)
      throw new UsageError(`Unexpected "${oneLine(this.words[0])}" before --`, EXAMPLE)
    return command
  }
}

/** `broker,crash`; undefined: all of them. */
function stepsOf({steps, ...flags}: AppFlags): AppStep[] | undefined {
  if (steps === undefined) return nemesisOf(flags) ? ['quiet', 'random', 'again'] : undefined
  return steps.split(',').map(name => {
    if (STEP_NAMES.includes(name)) return name as AppStep
    throw new UsageError(`--steps ${oneLine(name)}: choose from ${STEP_NAMES.join(', ')}`)
  })
}

function nemesisOf(flags: Pick<AppFlags, 'faults' | 'for' | 'steps'>): NemesisSpec | undefined {
  const {faults, for: forMs = RANDOM_FOR_MS} = flags
  if (faults === undefined && flags.for === undefined && !flags.steps?.includes('random')) return undefined
  const names = faults?.split(',') ?? NEMESIS_FAULTS
  const wrong = names.find(name => !(NEMESIS_FAULTS as readonly string[]).includes(name))
  if (wrong !== undefined) throw new UsageError(`--faults ${oneLine(wrong)}: choose from ${NEMESIS_FAULTS.join(', ')}`)
  return {faults: names as NemesisFault[], everyMs: RANDOM_EVERY_MS, forMs}
}

/** The flags that repeat the run, except those that every run adds by itself. Passwords in URLs are left out. */
function typed(flags: AppFlags): string {
  const skipped = new Set([...Object.keys(engineFlags), 'nodes', 'controllers', 'seed', 'out'])
  const names = Object.keys(appFlags).filter(name => !skipped.has(name)) as Array<keyof typeof appFlags>
  const words = names.flatMap(name => {
    const unit = appFlags[name].helpValue === 'DUR' ? 'ms' : ''
    return [flags[name] ?? []].flat().flatMap(value => [`--${name}`, `${value}${unit}`])
  })
  return words.map(word => shellWord(withoutUrlPasswords(word, 'PASSWORD'))).join(' ')
}
