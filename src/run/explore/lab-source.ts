import {oneLine} from '../../base/one-line.ts'
import type {LabOptions} from '../../lab/api.ts'
import {type Incident, isDamage} from '../../lab/schedule/model.ts'
import {describeStep} from './describe.ts'
import {losesPower, type TestCase} from './test-case.ts'

/** Every wait of a schedule has its own limit, so these only end a run that hangs. */
const RUN_MS = 300_000
const STEP_MS = 30_000

export function labOptions(name: string, {cluster, incidents}: TestCase): LabOptions {
  const steps = incidents.flat()
  const settings = Object.keys(cluster.settings ?? {}).length > 0 ? cluster.settings : undefined
  return {
    name,
    proves: 'The cluster recovers from these faults and keeps its promise.',
    cluster: {
      ...cluster,
      settings,
      disk: losesPower({incidents}) ? 'lossy' : cluster.disk,
    },
    damages: steps.some(isDamage) || undefined,
    survivesOneNode: losesPower({incidents}) || steps.some(isDamage) || undefined,
    withinMs: steps.reduce((ms, step) => ms + STEP_MS + (step.afterMs ?? 0), RUN_MS),
  }
}

/** A lab file that runs the test case. `header` has the lines of its first comment. */
export function labSource(name: string, testCase: TestCase, header: readonly string[]): string {
  const incidentLines = (incident: Incident): string[] => [
    '[',
    ...incident.flatMap(step => [`  ${comment(describeStep(step, incident, label => label))}`, `  ${literal(step)},`]),
    '],',
  ]
  return [
    ...header.map(comment),
    "import {lab, runSchedule} from 'chronik/lab'",
    '',
    'export default lab(',
    '  {',
    ...properties(labOptions(name, testCase)).map(property => `    ${property},`),
    '  },',
    '  context =>',
    '    runSchedule(context, {',
    `      load: ${literal(testCase.load ?? {})},`,
    '      // After each incident, all faults are healed and all nodes are started.',
    '      incidents: [',
    ...testCase.incidents.flatMap(incidentLines).map(line => `        ${line}`),
    '      ],',
    '    }),',
    ')',
    '',
  ].join('\n')
}

/** JavaScript also ends a comment at U+2028 and U+2029. */
function comment(text: string): string {
  return `// ${oneLine(text).replace(/[\u2028\u2029]/g, ' ')}`
}

function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`
  if (typeof value === 'object' && value !== null) return `{${properties(value).join(', ')}}`
  return typeof value === 'string' && /^[\w .,/=<>-]*$/.test(value) ? `'${value}'` : JSON.stringify(value)
}

function properties(object: object): string[] {
  return Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${/^[a-z]\w*$/i.test(key) ? key : literal(key)}: ${literal(value)}`)
}
