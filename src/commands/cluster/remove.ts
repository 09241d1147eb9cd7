import type {ExitCode} from '../../base/errors.ts'
import {FaultCommand} from '../../cli/fault.ts'
import {oneNode} from '../../cli/nodes.ts'

export default class ClusterRemove extends FaultCommand {
  static override summary =
    'Remove a node permanently. Its replicas move to other nodes first, and its data is kept as a backup.'
  static override usage = 'NODE'
  static override examples = ['chronik cluster remove 4']

  protected async execute(): Promise<ExitCode> {
    return this.perform({do: 'remove', node: oneNode(this.words, 'cluster remove')})
  }
}
