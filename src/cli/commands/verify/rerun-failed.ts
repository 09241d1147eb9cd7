import type {ExitCode} from '../../../base/errors.ts'
import {VerifyCommand} from '../../verify/command.ts'
import {batchFlags, outputFlags, runFlags, type VerifyFlags} from '../../verify/flags.ts'
import {rerunCalls} from '../../verify/plan.ts'

export default class VerifyRerunFailed extends VerifyCommand {
  static override summary = 'Rerun the suites that did not pass last time, with their stored options.'
  static override description =
    'Any flag of verify replaces the stored value. Reports do not store secrets, so give those again with --set.'
  static override usage = '[--set K=V]... [FLAGS]'
  static override examples = ['chronik verify rerun-failed', 'chronik verify rerun-failed --runs 5']
  static override strict = false
  static override flags = Object.fromEntries(
    Object.entries({...runFlags, ...batchFlags, ...outputFlags}).map(([name, flag]) => [name, {...flag, hidden: true}]),
  )

  protected async execute(flags: VerifyFlags): Promise<ExitCode> {
    return this.runSuites(await rerunCalls(this.words, flags), flags)
  }
}
