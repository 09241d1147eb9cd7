import type {ExitCode} from '../../base/errors.ts'
import {VerifyCommand} from '../../cli/verify/command.ts'

export default class VerifySelfTest extends VerifyCommand {
  static override summary = 'Test that the checks catch every planted bug and report no false positives.'
  static override usage = ''
  static override examples = ['chronik verify self-test']

  protected execute(): Promise<ExitCode> {
    return this.selfTest()
  }
}
