import type {ExitCode} from '../../base/errors.ts'
import {FaultCommand} from '../../cli/fault.ts'
import {oneNode} from '../../cli/nodes.ts'

export default class ClusterRemove extends FaultCommand {
  static override summary = 'Remove a node for good. Other nodes take over its replicas first; its data is put aside.'
  static override usage = 'NODE'
  static override examples = ['chronik cluster remove 4']

  protected async execute(): Promise<ExitCode> {
    return this.perform({do: 'remove', node: oneNode(this.words, 'cluster remove')})
  }
}
