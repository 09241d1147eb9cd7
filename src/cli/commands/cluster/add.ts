import {Flags, type Interfaces} from '@oclif/core'
import {type ExitCode, UsageError} from '../../../base/errors.ts'
import {MembersCommand} from '../../members.ts'

export default class ClusterAdd extends MembersCommand {
  static override summary = 'Add a node to a running cluster, and wait until it has the metadata.'
  static override usage = '[--rebalance]'
  static override examples = ['chronik cluster add', 'chronik cluster add --rebalance']
  static override flags = {
    rebalance: Flags.boolean({summary: 'move its share of the replicas to it (unless the broker does that itself)'}),
  }

  protected async execute({rebalance}: Interfaces.InferredFlags<typeof ClusterAdd.flags>): Promise<ExitCode> {
    if (this.words.length > 0) throw new UsageError('cluster add takes no arguments: the new node gets the next id')
    return this.perform({do: 'add', rebalance: rebalance || undefined})
  }
}
