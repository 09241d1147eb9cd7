import {once} from 'node:events'
import {lstatSync} from 'node:fs'
import {basename, join} from 'node:path'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {executable} from '../../../base/io/node/on-path.ts'
import {writePage} from '../../../report/json.ts'
import {addToInventory} from '../../../run/folder/inventory.ts'
import {BaseCommand} from '../../base.ts'
import {reportedRun} from '../../reported-run.ts'
import {tildePath} from '../../status-table.ts'

export default class ReportOpen extends BaseCommand {
  static override summary = "Open a run's report in the browser, or print its path if there is no desktop."
  static override usage = '[RUN]'
  static override examples = ['chronik report open']
  static override strict = false

  protected async execute(): Promise<ExitCode> {
    const run = reportedRun(this.words, 'chronik report open -h')
    const page = join(run.dir, 'report.html')
    if (!lstatSync(page, {throwIfNoEntry: false})) {
      writePage(run.dir, run.report)
      addToInventory(run.dir, basename(page))
    }
    const opener = this.asJson || !process.stdout.isTTY ? undefined : openerOf(process.platform, process.env)
    const opened = opener !== undefined && (await started(opener, page))
    if (this.asJson) this.json({run: run.id, page, opened})
    else this.verbatim(tildePath(page))
    return EXIT.ok
  }
}

/** The program that opens a file on this machine's desktop, if it has one. */
function openerOf(platform: string, env: NodeJS.ProcessEnv): string | undefined {
  if (platform === 'darwin') return 'open'
  return env.DISPLAY || env.WAYLAND_DISPLAY ? 'xdg-open' : undefined
}

async function started(opener: string, page: string): Promise<boolean> {
  const {execa} = await import('execa')
  const child = execa(executable(opener), [page], {detached: true, stdio: 'ignore', cleanup: false, reject: false})
  try {
    await once(child, 'spawn')
    child.unref()
    return true
  } catch {
    return false
  }
}
