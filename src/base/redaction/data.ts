// Redacts JSON data, whose keys, numbers and identifiers must stay as they are.
import {withoutSpans} from '../secrets.ts'
import {knownSecrets} from './known-secrets.ts'

/** Programs compare the values of these fields, so a password such as `power-loss` must not change them. */
const IDENTIFIERS: ReadonlySet<string> = new Set(
  `say result check code id kind type what op do state role number suite engine lacks group outcome harm fault faults
  cause resembles call script during variant reason name dir extent fileSystem needs`.split(/\s+/),
)

/** Where a string of JSON data has secrets. `field`: the name of its property, or of its array. */
export function spansInField(text: string, field: string, before = ''): ReturnType<typeof knownSecrets.spansIn> {
  const spans = knownSecrets.spansIn(text, {before})
  const isIdentifier = IDENTIFIERS.has(field) && /^[\w./ -]{1,60}$/.test(text)
  return isIdentifier ? spans.filter(({value}) => !/^[a-z -]+$/.test(value)) : spans
}

/** A copy with its strings redacted. */
export function redactData<T>(value: T, field = ''): T {
  if (typeof value === 'string') return withoutSpans(value, spansInField(value, field)) as T
  if (Array.isArray(value)) return value.map(item => redactData(item, field)) as T
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, redactData(inner, name)])) as T
}
