import {existsSync, mkdirSync, renameSync, rmSync, statSync} from 'node:fs'
import {basename, join} from 'node:path'
import {type ExitCode, UsageError} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {runsRoot} from '../../../cluster/supervisor/registry.ts'
import {extractBundle} from '../../../run/bundle.ts'
import {inventoryCopy} from '../../../run/folder/inventory.ts'
import {RUN_ID, readReport, stampOf} from '../../../run/runs.ts'
import {BaseCommand} from '../../base.ts'
import {judgeAgain, recheckedJson, recheckedLines} from './check.ts'

export default class ReportReplay extends BaseCommand {
  static override summary = 'Import a bundle and recheck its evidence. No fault is injected again.'
  static override aliases = ['report:import']
  static override usage = 'BUNDLE'
  static override examples = ['chronik report replay ./2026-01-31T12-40-58Z-recovery.tgz']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    if (this.words.length !== 1)
      throw new UsageError(`Expected one bundle, got ${this.words.length}.`, 'chronik report replay -h')
    const [file] = this.words
    if (!existsSync(file) || !statSync(file).isFile()) throw new UsageError(`File ${oneLine(file)} does not exist.`)
    const root = runsRoot()
    mkdirSync(root, {recursive: true, mode: 0o700})
    const incoming = join(root, `.incoming-${process.pid}`)
    rmSync(incoming, {recursive: true, force: true})
    const {id} = await extractBundle(file, incoming)
    const report = readReport(incoming)
    if (!report) {
      rmSync(incoming, {recursive: true, force: true})
      throw new UsageError(`${oneLine(file)} has no report.json that this version can read.`)
    }
    const dir = freeName(root, RUN_ID.test(id) ? id : `${stampOf(report.startedAt)}-${id}`)
    inventoryCopy(incoming)
    renameSync(incoming, dir)
    const judged = judgeAgain({id: basename(dir), dir, report})
    if (this.asJson) this.json(recheckedJson(judged))
    else {
      for (const line of recheckedLines(judged, this.colour)) this.verbatim(line)
      this.out('To rerun it on this machine:', oneLine(report.again))
    }
    return judged.exitCode
  }
}

function freeName(root: string, id: string): string {
  for (let n = 1; ; n++) {
    const dir = join(root, n === 1 ? id : `${id}-${n}`)
    if (!existsSync(dir)) return dir
  }
}
