import {type ExitCode, UsageError} from '../../base/errors.ts'
import {FaultCommand} from '../../cli/fault.ts'

export default class ClusterAdd extends FaultCommand {
  static override summary = 'Add a node to a running cluster: it copies the log first, then it votes.'
  static override usage = ''
  static override examples = ['chronik cluster add']

  protected async execute(): Promise<ExitCode> {
    if (this.words.length > 0) throw new UsageError('cluster add takes no node: it gets the next number')
    return this.perform({do: 'add'})
  }
}
