import {oneLine} from '../../base/one-line.ts'
import {WORD} from '../../report/text.ts'
import {type SelfTest, selfTestFailed} from '../../run/self-test.ts'
import type {Place} from '../../run/self-test-plan.ts'
import {columns, painted} from '../terminal.ts'

/** The partial result of an interrupted self-test. Runs that were cut short are not counted. */
export function interruptedText({plants, controls}: SelfTest): string {
  const caught = plants.filter(p => p.caught).length
  const green = controls.filter(c => c.result === 'pass').length
  const accused = controls.filter(c => c.accused).length
  return `INTERRUPTED  so far: ${caught} planted bugs caught, ${green} controls passed, ${accused} false positives`
}

/** The suite or scenario with its flags, and the step if there is one. */
function where({lab, step, powerLoss}: Place): string {
  return `${lab}${powerLoss ? ' --power-loss' : ''}${step === undefined ? '' : `: ${step}`}`
}

/** The results of planted bugs and controls, the checks that never failed, and the totals. */
export function selfTestText(result: SelfTest, colour: boolean): string {
  const {plants, controls, vacuous, notSought} = result
  const parts = [
    columns([
      ['PLANT', '', 'WHERE', 'RUNS', '', 'BY'],
      ...plants.map(p => [
        p.plant,
        p.name,
        where(p),
        String(p.runs),
        p.caught ? 'caught' : 'ESCAPED',
        (p.caught ? p.by : p.checks).join(' '),
      ]),
    ]),
    columns([
      ['CONTROL', 'WHERE', '', 'WHAT IT CHANGES'],
      ...controls.map(c => [
        c.name,
        where(c),
        c.accused ? `FALSE POSITIVE in ${c.accused.check}` : WORD[c.result],
        c.change,
      ]),
    ]),
  ]
  for (const {name, accused, lab} of controls) {
    if (accused) parts.push(`${name} caused a false positive in ${lab}: ${accused.check} ${oneLine(accused.seen)}`)
    if (accused?.dir) parts.push(`Its run is in ${oneLine(accused.dir)}`)
  }
  for (const check of vacuous) parts.push(`VACUOUS  ${check}: no planted bug made it fail`)
  if (notSought.length > 0)
    parts.push(`Not tested on real processes: ${notSought.join(', ')} (covered by sim --self-test)`)
  const failed = selfTestFailed(result)
  const caught = plants.filter(p => p.caught).length
  const green = controls.filter(c => c.result === 'pass').length
  parts.push(
    `${painted(failed ? 'FAIL' : 'PASS', failed ? 'bad' : 'good', colour)}  ${caught} of ${plants.length} planted bugs caught by an expected check; ${green} of ${controls.length} controls passed; ${vacuous.length} vacuous checks`,
  )
  return parts.join('\n\n')
}
