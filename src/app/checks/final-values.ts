import {formatCount} from '../../base/units.ts'
import {type Judgement, pass, unknown, type VerdictLine} from '../../checks/verdict.ts'
import {isAcknowledged} from './account.ts'
import {cause} from './causes.ts'
import {type AppEvidence, partitionName, type Read, timeIn} from './evidence.ts'
import {serviceFails} from './failure.ts'
import {SHOWN_MAX} from './input-history.ts'
import {adviceOn} from './libraries.ts'

/** The last value of each key, by `TOPIC "KEY"`. */
export type FinalValues = ReadonlyMap<string, string>

export function differingKeys(a: FinalValues, b: FinalValues): string[] {
  return [...new Set([...a.keys(), ...b.keys()])].filter(key => a.get(key) !== b.get(key)).sort()
}

/** Why two fault-free runs on the same inputs cannot serve as a reference; undefined if they agree. */
export function whyNotRepeatable(a: FinalValues, b: FinalValues): string | undefined {
  const [key] = differingKeys(a, b)
  if (key === undefined) return undefined
  return `the results are not repeatable: in two runs without faults, ${key} ended as ${shown(a, key)} and as ${shown(b, key)}. Name volatile fields with --ignore, and keep state in {dir} or clear it with --reset`
}

export interface FinalValuesCase {
  seen: AppEvidence
  /** After the baseline, before any fault. */
  initial: FinalValues
  actual: FinalValues
  /** One or more fault-free runs on the acknowledged inputs. */
  references: readonly FinalValues[]
}

export function finalValuesMatch({seen, initial, actual, references}: FinalValuesCase): Judgement {
  const expected = 'the final value of each key as in a run without faults'
  const [reference, second = reference] = references
  const keys = differingKeys(actual, reference)
  const occasions = new Set([...actual.keys(), ...reference.keys()]).size
  const total = formatCount(occasions)
  if (keys.length === 0) {
    if (differingKeys(initial, reference).length > 0) return pass({expected, seen: `${total} keys match`, occasions})
    const because = 'they do not change with further inputs and carry no id, so they cannot show a loss'
    return unknown({reason: 'not exercised', expected, seen: `${total} constant values`, because})
  }
  const words = `${formatCount(keys.length)} of ${total} keys differ`
  const because = whyOtherInputs(seen, keys) ?? whyNotRepeatable(reference, second)
  if (because !== undefined) return unknown({reason: 'undecided', expected, seen: words, because})
  const lines: VerdictLine[] = keys
    .slice(0, SHOWN_MAX)
    .map(key => ({label: 'key', text: `${key} is ${shown(actual, key)}, and ${shown(reference, key)} without faults`}))
  const again = redelivery(seen)
  if (again)
    lines.push({
      label: 'read',
      text: `instance ${again.instance} read ${partitionName(again)} again from offset ${again.from} at ${timeIn(again.atMs)}`,
    })
  const areHigher = keys.every(key => Number(actual.get(key)) > Number(reference.get(key)))
  const isAtLeastOnce = again && seen.writes.some(w => isAcknowledged(w) && !w.transaction)
  if (isAtLeastOnce && areHigher)
    lines.push(cause('results are written outside a transaction, so redelivered inputs count twice (at least once)'))
  const advice = isAtLeastOnce && adviceOn('transactions', seen)
  if (advice) lines.push({label: 'fix', text: advice})
  return serviceFails('final-value-differs', keys.length, {expected, seen: words, lines})
}

/** Why the fault-free run may have processed other inputs than the run with faults. */
function whyOtherInputs(
  {inputs, inputTopics, outputs, writes}: AppEvidence,
  differing: readonly string[],
): string | undefined {
  const uncertain = inputs.filter(input => input.result !== 'ok' && input.result !== 'fail').length
  if (uncertain > 0) return `${formatCount(uncertain)} inputs may or may not have been delivered`
  const own = writes.find(w => inputTopics.includes(w.topic) && w.numbers.length === 0)
  const inputKeys = new Set(inputs.map(input => JSON.stringify(input.key)))
  if (own && !differing.some(name => inputKeys.has(name.slice(name.indexOf('"')))))
    return `no input has these keys, and the service writes records of its own to ${own.topic}`
  return outputs.some(o => o.deadLetter) ? 'inputs became dead letters; run without the step reject' : undefined
}

/** The first fetch that returned records which had been fetched before. */
function redelivery({reads}: AppEvidence): Read | undefined {
  const ends = new Map<string, number>()
  for (const read of reads) {
    if (read.from < (ends.get(partitionName(read)) ?? 0)) return read
    ends.set(partitionName(read), read.to)
  }
  return undefined
}

function shown(values: FinalValues, key: string): string {
  return values.get(key)?.slice(0, 200) ?? 'absent'
}
