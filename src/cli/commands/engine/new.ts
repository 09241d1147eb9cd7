import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {powerLossSupport} from '../../../disk/tracer/mechanism.ts'
import {BaseCommand} from '../../base.ts'
import {ENGINE_KINDS, engineStarter} from '../../engine-starters.ts'
import {scaffold} from '../../scaffold.ts'

export default class EngineNew extends BaseCommand {
  static override summary = 'Create an engine file, which describes your own broker, in the current directory.'
  static override usage = 'NAME [--kind KIND]'
  static override examples = [
    'chronik engine new mine',
    'chronik engine new mine --kind kv',
    'chronik engine check ./mine.ts',
  ]
  static override strict = false
  static override flags = {
    kind: Flags.option({
      options: ENGINE_KINDS,
      helpValue: 'KIND',
      summary: "kafka for Kafka's protocol (default), or log, queue or kv for a client of your own",
    })(),
  }

  protected async execute({kind = 'kafka'}: Interfaces.InferredFlags<typeof EngineNew.flags>): Promise<ExitCode> {
    if (this.words.length !== 1) throw new UsageError('Specify one engine name.', 'chronik engine new mine')
    const [name] = this.words
    const intercepts = (await powerLossSupport()).isComplete
    scaffold('engine', name, engineStarter(name, kind, intercepts), this.screen)
    this.note(
      `Put the command that starts your broker${kind === 'kafka' ? '' : ', and its requests,'} into ${name}.ts.`,
    )
    this.next(`chronik engine check ./${name}.ts`)
    return EXIT.ok
  }
}
