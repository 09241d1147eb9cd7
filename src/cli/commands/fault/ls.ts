import type {FaultView} from '../../../base/contracts/faults.ts'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {formatAge, formatCount} from '../../../base/units.ts'
import {BaseCommand} from '../../base.ts'
import {columns} from '../../terminal.ts'

export default class FaultLs extends BaseCommand {
  static override summary = 'List active faults, when they end, and the evidence that they took effect.'
  static override usage = ''
  static override examples = ['chronik fault ls', 'chronik heal']

  protected async execute(): Promise<ExitCode> {
    const client = await this.supervisor()
    try {
      const {faults = []} = await client.snapshot()
      if (this.asJson) for (const fault of faults) this.json(fault)
      else if (faults.length === 0) this.out('No active faults.')
      else {
        this.out(
          columns([['NAME', 'KIND', 'WHAT', 'BY', 'SINCE', 'ENDS', 'STATE'], ...faults.map(f => row(f, Date.now()))]),
        )
        this.next('chronik heal')
      }
    } finally {
      client.close()
    }
    return EXIT.ok
  }
}

function row(f: FaultView, nowMs: number): string[] {
  const state = f.fired ? `${f.state}, fired ${f.fired === 1 ? 'once' : `${formatCount(f.fired)} times`}` : f.state
  return [
    f.name,
    f.kind,
    oneLine(f.what),
    oneLine(f.by),
    `${formatAge(nowMs - f.sinceWallMs)} ago`,
    f.endsWallMs === undefined ? '-' : `in ${formatAge(f.endsWallMs - nowMs)}`,
    f.proof ? `${state}: ${oneLine(f.proof)}` : state,
  ]
}
