import {EXIT, type ExitCode} from '../../base/errors.ts'
import {BaseCommand} from '../../cli/base.ts'
import {columns} from '../../cli/terminal.ts'
import {CRASH_POINTS} from '../../io/crash-points.ts'

export default class FaultPoints extends BaseCommand {
  static override summary = 'List the crash points for kill --at.'
  static override usage = ''
  static override examples = ['chronik fault points', 'chronik kill 2 --at metadata-wal.sync.before']

  protected async execute(): Promise<ExitCode> {
    if (this.asJson) for (const point of CRASH_POINTS) this.json(point)
    else this.out(columns([['POINT', 'WHEN'], ...CRASH_POINTS.map(p => [p.name, p.means])]))
    return EXIT.ok
  }
}
