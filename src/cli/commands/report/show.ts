import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {storedForm} from '../../../report/stored-form.ts'
import {reportLines} from '../../../report/tty.ts'
import {BaseCommand} from '../../base.ts'
import {withInvocation} from '../../invocation.ts'
import {reportedRun, runArgument} from '../../reported-run.ts'
import {tildePath} from '../../status-table.ts'
import {painted, terminalColumns} from '../../terminal.ts'

export default class ReportShow extends BaseCommand {
  static override summary = 'Print a run\'s report. RUN is "latest", a run id or id prefix, or a folder.'
  static override usage = '[RUN]'
  static override examples = ['chronik report show', 'chronik report show 2026-01-31T12']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    const run = reportedRun(this.words, 'chronik report show -h')
    if (this.asJson) this.json(storedForm(run.report))
    else
      for (const line of reportLines(run.report, {
        paint: (text, tone) => painted(text, tone, this.colour),
        runPath: tildePath(run.dir),
        run: runArgument(run.dir),
        columns: terminalColumns(),
        spell: withInvocation,
      }))
        this.verbatim(line)
    return EXIT.ok
  }
}
