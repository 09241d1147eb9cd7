// JSON whose numbers may not fit a double.
import {isInteger, isLosslessNumber, isSafeNumber, LosslessNumber, parse, stringify} from 'lossless-json'

/** A 64-bit integer that a double would round becomes a string. */
export function parseWithLongs(text: string): unknown {
  return parse(text, null, digits => {
    const number = Number(digits)
    return isInteger(digits) && !Number.isSafeInteger(number) && Math.abs(number) <= 2 ** 64 ? digits : number
  })
}

/** Sorts the fields and removes the ignored ones, at any depth. Throws if the text is not JSON. */
export function canonicalJson(text: string, ignored: ReadonlySet<string>): string {
  const data = parse(text, null, {
    parseNumber: digits => (isSafeNumber(digits) ? Number(digits) : new LosslessNumber(digits)),
    onDuplicateKey: ({newValue}) => newValue,
  })
  const sorted = stringify(data, (_, part) => {
    if (typeof part !== 'object' || part === null || Array.isArray(part) || isLosslessNumber(part)) return part
    const kept = Object.entries(part).filter(([name]) => !ignored.has(name))
    return Object.fromEntries(kept.sort(([a], [b]) => (a < b ? -1 : 1)))
  })
  return sorted ?? text
}
