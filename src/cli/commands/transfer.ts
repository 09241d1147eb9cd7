import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../base/errors.ts'
import {FaultCommand} from '../fault.ts'
import {nodeFlags, nodeOf, requiredSelector} from '../nodes.ts'

export default class Transfer extends FaultCommand {
  static override summary = 'Ask a leader to transfer its leadership.'
  static override usage = 'NODES [--to NODE]'
  static override examples = ['chronik transfer --leader', 'chronik transfer --leader -t orders --to 2']
  static override flags = {
    ...nodeFlags,
    to: Flags.string({helpValue: 'NODE', summary: 'the successor (default: another running voter)'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Transfer.flags>): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, 'transfer')
    return this.perform({do: 'transfer', who, to: flags.to === undefined ? undefined : nodeOf(flags.to, 'transfer')})
  }
}
