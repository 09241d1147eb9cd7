import {EXIT, type ExitCode} from '../../base/errors.ts'
import {FaultCommand} from '../../cli/fault.ts'
import {oneNode} from '../../cli/nodes.ts'

export default class ClusterReplace extends FaultCommand {
  static override summary =
    'Restart a node with an empty disk. It becomes a voter once it has caught up; its old data is kept as a backup. Asks for confirmation unless --yes is given.'
  static override usage = 'NODE [--yes]'
  static override examples = ['chronik cluster replace 3']

  protected async execute(): Promise<ExitCode> {
    const node = oneNode(this.words, 'cluster replace')
    const what = `replace gives n${node} an empty disk and keeps its current data as a backup.`
    if (await this.ask(`${what} Continue?`, `${what} Pass --yes to confirm without a terminal.`))
      return this.perform({do: 'replace', node})
    this.note('Nothing was changed.')
    return EXIT.ok
  }
}
