// Converts what a run of any release has stored of its faults and its load to today's types.

import type {ActionRecord} from '../../cluster/faults/action-record.ts'
import {migrateAction} from '../../cluster/supervisor/files/migration.ts'
import type {LabOptions, LoadSpec} from '../../lab/api.ts'
import type {TestCase} from './test-case.ts'

/** The part of `plan.json` that says what the lab did. */
export interface Replay {
  actions: ActionRecord[]
  load?: LoadSpec
  cluster?: LabOptions['cluster']
}

/** Converts `schedule.json`. */
export function migrateSchedule(stored: TestCase): TestCase {
  const incidents = stored.incidents.map(incident => incident.map(migrateAction))
  return {...stored, load: stored.load && migrateLoad(stored.load), incidents}
}

/** Converts `replay` in `plan.json`. */
export function migrateReplay(stored: Replay): Replay {
  const actions = stored.actions.map(record => ({...record, action: migrateAction(record.action)}))
  return {...stored, load: stored.load && migrateLoad(stored.load), actions}
}

/** Up to 0.6.0, a lab could ask for the background workload as `crowd`. */
function migrateLoad({crowd, ...load}: LoadSpec & {crowd?: boolean}): LoadSpec {
  return crowd === undefined ? load : {background: crowd, ...load}
}
