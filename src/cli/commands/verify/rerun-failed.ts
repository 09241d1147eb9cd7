import type {ExitCode} from '../../../base/errors.ts'
import {VerifyCommand} from '../../verify/command.ts'
import {batchFlags, outputFlags, runFlags, type VerifyFlags} from '../../verify/flags.ts'
import {lastFailures} from '../../verify/last-failures.ts'
import {rerunCalls} from '../../verify/plan.ts'

export default class VerifyRerunFailed extends VerifyCommand {
  static override summary = 'Repeat the runs of the last verify or crash command that did not pass.'
  static override description =
    'The runs keep their options. Any flag of verify replaces the stored value. Reports do not store secrets, so give those again with --set.'
  static override usage = '[--set K=V]... [FLAGS]'
  static override examples = [
    'chronik verify rerun-failed',
    'chronik verify rerun-failed --runs 5',
    'chronik verify rerun-failed --keep-cluster debug',
  ]
  static override strict = false
  static override flags = Object.fromEntries(
    Object.entries({...runFlags, ...batchFlags, ...outputFlags}).map(([name, flag]) => [name, {...flag, hidden: true}]),
  )

  protected async execute(flags: VerifyFlags): Promise<ExitCode> {
    this.toRepeat = lastFailures()
    return this.runSuites(await rerunCalls(this.toRepeat, this.words, flags), flags)
  }
}
