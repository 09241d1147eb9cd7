import type {AnomalyHarm} from '../../base/contracts/anomaly.ts'
import {described} from '../../checks/anomalies/index.ts'
import {fail, type Judgement, linesWith, type Parts} from '../../checks/verdict.ts'

const HARM_OF_KIND = {
  'output-missing': 'loss',
  'input-skipped': 'loss',
  'committed-early': 'loss',
  'output-duplicated': 'wrong result',
  'output-unexpected': 'wrong result',
  'output-reordered': 'wrong result',
  'key-in-several-partitions': 'wrong result',
  'final-value-differs': 'wrong result',
  'instance-exit': 'crash',
  'service-stalled': 'timeout',
} satisfies Record<string, AnomalyHarm>

/** A failure of a service. `count`: how many inputs, outputs, keys or instances have it. */
export function serviceFails(kind: keyof typeof HARM_OF_KIND, count: number | undefined, parts: Parts): Judgement {
  // Failures of one kind that need different changes are different bugs.
  const fixes = linesWith('fix', parts.lines ?? []).flat()
  const identity = fixes.length > 0 ? [kind, ...fixes] : undefined
  return fail({...parts, anomalies: [described(kind, HARM_OF_KIND[kind], parts.seen, {facts: {count}, identity})]})
}
