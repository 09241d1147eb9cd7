import {type ExitCode, UsageError} from '../../base/errors.ts'
import {FaultCommand} from '../../cli/fault.ts'

export default class ClusterAdd extends FaultCommand {
  static override summary =
    'Add a node to a running cluster. It joins as a learner and becomes a voter once it has caught up.'
  static override usage = ''
  static override examples = ['chronik cluster add']

  protected async execute(): Promise<ExitCode> {
    if (this.words.length > 0) throw new UsageError('cluster add takes no arguments: the new node gets the next id')
    return this.perform({do: 'add'})
  }
}
