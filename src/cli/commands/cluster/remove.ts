import type {Interfaces} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {MembersCommand, oneNodeFlags} from '../../members.ts'

export default class ClusterRemove extends MembersCommand {
  static override summary =
    'Remove a node permanently. Its replicas move to other nodes first, and its data is kept as a backup.'
  static override usage = 'NODE'
  static override examples = ['chronik cluster remove 4', 'chronik cluster remove --leader']
  static override flags = oneNodeFlags

  protected async execute(flags: Interfaces.InferredFlags<typeof ClusterRemove.flags>): Promise<ExitCode> {
    return this.perform({do: 'remove', ...this.target(flags, 'cluster remove')})
  }
}
