import {type ExitCode, UsageError} from '../../../base/errors.ts'
import {VerifyCommand} from '../../verify/command.ts'
import {logFlag, outputFlags, type VerifyFlags} from '../../verify/flags.ts'

const EXAMPLE = 'chronik verify from BEFORE AFTER --node-log 1=node1.log'

export default class VerifyFrom extends VerifyCommand {
  static override summary = "Check copies of an external cluster's data directories, taken before and after a restart."
  static override usage = 'BEFORE AFTER [--node-log N=PATH]... [--keep failed|always] [--out DIR]'
  static override examples = [EXAMPLE]
  static override strict = false
  static override flags = {'node-log': logFlag({hidden: false}), ...outputFlags}

  protected execute(flags: VerifyFlags & {'node-log'?: string[]}): Promise<ExitCode> {
    if (this.words.length !== 2) throw new UsageError('Expected two folders, each containing node1, node2, …', EXAMPLE)
    return this.checkDirectories(this.words[0], this.words[1], {...flags, log: flags['node-log']})
  }
}
