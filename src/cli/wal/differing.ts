// The two entries or records at which two replicas first differ.
import {isUtf8} from 'node:buffer'
import {describeAt, itemsInFile, numbersOf, payloadOf} from '../../engines/disk/items.ts'
import type {Replica} from '../../engines/disk/reader.ts'
import type {Comparison, Side} from '../../engines/disk/results.ts'
import {position} from '../../engines/disk/text.ts'
import {shortened} from '../render/sanitise.ts'
import {pathOf} from './inspection.ts'

const DESCRIPTION_MAX = 300
const COMPARED_BYTES_MAX = 16 << 20
/** So much of each payload is shown, around the first byte that differs. */
const EXCERPT_BYTES = 24
const EXCERPT_LEAD_BYTES = 8

interface Shown {
  head: string
  description?: string
  payload?: Buffer
}

/** The lines are not sanitised. Where the descriptions do not show the difference, an excerpt of each payload does. */
export async function differingLines(comparison: Comparison, replicas: readonly Replica[]): Promise<string[]> {
  const shown: Shown[] = []
  for (const side of comparison.sides) shown.push(await sideOf(side, comparison, replicas))
  const [a, b] = shown
  const byte = a.description === b.description ? firstDifference(a.payload, b.payload) : undefined
  return shown.flatMap(({head, description, payload}) => {
    const details = [
      description && shortened(description, DESCRIPTION_MAX),
      payload && byte !== undefined && excerpt(payload, byte),
    ]
    return [`    ${head}`, ...details.filter(Boolean).map(line => `      ${line}`)]
  })
}

async function sideOf(
  {label, differing}: Side,
  {unit, at = 0}: Comparison,
  replicas: readonly Replica[],
): Promise<Shown> {
  const replica = replicas.find(one => one.label === label)
  if (!differing || !replica) return {head: `${label}  missing`}
  const path = pathOf(replica, differing.file)
  const place = [position({file: path, at: differing.at}), differing.note].filter(Boolean).join('  ')
  // A reader need not give positions, and then the number identifies the item.
  for (const item of itemsInFile(replica.log, differing.file, differing.at)) {
    const [first, last] = numbersOf(item) ?? [Infinity, 0]
    const isInList = item.kind === 'Entry' ? !item.overwritten : item.kind === 'Record' && unit === 'records'
    if (item.at !== differing.at || !isInList || at < first || at > last) continue
    const term = 'term' in item ? `${replica.log.hasOffsets ? 'epoch' : 'term'} ${item.term}  ` : ''
    const payload = payloadOf(item, path, COMPARED_BYTES_MAX)?.data
    return {head: `${label}  ${term}${place}`, description: await describeAt(item, at), payload}
  }
  return {head: `${label}  ${place}`}
}

function firstDifference(a: Buffer | undefined, b: Buffer | undefined): number | undefined {
  if (!a || !b || a.equals(b)) return undefined
  const at = a.findIndex((byte, i) => byte !== b[i])
  return at < 0 ? a.length : at
}

function excerpt(payload: Buffer, byte: number): string {
  const from = Math.max(0, byte - EXCERPT_LEAD_BYTES)
  const part = payload.subarray(from, from + EXCERPT_BYTES)
  const isText = isUtf8(part) && part.every(one => one >= 0x20)
  return `content from byte ${from}: ${isText ? JSON.stringify(part.toString()) : `0x${part.toString('hex')}`}`
}
