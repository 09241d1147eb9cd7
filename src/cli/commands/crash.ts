import {type ExitCode, UsageError} from '../../base/errors.ts'
import {CRASH_POINTS} from '../../run/suites.ts'
import {BaseCommand} from '../base.ts'
import {requireQuotedCommands, requireValidCommand} from '../verify/command-flags.ts'
import {continuationFor} from '../verify/continue-flags.ts'
import {type VerifyFlags, verifyFlags} from '../verify/flags.ts'
import {planCommandSearch} from '../verify/plan.ts'
import {RunCommand} from '../verify/run-command.ts'

const {cluster, dir, yes, ...baseFlags} = BaseCommand.baseFlags

/** A flag of `verify`, with a summary that fits one line. */
function shared<Name extends keyof typeof verifyFlags>(name: Name, summary: string): (typeof verifyFlags)[Name] {
  return {...verifyFlags[name], summary, helpGroup: undefined}
}

export default class Crash extends RunCommand {
  static override summary = 'Crash a library or a command at each file operation, and check its data.'
  static override usage = '--adapter CMD | --run CMD --check CMD [FLAGS]'
  static override examples = [
    'chronik adapter new --language go',
    'chronik crash --adapter ./adapter',
    "chronik crash --run './save.sh && echo saved' --check ./check.sh",
  ]
  static override strict = false
  static override baseFlags = baseFlags as typeof BaseCommand.baseFlags
  static override flags = {
    adapter: shared('adapter', 'a program that calls your store, log or queue'),
    run: shared('run', 'or: a command that changes files'),
    check: shared('check', 'exits 0 if they are right; reads what --run printed'),
    setup: shared('setup', 'a command that prepares the directory'),
    for: shared('for', 'time limit; an unfinished search exits 3'),
    'allow-partial': shared('allow-partial', 'with --for: an unfinished search exits 0'),
    strict: shared('strict', 'fail on a warning'),
    'fail-fast': shared('fail-fast', 'stop at the first finding'),
    'file-system': {...shared('file-system', 'ext4, xfs or posix (default: ext4 and xfs)'), helpValue: 'NAME'},
    'command-timeout': shared('command-timeout', 'time limit of each command (default: 30s)'),
    'allow-data-loss': shared('allow-data-loss', 'the check may accept empty files, as for a cache'),
    'same-file-system': shared('same-file-system', 'files are moved in from the same file system'),
    'no-shortcuts': shared('no-shortcuts', 'turn off every speed-up'),
    accepted: shared('accepted', 'the findings in this file do not fail the run'),
    'write-accepted': shared('write-accepted', 'add the new findings to that file'),
    jobs: shared('jobs', 'number of parallel checks'),
    out: shared('out', 'folder for the reports'),
    continue: {...verifyFlags.continue, hidden: true},
    'or-start': {...verifyFlags['or-start'], hidden: true},
    seed: {...verifyFlags.seed, hidden: true},
  }

  protected async execute(flags: VerifyFlags): Promise<ExitCode> {
    requireQuotedCommands(flags, this.words)
    if (this.words.length > 0 || (flags.adapter ?? flags.run ?? flags.check) === undefined)
      throw new UsageError(
        `Specify --adapter, or --run and --check. For a server or a cluster, use chronik verify ${CRASH_POINTS} -e ENGINE.`,
        'chronik crash --help',
      )
    requireValidCommand(flags, CRASH_POINTS, this.placeTyped)
    const planned = await planCommandSearch(flags)
    const continuation = continuationFor(flags, {isOneSearch: true})
    const {report} = await this.runOne(
      this.resolved({...planned, continuation, jobs: flags.jobs, out: flags.out}, flags),
    )
    return report.exitCode
  }
}
