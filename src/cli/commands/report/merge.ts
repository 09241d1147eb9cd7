import {basename, join} from 'node:path'
import {Flags, type Interfaces} from '@oclif/core'
import {type ExitCode, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {outcomeOf} from '../../../checks/verdict.ts'
import {goneLines} from '../../../report/accepted-findings.ts'
import {resultLine, WORD} from '../../../report/text.ts'
import {openWorkLines} from '../../../report/tty.ts'
import {addAccepted} from '../../../run/accepted-file.ts'
import {mergeShards} from '../../../run/batch/merge.ts'
import {totalsLine} from '../../../run/batch/summary.ts'
import {readReport} from '../../../run/runs.ts'
import {gapsOf} from '../../../search/crash/summary/coverage-words.ts'
import {BaseCommand} from '../../base.ts'
import {tildePath} from '../../status-table.ts'
import {exitFlags} from '../../strict.ts'
import {columns, painted, terminalColumns} from '../../terminal.ts'

export default class ReportMerge extends BaseCommand {
  static override summary = 'Merge the --out folders of verify --shard into one report and exit code.'
  static override usage = 'SHARD... --out DIR [--allow-partial] [--strict] [--write-accepted FILE]'
  static override examples = ['chronik report merge shard-1 shard-2 --out merged']
  static override strict = false
  static override flags = {
    out: Flags.string({helpValue: 'DIR', summary: 'folder for the summary and a copy of every run'}),
    ...exitFlags,
    'write-accepted': Flags.string({
      helpValue: 'FILE',
      summary: 'add the new findings of shards that ran with --accepted to this file',
    }),
  }

  protected async execute({
    out,
    'allow-partial': allowsPartial,
    strict,
    'write-accepted': file,
  }: Interfaces.InferredFlags<typeof ReportMerge.flags>): Promise<ExitCode> {
    if (this.words.length === 0 || !out)
      throw new UsageError("Specify each shard's folder and --out DIR.", ReportMerge.examples[0])
    let isStored = true
    const summary = mergeShards(this.words, out, {
      allowsPartial,
      isStrict: strict,
      needsAccepted: file !== undefined,
      notStored: why => {
        isStored = false
        this.err(why)
      },
    })
    if (file !== undefined && isStored) {
      this.inform([
        addAccepted(
          file,
          summary.runs.flatMap(run => readReport(join(out, run.dir)) ?? []),
        ),
      ])
    }
    if (this.asJson) this.json(summary)
    else {
      const rows = [
        ...summary.runs.map(run => [WORD[outcomeOf(run)], basename(run.dir), resultLine(run)].map(oneLine)),
        ...(summary.missing ?? []).map(run => [WORD.unknown, run, 'no valid report']),
      ]
      this.out(columns([['RESULT', 'RUN', 'CHECKS'], ...rows]))
      for (const gap of summary.coverage ? gapsOf(summary.coverage) : []) this.out(oneLine(gap))
      for (const {line, command} of goneLines(summary.acceptedFindings)) this.out(line, command)
      for (const line of openWorkLines(summary, {
        paint: (text, tone) => painted(text, tone, this.colour),
        columns: terminalColumns(),
      }))
        this.verbatim(line)
      if (isStored) this.out(`report ${tildePath(join(out, 'report.html'))}`)
      this.out(totalsLine(summary, 0, terminalColumns()))
    }
    return summary.exitCode
  }
}
