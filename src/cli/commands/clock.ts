import type {Interfaces} from '@oclif/core'
import {Flags} from '@oclif/core'
import {CLOCK_RATES} from '../../base/contracts/inside.ts'
import {type ExitCode, UsageError} from '../../base/errors.ts'
import {parseDuration} from '../../base/units.ts'
import {duration} from '../base.ts'
import {FaultCommand} from '../fault.ts'
import {nodeFlags, requiredSelector} from '../nodes.ts'

export default class Clock extends FaultCommand {
  static override summary = 'Shift the wall clock of nodes, or change the speed of their clocks.'
  static override usage = 'NODES [--by DUR] [--rate N] [--for DUR]'
  static override examples = [
    'chronik clock 2 --by 1h',
    'chronik clock --leader --by=-10m --for 30s',
    'chronik clock 3 --rate 2',
  ]
  static override flags = {
    ...nodeFlags,
    by: Flags.string({
      helpValue: 'DUR',
      summary: 'offset of the wall clock: 1h moves it forward, --by=-1h moves it back',
    }),
    rate: Flags.string({
      helpValue: 'N',
      summary: `speed of all clocks and timers of the node, from ${CLOCK_RATES.min} to ${CLOCK_RATES.max}`,
    }),
    for: duration({summary: 'heal the fault after this duration'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Clock.flags>): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, 'clock')
    if (flags.by === undefined && flags.rate === undefined)
      throw new UsageError(
        'Specify an offset or a speed: --by 1h, --by=-1h or --rate 2',
        'chronik clock --leader --by 1h',
      )
    const {by = '0s'} = flags
    const ms = Math.round(parseDuration(by.replace(/^[-+]/, '')))
    const byMs = by.startsWith('-') ? -ms : ms
    const rate = flags.rate === undefined ? undefined : Number(flags.rate)
    if (rate !== undefined && !(rate >= CLOCK_RATES.min && rate <= CLOCK_RATES.max))
      throw new UsageError(
        `--rate must be a number from ${CLOCK_RATES.min} to ${CLOCK_RATES.max}.`,
        'chronik clock --leader --rate 2',
      )
    return this.perform({do: 'clock', who, byMs, rate, forMs: flags.for})
  }
}
