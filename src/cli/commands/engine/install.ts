import {Args, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {newPorts} from '../../../cluster/supervisor/files/ports.ts'
import {resolveEngine, withRelease} from '../../../engines/index.ts'
import {installEngine} from '../../../engines/install.ts'
import {BaseCommand} from '../../base.ts'
import {engineFlags, optionsOf} from '../../engine-choice.ts'
import {tildePath} from '../../status-table.ts'

export default class EngineInstall extends BaseCommand {
  static override summary =
    "Run an engine's installer. Kafka is downloaded with Maven (44 MB); NATS and etcd are built with Go."
  static override usage = 'ENGINE[@VERSION] [--kafka-home DIR]'
  static override examples = [
    'chronik engine install kafka',
    'chronik engine install kafka@3.9.1',
    'chronik engine install ./mine.ts',
  ]
  static override args = {engine: Args.string({required: true, description: 'kafka, nats, etcd, or an engine file'})}
  static override flags = {'kafka-home': engineFlags['kafka-home']}

  protected async execute(flags: Interfaces.InferredFlags<typeof EngineInstall.flags>): Promise<ExitCode> {
    const [word] = this.words
    const {engine, options} = await resolveEngine(word, optionsOf(flags))
    const installed = await installEngine(engine, {
      options,
      log: line => this.progress(oneLine(line)),
      freePort: async () => (await newPorts(1, {newPorts: true}, engine.ports, [])).kafka[0],
    })
    if (this.asJson) this.json({engine: engine.name, ...installed})
    else this.out(`${withRelease(engine.name, options.release)} is installed in ${oneLine(tildePath(installed.home))}`)
    this.next(`chronik cluster up --engine ${shellWord(word)}`)
    return EXIT.ok
  }
}
