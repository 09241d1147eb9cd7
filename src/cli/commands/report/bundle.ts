import {existsSync, statSync} from 'node:fs'
import {resolve} from 'node:path'
import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {some} from '../../../base/lists.ts'
import {oneLine} from '../../../base/one-line.ts'
import {createBundle} from '../../../run/bundle.ts'
import {BaseCommand} from '../../base.ts'
import {reportedRun} from '../../reported-run.ts'
import {tildePath} from '../../status-table.ts'

export default class ReportBundle extends BaseCommand {
  static override summary =
    "Archive a run's reports, history and evidence for sharing. Omits your home directory path and lab output."
  static override usage = '[RUN] [--out FILE]'
  static override examples = ['chronik report bundle', 'chronik report bundle 2026-01-31T12 --out run.tgz']
  static override strict = false
  static override flags = {
    out: Flags.string({helpValue: 'FILE', summary: 'output file (default: RUN.tgz)'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof ReportBundle.flags>): Promise<ExitCode> {
    const run = reportedRun(this.words, 'chronik report bundle -h')
    const id = run.id.replace(/[^\w.-]+/g, '-')
    const out = resolve(flags.out ?? `${id}.tgz`)
    if (existsSync(out)) throw new UsageError(`${tildePath(out)} already exists; choose another file with --out.`)
    const {files, bytes} = await createBundle(run.dir, id, out)
    const compressed = statSync(out).size
    const omitted = run.report.filesWithSecrets ?? []
    if (omitted.length > 0) this.inform([oneLine(`Files with secrets are left out: ${some(omitted)}.`)])
    if (this.asJson) this.json({run: run.id, bundle: out, files, bytes, packedBytes: compressed, omitted})
    else this.out(`${tildePath(out)}   ${files} files, ${Math.ceil(compressed / 1024)} KB compressed`)
    this.next(`chronik report replay ${tildePath(out)}`)
    return EXIT.ok
  }
}
