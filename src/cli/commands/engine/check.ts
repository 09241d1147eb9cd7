import type {Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {shellWord} from '../../../base/shell-word.ts'
import {chooseEngine} from '../../../engines/index.ts'
import {checkEngine} from '../../../run/engine-check/check.ts'
import {BaseCommand, integer} from '../../base.ts'
import {engineFlags, optionsOf} from '../../engine-choice.ts'
import {columns} from '../../terminal.ts'

export default class EngineCheck extends BaseCommand {
  static override summary =
    'Start an engine on a temporary cluster. Shows what works, and which checks each missing part would add.'
  static override usage = 'ENGINE [-n N]'
  static override examples = ['chronik engine check ./mine.ts']
  static override strict = false
  static override flags = {
    nodes: integer({char: 'n', min: 1, max: 9, summary: "number of nodes (3, or the engine's maxNodes)"}),
    binary: engineFlags.binary,
    'kafka-home': engineFlags['kafka-home'],
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof EngineCheck.flags>): Promise<ExitCode> {
    if (this.words.length !== 1) throw new UsageError('Specify one engine.', 'chronik engine check ./mine.ts')
    const [word] = this.words
    const chosen = await chooseEngine(word, optionsOf(flags))
    const {parts, logs} = await checkEngine({...chosen, nodes: flags.nodes}, this.requester, part =>
      this.progress(`Checking ${part} …`),
    )
    const ok = parts.every(({result}) => result !== 'fail')
    const rows = parts.map(({part, result, detail}) => [part, result === 'fail' ? 'FAIL' : result, oneLine(detail)])
    if (this.asJson) this.json({engine: chosen.engine, ok, parts, logs})
    else this.out(columns([['PART', 'RESULT', 'DETAIL'], ...rows]))
    if (logs && !this.asJson) this.out(`The nodes' logs are in ${oneLine(logs)}`)
    if (ok) this.next(`chronik verify all --engine ${shellWord(word)} --for 10m`)
    // An engine's client may have left a connection open.
    process.stdout.write('', () => this.leave(ok ? EXIT.ok : EXIT.failed))
    return ok ? EXIT.ok : EXIT.failed
  }
}
