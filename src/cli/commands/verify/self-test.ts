import {Flags} from '@oclif/core'
import type {ExitCode} from '../../../base/errors.ts'
import {SELF_TEST_HALVES, type SelfTestHalf} from '../../../run/self-test.ts'
import {VerifyCommand} from '../../verify/command.ts'

export default class VerifySelfTest extends VerifyCommand {
  static override summary = 'Test that the checks catch every planted bug and report no false positives.'
  static override usage = '[--only plants|controls]'
  static override examples = ['chronik verify self-test', 'chronik verify self-test --only plants']
  static override flags = {
    only: Flags.string({
      helpValue: 'HALF',
      options: [...SELF_TEST_HALVES],
      summary: 'run only the planted bugs, or only the controls',
    }),
  }

  protected execute({only}: {only?: SelfTestHalf}): Promise<ExitCode> {
    return this.selfTest(only)
  }
}
