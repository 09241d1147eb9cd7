import {Flags, type Interfaces} from '@oclif/core'
import {ACCEPTED_FILE} from '../../../base/contracts/accepted-findings.ts'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {isOfCheck} from '../../../checks/accepted-findings.ts'
import {shellArgument} from '../../../lab/request.ts'
import {acceptFinding} from '../../../run/accepted-file.ts'
import {BaseCommand} from '../../base.ts'
import {storedFinding} from '../../stored-finding.ts'

const HELP = 'chronik finding accept --help'

export default class FindingAccept extends BaseCommand {
  static override summary = 'Accept a finding of a stored run, so that it no longer fails runs with --accepted.'
  static override usage = '[RUN] NUMBER --reason TEXT'
  static override examples = ["chronik finding accept 2.1 --reason 'The next release syncs the directory.'"]
  static override strict = false
  static override flags = {
    reason: Flags.string({helpValue: 'TEXT', summary: 'why the project lives with this bug'}),
    accepted: Flags.string({helpValue: 'FILE', summary: `the list (default: ${ACCEPTED_FILE})`}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof FindingAccept.flags>): Promise<ExitCode> {
    const {report, verdict} = storedFinding(this.words, HELP)
    const {number, result, signature, accepted} = verdict
    const reason = flags.reason?.trim() ?? ''
    // The command that a finding prints has this word in place of a reason.
    if (reason === '' || reason === 'WHY') throw new UsageError('Say with --reason why you accept this bug.', HELP)
    if (flags.accepted === '') throw new UsageError('The name of the file of accepted findings is empty.')
    if (result !== 'fail' && !accepted) throw new UsageError(`${number} is only a warning, which cannot be accepted.`)
    if (!signature)
      throw new UsageError(
        `${number} cannot be accepted, because nothing tells it from other failures. It needs a diagnosis.`,
      )

    const {acceptedFindings, cluster, request, program} = report
    const file = flags.accepted ?? ACCEPTED_FILE
    const engine = cluster?.command ? undefined : cluster?.engine
    const scope = acceptedFindings?.scope ?? {engine, fileSystem: request?.fileSystem}
    const changed = acceptFinding(file, verdict, scope, {reason, program})
    if (this.asJson) this.json({run: report.run, number, file, entries: changed})
    else if (changed === 0) this.out(oneLine(`${file} accepts ${number} already.`))
    else
      this.out(oneLine(`Accepted ${number} in ${file}. Commit that file, and pass --accepted ${shellArgument(file)}`))
    if (isOfCheck(signature) && signature.seed !== undefined)
      this.inform([
        oneLine(
          `Many bugs can cause this failure, so the entry applies only to runs with its seed, ${signature.seed}, such as its regression test. Remove "seed" from the entry to accept it in every run.`,
        ),
      ])
    return EXIT.ok
  }
}
