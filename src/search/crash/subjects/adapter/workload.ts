// A workload that is derived from the calls of a run, so that requests can be left out of it or made smaller.
import type {Intent} from './model.ts'
import type {Call} from './protocol.ts'

export interface Workload {
  steps: readonly WorkloadStep[]
  /** The keys are named a, b, c and so on, in the order of their first use. */
  hasShortKeys: boolean
  /** Everything is read after the last step. */
  endsWithRead?: boolean
}

export interface WorkloadStep {
  /** The number of its request in the run that the workload was first derived from. */
  number: number
  action: 'sync' | 'maintain' | 'reopen' | Write
  /** Steps with the same group are concurrent. */
  group?: number
}

/** It names no index of a log, because that changes when earlier requests are left out. */
export interface Write {
  intent: Intent
  /** The size of each value. */
  bytes: number
  reach?: number
  keys?: readonly string[]
}

/** A value of this size consists of its id and one character. */
export const SHORTEST_VALUE_BYTES = 1

/** `numberOf`: the number of a call's step, if the calls are themselves those of a workload. */
export function stepsOf(calls: readonly Call[], numberOf: (call: Call) => number): WorkloadStep[] {
  const log = {first: 1, last: 0}
  return calls.flatMap((call, nth) => {
    const [name, index] = call.request
    const isReopening = name === 'close' && calls.at(nth + 1)?.request[0] === 'open'
    const action = isReopening ? 'reopen' : name === 'sync' || name === 'maintain' ? name : writeOf(call, log)
    if (name === 'append' || name === 'truncate') log.last = Number(index) + call.request.length - 3
    if (name === 'compact') log.first = Number(index)
    if (name === 'snapshot') Object.assign(log, {first: Number(index) + 1, last: Number(index)})
    return action ? {number: numberOf(call), action, group: call.group?.number} : []
  })
}

/** `log`: its indexes before the request. */
function writeOf({request}: Call, log: {first: number; last: number}): Write | undefined {
  const [name, ...words] = request
  const index = Number(words[0])
  const bytes = words.at(-1)?.length ?? 0
  switch (name) {
    case 'put':
      return {intent: 'add', bytes, keys: [words[0]]}
    case 'batch':
      return {intent: 'batch', bytes, keys: words.filter((_, at) => at % 2 === 0), reach: words.length / 2}
    case 'delete':
      return {intent: 'remove', bytes: SHORTEST_VALUE_BYTES, keys: words}
    case 'append':
      return {intent: words.length > 2 ? 'batch' : 'add', bytes, reach: words.length - 1}
    case 'truncate':
      return {intent: index > log.first ? 'replace' : 'replace all', bytes, reach: Math.max(1, log.last - index + 1)}
    case 'push':
      return {intent: 'add', bytes}
    case 'compact':
      return {intent: index > log.last ? 'remove all' : 'remove', bytes: SHORTEST_VALUE_BYTES, reach: index - log.first}
    case 'snapshot':
      return {intent: 'snapshot', bytes: SHORTEST_VALUE_BYTES}
    case 'pop':
      return {intent: 'remove', bytes: SHORTEST_VALUE_BYTES, reach: 1}
    case 'vote':
      return {intent: words[1] === '0' ? 'new term' : 'other', bytes: SHORTEST_VALUE_BYTES}
    default:
      return undefined
  }
}

/** Returns the steps as they are sent: with their final keys, and without deletions of keys that have no value. */
export function sentSteps({steps, hasShortKeys}: Workload): WorkloadStep[] {
  const names = new Map<string, string>()
  const present = new Set<string>()
  const nameOf = (key: string): string => {
    if (!names.has(key)) names.set(key, hasShortKeys ? shortKey(names.size) : key)
    return names.get(key) as string
  }
  return steps.flatMap(step => {
    const {action} = step
    if (typeof action === 'string' || !action.keys) return step
    if (action.intent === 'remove' && !present.delete(action.keys[0])) return []
    if (action.intent !== 'remove') for (const key of action.keys) present.add(key)
    return {...step, action: {...action, keys: action.keys.map(nameOf)}}
  })
}

/** `a` to `z`, then `aa`, `ab` and so on. */
export function shortKey(nth: number): string {
  const letter = String.fromCharCode('a'.charCodeAt(0) + (nth % 26))
  return nth < 26 ? letter : shortKey(Math.floor(nth / 26) - 1) + letter
}
