import type {AppStep} from '../../../app/steps.ts'
import {type ExitCode, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {nemesisFaults} from '../../../cluster/faults/nemesis.ts'
import {fileSummary} from '../../../engines/settings.ts'
import type {NemesisSpec} from '../../../lab/api.ts'
import type {RunRequest} from '../../../lab/request.ts'
import {engineOptionsAsTyped} from '../../../run/resolved-run.ts'
import {drawSeed} from '../../../run/run.ts'
import {appLab} from '../../../run/suites.ts'
import {chosenEngines, engineFlags, settingFlags} from '../../engine-choice.ts'
import {withConfigFile} from '../../verify/app/config-file.ts'
import {type AppFlags, appFlags, STEP_NAMES, withoutDefaults} from '../../verify/app/flags.ts'
import {appSpecOf, EXAMPLE} from '../../verify/app/spec.ts'
import {RunCommand} from '../../verify/run-command.ts'

const RANDOM_FOR_MS = 30_000
const RANDOM_EVERY_MS = 3_000

export default class VerifyApp extends RunCommand {
  static override summary = 'Test your service while brokers, the network and its own instances fail.'
  static override usage =
    '[--input TOPIC | --feed CMD|URL] [--output TOPIC] [--done CMD] [--value TEXT] [--duplicates allowed] [--steps LIST] [-e ENGINE] [--set K=V]... [--options FILE] -- COMMAND...'
  static override examples = [EXAMPLE, 'chronik verify app --input in --output out -- java -jar app.jar {bootstrap}']
  static override strict = false
  static override flags = appFlags

  protected async execute(parsed: AppFlags): Promise<ExitCode> {
    if (this.placeTyped)
      throw new UsageError(
        'verify app starts its own cluster, so it takes neither -c nor --dir. Choose the broker with --engine',
      )
    const given = withoutDefaults(parsed, name => this.typed.has(name))
    const flags = await withConfigFile({...given, command: this.#command()})
    const {seed = drawSeed()} = flags
    const app = {...appSpecOf(flags), nemesis: nemesisOf(flags)}
    const only = stepsOf(flags)
    const [engine, second] = await chosenEngines(flags)
    if (second) throw new UsageError('verify app takes one engine')
    this.inform(fileSummary(engine))
    const lab = appLab()
    const request: RunRequest = {
      suite: lab.typed,
      nodes: flags.nodes,
      controllers: flags.controllers,
      ...engine.layout,
      ...engineOptionsAsTyped(engine, flags),
      seed,
      app: {flags: ownFlags(given), command: app.command},
    }
    const {report} = await this.runOne({...engine, request, lab, app, only: only && [...only, 'final'], out: flags.out})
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
  return {faults: nemesisFaults(faults), everyMs: RANDOM_EVERY_MS, forMs}
}

/** The values of the flags that only `verify app` has, as they are typed. */
function ownFlags(flags: AppFlags): Record<string, string[]> {
  const common = new Set([...Object.keys({...engineFlags, ...settingFlags}), 'nodes', 'controllers', 'seed', 'out'])
  const names = Object.keys(appFlags) as Array<keyof typeof appFlags>
  return Object.fromEntries(
    names
      .filter(name => !common.has(name) && flags[name] !== undefined)
      .map(name => [
        name,
        [flags[name]].flat().map(value => `${value}${appFlags[name].helpValue === 'DUR' ? 'ms' : ''}`),
      ]),
  )
}
