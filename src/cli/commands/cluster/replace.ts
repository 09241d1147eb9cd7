import type {Interfaces} from '@oclif/core'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {MembersCommand, oneNodeFlags} from '../../members.ts'

export default class ClusterReplace extends MembersCommand {
  static override summary =
    'Restart a node with an empty disk, and wait until it has caught up. Its old data is kept as a backup. Asks for confirmation unless --yes is given.'
  static override usage = 'NODE [--yes]'
  static override examples = ['chronik cluster replace 3']
  static override flags = oneNodeFlags

  protected async execute(flags: Interfaces.InferredFlags<typeof ClusterReplace.flags>): Promise<ExitCode> {
    const target = this.target(flags, 'cluster replace')
    const node = target.who ? 'the selected node' : `n${target.node}`
    const what = `replace gives ${node} an empty disk and keeps its current data as a backup.`
    if (await this.ask(`${what} Continue?`, `${what} Pass --yes to confirm without a terminal.`))
      return this.perform({do: 'replace', ...target})
    this.note('Nothing was changed.')
    return EXIT.ok
  }
}
