import type {ExitCode} from '../base/errors.ts'
import {FaultCommand} from '../cli/fault.ts'
import {oneNode} from '../cli/nodes.ts'

export default class Repair extends FaultCommand {
  static override summary =
    'Replace damaged logs of a node by copies from the other nodes. The damaged files are kept aside.'
  static override usage = 'NODE'
  static override examples = ['chronik repair 2']

  protected async execute(): Promise<ExitCode> {
    return this.perform({do: 'repair', who: {nodes: [oneNode(this.words, 'repair')]}})
  }
}
