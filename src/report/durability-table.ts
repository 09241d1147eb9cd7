import {formatCount} from '../base/units.ts'
import {outcomeOf} from '../checks/verdict.ts'
import type {Impact, StepReport} from '../lab/results.ts'
import {seconds, WORD} from './text.ts'

export const INCIDENT_COLUMNS = ['incident', 'result', 'records lost', 'unavailable', 'prevented by']

/** One row for each step that measured its impact. */
export function incidentRows(steps: readonly StepReport[]): string[][] {
  return steps.flatMap(step => {
    const {impact, title} = step
    if (!impact) return []
    const unavailable = impact.unavailableMs === undefined ? 'to the end' : seconds(impact.unavailableMs)
    return [[title, WORD[outcomeOf(step)], lossWords(impact), unavailable, adviceWords(step)]]
  })
}

/** How to apply the advice in the table, a sentence each. */
export function adviceInstructions(steps: readonly StepReport[]): string[] {
  const useful = steps.filter(({advice}) => advice?.result !== 'not prevented')
  return [...new Set(useful.flatMap(({advice}) => advice?.instructions ?? []))]
}

export function lossWords({acknowledged, lost, offsetLost}: Impact): string {
  return `${lost === undefined ? '?' : formatCount(lost)} of ${formatCount(acknowledged)}${offsetLost ? ', 1 offset' : ''}`
}

function adviceWords({advice, loss, result}: StepReport): string {
  if (!advice) return loss || result === 'fail' ? 'no known setting' : ''
  const changes = (advice.edits ?? advice.changes).join(', ')
  if (advice.result === 'not prevented') return `no known setting (rerun with ${changes}: ${advice.detail})`
  return `${changes} (${advice.result === 'untested' ? 'untested' : 'rerun'}: ${advice.detail})`
}
