import {oneLine} from '../../base/one-line.ts'
import {formatCount} from '../../base/units.ts'
import type {ControlRow, PlantRow, SelfTest} from '../../broker/sim/self-test.ts'
import {columns, painted} from '../terminal.ts'

/** True for an undetected bug, a false positive, or a check that no bug made fail. */
export function selfTestFailed({plants, controls, vacuous}: SelfTest): boolean {
  return plants.some(p => !p.caught) || controls.some(c => c.accused !== undefined) || vacuous.length > 0
}

/** A row for each planted bug, with the expected checks that have found it. */
export function selfTestText(
  result: SelfTest,
  checks: ReadonlyArray<{id: string; holds: string}>,
  colour: boolean,
): string {
  const {plants, controls, vacuous} = result
  const rows = plants.map(p => [p.id, p.name, p.caught ? String(p.seeds) : 'ESCAPED', expectedChecks(p)])
  const parts = [columns([['PLANT', '', 'SEEDS', 'BY'], ...rows], new Set([2]))]
  if (controls.length > 0)
    parts.push(
      columns(
        [
          ['CONTROL', 'SEEDS', '', 'WHAT IT CHANGES'],
          ...controls.map(c => [c.name, String(c.seeds), verdict(c), c.change]),
        ],
        new Set([1]),
      ),
    )
  for (const {name, accused} of controls)
    if (accused)
      parts.push(`${name} caused a false positive at seed ${accused.seed}: ${accused.check} ${oneLine(accused.text)}`)
  for (const id of vacuous)
    parts.push(`VACUOUS  ${id}: no planted bug made it fail (${checks.find(c => c.id === id)?.holds ?? ''})`)
  parts.push(sum(result, colour))
  return parts.join('\n\n')
}

/** For a bug that has escaped, these are the checks that should have found it. */
function expectedChecks({caught, named, fired}: PlantRow): string {
  return named.filter(name => !caught || fired[name] !== undefined).join(' ')
}

function verdict({accused}: ControlRow): string {
  return accused ? `FALSE POSITIVE in ${accused.check}` : 'passed'
}

function sum(result: SelfTest, colour: boolean): string {
  const {plants, controls, vacuous, medianSeeds} = result
  const caught = plants.filter(p => p.caught).length
  const green = controls.filter(c => !c.accused).length
  const failed = selfTestFailed(result)
  const word = painted(failed ? 'FAIL' : 'PASS', failed ? 'bad' : 'good', colour)
  const seeds = [...plants, ...controls].reduce((n, row) => n + row.seeds, 0)
  return `${word}  ${caught} of ${plants.length} planted bugs caught by an expected check, median ${medianSeeds} seeds; ${green} of ${controls.length} controls passed; ${vacuous.length} vacuous checks; ${formatCount(seeds)} seeds`
}
