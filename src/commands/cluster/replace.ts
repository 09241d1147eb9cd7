import {EXIT, type ExitCode} from '../../base/errors.ts'
import {FaultCommand} from '../../cli/fault.ts'
import {oneNode} from '../../cli/nodes.ts'

export default class ClusterReplace extends FaultCommand {
  static override summary =
    'Start a node again with an empty disk: it copies the log first, then it votes. Its old data is put aside. Asks first, unless --yes is given.'
  static override usage = 'NODE [--yes]'
  static override examples = ['chronik cluster replace 3']

  protected async execute(): Promise<ExitCode> {
    const node = oneNode(this.words, 'cluster replace')
    const what = `replace gives n${node} an empty disk; what is on it now is put aside.`
    if (await this.ask(`${what} Go on?`, `${what} Without a terminal it needs --yes`))
      return this.perform({do: 'replace', node})
    this.note('Nothing was changed.')
    return EXIT.ok
  }
}
