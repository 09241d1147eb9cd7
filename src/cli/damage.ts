import {Flags, type Interfaces} from '@oclif/core'
import type {DamageKind} from '../base/contracts/damage.ts'
import type {ExitCode} from '../base/errors.ts'
import {integer} from './base.ts'
import {FaultCommand} from './fault.ts'
import {nodeFlags, requiredSelector} from './nodes.ts'

/** The base of `disk tear`, `flip`, `zero` and `drop-file`, which damage one file of a stopped node. */
export abstract class DamageCommand extends FaultCommand {
  static override usage = 'NODE [-t T --partition P] [--path FILE] [--byte N]'
  static override flags = {
    ...nodeFlags,
    path: Flags.string({
      helpValue: 'FILE',
      summary: "a file as `wal ls` shows it (default: the log's newest segment)",
    }),
    byte: integer({helpValue: 'N', summary: 'byte position in the file'}),
  }

  protected abstract readonly how: DamageKind

  protected async execute(flags: Interfaces.InferredFlags<typeof DamageCommand.flags>): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, `disk ${this.how}`)
    const {path, byte} = flags
    return this.perform({
      do: 'damage',
      how: this.how,
      who,
      path,
      byte,
    })
  }
}
