import type {Interfaces} from '@oclif/core'
import type {ExitCode} from '../../base/errors.ts'
import {duration} from '../base.ts'
import {FaultCommand} from '../fault.ts'
import {nodeFlags, requiredSelector} from '../nodes.ts'

export default class Stop extends FaultCommand {
  static override summary = 'Stop nodes (SIGTERM). Nodes that do not exit in time are killed and reported.'
  static override usage = 'NODES [--for DUR]'
  static override examples = ['chronik stop 2', 'chronik stop --leader --for 5s']
  static override flags = {...nodeFlags, for: duration({summary: 'restart the nodes after this duration'})}

  protected async execute(flags: Interfaces.InferredFlags<typeof Stop.flags>): Promise<ExitCode> {
    const who = requiredSelector(this.words, flags, 'stop')
    return this.perform({do: 'stop', who, forMs: flags.for}, flags.for)
  }
}
