import {Flags, type Interfaces} from '@oclif/core'
import type {ExitCode} from '../../base/errors.ts'
import {FaultCommand} from '../fault.ts'
import {nodeFlags, requiredSelector} from '../nodes.ts'

export default class Restart extends FaultCommand {
  static override summary = 'Stop nodes, then start them.'
  static override usage = 'NODES [--rolling]'
  static override examples = ['chronik restart 1', 'chronik restart --all --rolling']
  static override flags = {
    ...nodeFlags,
    rolling: Flags.boolean({summary: 'restart one node at a time, waiting for each to catch up'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Restart.flags>): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, 'restart')
    return this.perform({do: 'restart', who, rolling: flags.rolling})
  }
}
