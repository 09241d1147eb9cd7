import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {messageOf, UsageError} from '../../base/errors.ts'
import {oneLine} from '../../base/one-line.ts'
import {scheduleError} from '../../lab/schedule/validate.ts'
import {SCHEDULE_FILE} from '../folder/layout.ts'
import {migrateReplay, migrateSchedule, type Replay} from './migration.ts'
import {recordedIncidents} from './recorded.ts'
import type {TestCase} from './test-case.ts'

interface Plan {
  replay?: Replay
}

/** The schedule of a run of `explore`, or the recorded actions of another lab. Undefined if the run has neither. */
export function storedTestCase(dir: string): TestCase | undefined {
  try {
    const schedule = read<TestCase>(dir, SCHEDULE_FILE)
    const testCase = schedule ? migrateSchedule(schedule) : fromPlan(read<Plan>(dir, 'plan.json') ?? {})
    const error = testCase && scheduleError(testCase)
    if (error !== undefined) throw new Error(error)
    return testCase && {...testCase, cluster: {...testCase.cluster}}
  } catch (error) {
    throw new UsageError(`Cannot read the actions of the run in ${dir}: ${oneLine(messageOf(error))}`)
  }
}

/** The cluster and the load of a run. The load is absent if the suite host has died. */
export function storedSetUp(dir: string): Omit<TestCase, 'incidents'> {
  const {cluster = {}, load} = fromPlan(read<Plan>(dir, 'plan.json') ?? {}) ?? {}
  return {cluster, load}
}

function fromPlan({replay}: Plan): TestCase | undefined {
  if (!replay) return undefined
  const {actions, cluster, load} = migrateReplay(replay)
  return {
    cluster: {settings: cluster?.settings, disk: cluster?.disk, testsDiskFaults: cluster?.testsDiskFaults},
    load,
    incidents: recordedIncidents(actions, Number.POSITIVE_INFINITY),
  }
}

function read<T>(dir: string, file: string): T | undefined {
  const path = join(dir, file)
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as T) : undefined
}
