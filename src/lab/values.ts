import {inspect, isDeepStrictEqual} from 'node:util'

/** The result of comparing two values of a lab. `because`: why it is unknown. */
export interface Comparison {
  result: 'pass' | 'fail' | 'unknown'
  expected: string
  seen: string
  because: string
}

/**
 * Compares an actual value with the expected one. Values without content, such as two promises, are unknown, because
 * they would always be equal.
 */
export function compared(got: unknown, expected: unknown): Comparison {
  const words = difference(got, expected)
  const because = notAValue(got) ?? notAValue(expected)
  if (because !== undefined) return {...words, result: 'unknown', because}
  if (!isDeepStrictEqual(got, expected)) return {...words, result: 'fail', because: ''}
  if (holdsNothing(got))
    return {...words, result: 'unknown', because: 'both values are undefined, so nothing was compared'}
  return {...words, result: 'pass', because: ''}
}

/** Why a lab's value cannot be compared; undefined if it can. */
export function notAValue(value: unknown): string | undefined {
  if (holds(value, isPromise)) return 'was given a promise: await it'
  if (typeof value === 'function') return 'was given a function: call it'
  return undefined
}

export function isPromise(value: unknown): boolean {
  return typeof (value as {then?: unknown} | null | undefined)?.then === 'function'
}

const DEPTH_MAX = 6

/** Does the value, or any value nested in it, match? */
function holds(value: unknown, fits: (value: unknown) => boolean, depth = 0): boolean {
  if (fits(value)) return true
  if (typeof value !== 'object' || value === null || depth === DEPTH_MAX) return false
  const inside = value instanceof Map || value instanceof Set ? [...value.values()] : Object.values(value)
  return inside.some(v => holds(v, fits, depth + 1))
}

/** Undefined, or an array or object that contains only undefined. */
function holdsNothing(value: unknown): boolean {
  return (
    holds(value, v => v === undefined) && !holds(value, v => v !== undefined && (typeof v !== 'object' || v === null))
  )
}

const TEXT_MAX = 200
/** The length of the common prefix that is shown before the first difference. */
const SAME_SHOWN = 40

/** Both values as text. Long ones are cut to the part where they differ. */
function difference(got: unknown, expected: unknown): {seen: string; expected: string} {
  let [a, b] = [shown(got), shown(expected)]
  // 3 and "3" print the same.
  if (a === b && typeof got !== typeof expected) [a, b] = [inspect(got), inspect(expected)]
  let same = 0
  while (same < a.length && a[same] === b[same]) same++
  const from = same > TEXT_MAX - SAME_SHOWN && a !== b ? same - SAME_SHOWN : 0
  return {seen: part(a, from), expected: part(b, from)}
}

function part(text: string, from: number): string {
  const rest = text.slice(from)
  return `${from > 0 ? '…' : ''}${rest.length > TEXT_MAX ? `${rest.slice(0, TEXT_MAX)}…` : rest}`
}

const hasNoJson = (v: unknown): boolean =>
  typeof v === 'bigint' || typeof v === 'function' || v instanceof Map || v instanceof Set || isPromise(v)

/** Any value as text. Maps, sets, big integers and circular objects have no JSON form. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return value
  if (!holds(value, hasNoJson))
    try {
      return JSON.stringify(value) ?? String(value)
    } catch {
      // A circular object.
    }
  return inspect(value, {depth: DEPTH_MAX, breakLength: Number.POSITIVE_INFINITY})
}
