import type {Interfaces} from '@oclif/core'
import {Flags} from '@oclif/core'
import {type ExitCode, UsageError} from '../../base/errors.ts'
import {parseDuration} from '../../base/units.ts'
import {duration} from '../base.ts'
import {FaultCommand} from '../fault.ts'
import {nodeFlags, requiredSelector} from '../nodes.ts'

export default class Clock extends FaultCommand {
  static override summary = 'Shift the wall clock of nodes. Monotonic clocks are not affected.'
  static override usage = 'NODES --by DUR [--for DUR]'
  static override examples = ['chronik clock 2 --by 1h', 'chronik clock --leader --by=-10m --for 30s']
  static override flags = {
    ...nodeFlags,
    by: Flags.string({helpValue: 'DUR', summary: 'clock offset: 1h moves it forward, --by=-1h moves it back'}),
    for: duration({summary: 'heal the fault after this duration'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Clock.flags>): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, 'clock')
    if (flags.by === undefined)
      throw new UsageError('Specify an offset: --by 1h or --by=-1h', 'chronik clock --leader --by 1h')
    const back = flags.by.startsWith('-')
    const byMs = Math.round(parseDuration(flags.by.replace(/^[-+]/, ''))) * (back ? -1 : 1)
    return this.perform({do: 'clock', who, byMs, forMs: flags.for})
  }
}
