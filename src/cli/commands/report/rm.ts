import {ChronikError, EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {findRun, removeRuns} from '../../../run/runs.ts'
import {BaseCommand} from '../../base.ts'
import {tildePath} from '../../status-table.ts'

export default class ReportRm extends BaseCommand {
  static override summary = 'Delete stored runs. Asks for confirmation unless --yes is given.'
  static override usage = 'RUN...'
  static override examples = ['chronik report rm 2026-01-31T12 --yes']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    if (this.words.length === 0) throw new UsageError('Specify the runs to delete.', 'chronik report ls')
    // `latest` changes with every run, so deletion needs an explicit name.
    if (this.words.includes('latest'))
      throw new UsageError('report rm requires a run id, not "latest".', 'chronik report ls')
    const runs = [...new Map(this.words.map(word => findRun(word)).map(run => [run.dir, run])).values()]
    const named = runs.map(run => tildePath(run.dir)).join(', ')
    if (
      !(await this.ask(
        `This deletes ${named}. Continue?`,
        `report rm deletes ${named}. Pass --yes to confirm without a terminal.`,
      ))
    )
      throw new ChronikError('CHRONIK_NOT_CONFIRMED', EXIT.usage, 'Nothing was done.')
    removeRuns(runs.map(run => run.dir))
    for (const run of runs) {
      if (this.asJson) this.json({run: run.id, deleted: true})
      else this.out(`Deleted ${run.id}`)
    }
    return EXIT.ok
  }
}
