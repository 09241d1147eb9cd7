import {Flags} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {SELF_TEST_HALVES, type SelfTestHalf, selfTest, selfTestFailed} from '../../../run/self-test.ts'
import {clearLine, showRunEvent} from '../../progress.ts'
import {interruptedText, selfTestText} from '../../render/self-test.ts'
import {RunCommand} from '../../verify/run-command.ts'

export default class VerifySelfTest extends RunCommand {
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

  protected async execute({only}: {only?: SelfTestHalf}): Promise<ExitCode> {
    if (this.placeTyped) throw new UsageError('The self-test starts its own clusters: omit -c and --dir.')
    const result = await selfTest(
      {
        who: this.requester,
        only,
        onRun: run => this.track(run),
        onEvent: (name, line) => showRunEvent(this.screen, line, `${name}  `),
        stopped: () => this.isInterrupted,
      },
      text => {
        clearLine(this.screen)
        if (!this.quiet && !this.asJson) this.err(text)
      },
    )
    clearLine(this.screen)
    if (this.asJson) this.json({...result, failed: selfTestFailed(result)})
    else this.out(this.isInterrupted ? interruptedText(result) : selfTestText(result, this.colour))
    if (this.isInterrupted) return EXIT.interrupted
    return selfTestFailed(result) ? EXIT.failed : EXIT.ok
  }
}
