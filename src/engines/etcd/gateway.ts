// Keys, values and errors as etcd's JSON gateway has them.
import {systemCode} from '../../base/errors.ts'
import type {KeyChange, Rejected} from '../api.ts'

export interface KeyValue {
  key: string
  value?: string
  mod_revision: string
}

/** Only a request that was never sent is known to have had no effect. */
export function rejection(error: unknown): Rejected {
  if (systemCode(error) === 'ECONNREFUSED') return {rejected: 'connection refused'}
  throw error
}

export function encode(text: string): string {
  return Buffer.from(text).toString('base64')
}

export function decode(base64 = ''): string {
  return Buffer.from(base64, 'base64').toString()
}

export function keysUnder(prefix: string): {key: string; range_end: string} {
  return {key: encode(prefix), range_end: encode(endOfPrefix(prefix))}
}

/** Keys are ASCII, so all that have the prefix sort below this end. */
export function endOfPrefix(prefix: string): string {
  return `${prefix}\x7f`
}

export function changeOf(key: string, padded: string): KeyChange {
  return {key, value: padded.trimEnd(), bytes: padded.length}
}
