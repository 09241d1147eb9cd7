// Finds the requests that replace acknowledged data. A crash in one of them can lose more than that request.
import {isOk} from './model.ts'
import type {Call, Request} from './protocol.ts'

/** A `sync` is among them if it stores such a request, which a buffered store may not have written before. */
export function replacingCalls(calls: readonly Call[]): Set<Call> {
  const replacing = new Set<Call>()
  const acknowledged = new Set<string>()
  let isReplacementUnsynced = false
  for (const call of calls) {
    const [name] = call.request
    const values = valuesSetBy(call.request)
    const replaces = name === 'truncate' || values.some(value => acknowledged.has(value))
    if (replaces || (name === 'sync' && isReplacementUnsynced)) replacing.add(call)
    isReplacementUnsynced = name !== 'sync' && (isReplacementUnsynced || replaces)
    if (!isOk(call)) continue
    for (const value of values) acknowledged.add(value)
    if (name === 'delete') acknowledged.delete(`key ${call.request[1]}`)
  }
  return replacing
}

/** The names of the values that a request overwrites if they exist. */
function valuesSetBy([name, ...words]: Request): string[] {
  if (name === 'put' || name === 'batch') return words.filter((_, at) => at % 2 === 0).map(key => `key ${key}`)
  return name === 'vote' ? ['vote'] : []
}
