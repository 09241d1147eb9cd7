import {comment, indented, labFile, literal} from '../../base/finding/lab-file.ts'
import type {LabOptions} from '../../lab/api.ts'
import {type Incident, isDamage} from '../../lab/schedule/model.ts'
import {describeStep} from './describe.ts'
import {losesPower, type TestCase} from './test-case.ts'

/** Every wait of a schedule has its own limit, so these only end a run that hangs. */
const RUN_MS = 300_000
const STEP_MS = 30_000

export function labOptions(name: string, {cluster, incidents}: TestCase): LabOptions {
  const steps = incidents.flat()
  return {
    name,
    proves: 'The cluster recovers from these faults and keeps its promise.',
    cluster: {
      ...cluster,
      settings: unlessEmpty(cluster.settings),
      brokerSettings: unlessEmpty(cluster.brokerSettings),
      disk: losesPower({incidents}) ? 'lossy' : cluster.disk,
      tracesLogs: true,
    },
    damages: steps.some(isDamage) || undefined,
    survivesOneNode: losesPower({incidents}) || steps.some(isDamage) || undefined,
    skipsIdleTime: true,
    withinMs: steps.reduce((ms, step) => ms + STEP_MS + (step.afterMs ?? 0), RUN_MS),
  }
}

function unlessEmpty<T extends object>(settings: T | undefined): T | undefined {
  return Object.keys(settings ?? {}).length > 0 ? settings : undefined
}

/** A lab file that runs the test case. `header` has the lines of its first comment. */
export function labSource(name: string, testCase: TestCase, header: readonly string[], seed?: string): string {
  const list = (items: readonly string[]): string => (items.length > 0 ? `[\n${indented(items.join('\n'))}\n],` : '[],')
  const incidentSource = (incident: Incident): string =>
    list(incident.flatMap(step => [comment(describeStep(step, incident, label => label)), `${literal(step)},`]))
  const schedule = [
    `load: ${literal(testCase.load ?? {})},`,
    '// After each incident, all faults are healed and all nodes are started.',
    `incidents: ${list(testCase.incidents.map(incidentSource))}`,
  ]
  return labFile({
    header,
    imports: ['runSchedule'],
    options: {...labOptions(name, testCase), seed},
    run: `context =>\n${indented(`runSchedule(context, {\n${indented(schedule.join('\n'))}\n})`)}`,
  })
}
