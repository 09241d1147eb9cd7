// What a store may hold after a history of calls, and which requests can follow it.
import type {Random} from '../../../../base/random.ts'
import type {Violation} from '../../subject.ts'
import {type Call, callText, type Request, shortWord} from './protocol.ts'

/** Each kind of store has a request for each. `churn` writes without making the store larger. */
export type Intent = 'add' | 'batch' | 'replace' | 'remove' | 'other' | 'churn' | LogIntent
type LogIntent = 'replace all' | 'remove all' | 'new term' | 'snapshot'

/** The usual number of values in a batch. */
export const BATCH = 3

export type Anomaly = Pick<Violation, 'harm' | 'message' | 'anomalies' | 'lost'>

export interface Choices {
  random: Random
  /** Returns a new value each time. */
  value(): string
  /** How many values a batch has, or how many a request removes. By default, those are few. */
  reach?: number
  /** The keys that the request must have. By default, the model chooses them. */
  keys?: readonly string[]
  /** A new key is named like those of a shrunk workload. */
  hasShortKeys?: boolean
  /** These requests will be in progress too. The new one must have the same effect in any order that they allow. */
  concurrent?: readonly Request[]
}

/** A call that has failed, or has no response, may or may not have had its effect. */
export interface Model {
  /** Takes each call once, in order. */
  apply(call: Call): Anomaly | undefined
  /** The requests that read everything without changing it. */
  reads(): Request[]
  /** Judges what `reads` have shown together. */
  afterReads?(): Anomaly | undefined
  /** Undefined: `reads` must first show what the store holds, or the `concurrent` requests must end first. */
  write(intent: Intent, choices: Choices): Request | undefined
}

export function isOk({response}: Call): boolean {
  return response?.is === 'ok'
}

/** After these calls, a `sync` says nothing more about the writes before them. */
export function endsBuffer({request: [name]}: Call): boolean {
  return name === 'sync' || name === 'close' || name === 'open'
}

/** Words for a write that the store had to keep. */
export function acknowledgedText(call: Call): string {
  return `${callText(call)} was acknowledged`
}

/** Words for a value that is none of those that were written there. */
export function wrongValue(value: string, written: ReadonlyArray<string | undefined>): string {
  if (value === '') return 'an empty value'
  const id = value.slice(0, value.indexOf('.') + 1)
  const original = id === '' ? undefined : written.find(one => one?.startsWith(id))
  if (original === undefined) return `a value that was never written there, ${shortWord(value)}`
  let at = 0
  while (value[at] === original[at]) at++
  return `a damaged copy of ${shortWord(original)}, which ${at === value.length ? 'ends' : 'differs'} at byte ${at}`
}
