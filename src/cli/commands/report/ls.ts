import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {outcomeOf} from '../../../checks/verdict.ts'
import {resultLine, runWord, seconds, WORD} from '../../../report/text.ts'
import {listRuns, readSummary} from '../../../run/runs.ts'
import {BaseCommand} from '../../base.ts'
import {columns} from '../../terminal.ts'

export default class ReportLs extends BaseCommand {
  static override summary = 'List stored runs, newest first.'
  static override usage = ''
  static override examples = ['chronik report ls']

  protected async execute(): Promise<ExitCode> {
    const runs = listRuns()
    if (this.asJson)
      for (const {id, dir, report} of runs)
        this.json({
          run: id,
          dir,
          suite: report?.suite ?? null,
          engine: report?.cluster?.engine ?? null,
          result: report?.result ?? null,
          partial: report?.partial,
          loss: report?.loss,
          counts: report?.counts ?? null,
          seed: report?.seed ?? null,
          plant: report?.plant ?? null,
          tookMs: report?.tookMs ?? null,
        })
    else if (runs.length === 0) {
      this.note('No runs yet.')
      this.next('chronik verify recovery')
    } else {
      const rows = runs.map(({dir, id, report}) =>
        report
          ? [
              id,
              report.suite,
              report.cluster?.engine ?? '-',
              runWord(report),
              resultLine({...report, loss: undefined}),
              seconds(report.tookMs),
              report.seed,
              report.plant ?? '',
            ]
          : withoutReport(id, dir),
      )
      this.out(
        columns([
          ['RUN', 'SUITE', 'ENGINE', 'RESULT', 'CHECKS', 'TOOK', 'SEED', 'PLANT'],
          ...rows.map(row => row.map(oneLine)),
        ]),
      )
    }
    return EXIT.ok
  }
}

/** The row for a summary of several runs, or for a run that never ended. */
function withoutReport(id: string, dir: string): string[] {
  const sum = readSummary(dir)
  return [id, '-', '-', ...(sum ? [WORD[outcomeOf(sum)], `${sum.runs.length} runs`] : ['no report', '']), '', '', '']
}
