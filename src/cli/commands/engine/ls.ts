import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {builtInAvailability, ENGINES} from '../../../engines/index.ts'
import {BaseCommand} from '../../base.ts'
import {columns} from '../../terminal.ts'

export default class EngineLs extends BaseCommand {
  static override summary = 'List the engines, and how to install those that are missing.'
  static override usage = ''
  static override examples = ['chronik engine ls']

  protected async execute(): Promise<ExitCode> {
    const found = (await builtInAvailability()).map((availability, at) => {
      const {acknowledged, cannot} = ENGINES[at].contract
      return {...availability, acknowledged, cannot}
    })
    if (this.asJson) {
      for (const one of found) this.json(one)
      return EXIT.ok
    }
    const rows = found.flatMap(e => [
      [e.name, e.available ? 'here' : 'missing', e.available ? e.found : e.missing],
      ...(e.next ? [`Try: ${this.hint(e.next)}`] : []),
    ])
    this.verbatim(columns([['ENGINE', 'STATE', 'SEEN'], ...rows]))
    return EXIT.ok
  }
}
