/**
 * Compares two values as JSON, ignoring key order and undefined properties. `util.isDeepStrictEqual` also compares
 * prototypes and symbols, which takes several times as long.
 */
export function sameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (!Array.isArray(a)) return !Array.isArray(b) && sameFields(a as Fields, b as Fields)
  return Array.isArray(b) && a.length === b.length && a.every((item, at) => sameJson(item, b[at]))
}

type Fields = Record<string, unknown>

function sameFields(a: Fields, b: Fields): boolean {
  for (const key in a) if (a[key] !== b[key] && !sameJson(a[key], b[key])) return false
  for (const key in b) if (a[key] === undefined && b[key] !== undefined) return false
  return true
}
