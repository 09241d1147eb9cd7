import {decide, type Rule} from '../wal/rules.ts'
import type {Plant} from './plant.ts'

/** Seen in unistore#567. */
export const w03: Plant = {
  id: 'W03',
  name: 'damage-ends-a-segment',
  change: 'a corrupt record is treated as the end of its segment, and recovery continues with the next segment',
  caughtBy: 'damage-refused',
  caughtInSim: ['damage-refused', 'log-without-holes'],
  scenarios: ['damaged-logs'],
  parts: {wal: {decide: facts => opened(decide(facts))}},
}

function opened(rule: Rule): Rule {
  if (rule.name === 'mark-after') return {...rule, does: {do: 'open', cut: ['last'], write: []}}
  const tolerated = /^(earlier-|previous-|unsound-after|seal-|unsealed-|broken-fold)/.test(rule.name)
  return tolerated ? {...rule, does: {do: 'open', cut: [], write: []}} : rule
}
