import {UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {KIND_NAMES, type KindName} from '../render/wal-row.ts'

/** Which records are shown. */
export interface Selection {
  kinds: ReadonlySet<KindName>
  /** Both ends included. */
  index?: {from: number; to: number}
}

const KIND_ALIASES: Record<string, KindName> = {
  ...Object.fromEntries(KIND_NAMES.map(name => [name.toLowerCase(), name])),
  snapshot: 'SnapshotMarker',
  mark: 'BatchMark',
}

/** Parses `entry,hardstate` or `all`. The default is every kind, with batch marks only if `marks` is set. */
export function kindsOf(list: string | undefined, marks: boolean): ReadonlySet<KindName> {
  if (list === undefined) return new Set(KIND_NAMES.filter(k => marks || k !== 'BatchMark'))
  const kinds = new Set<KindName>()
  for (const name of list.split(',').map(w => w.trim().toLowerCase())) {
    if (name === 'all') return new Set(KIND_NAMES)
    const kind = KIND_ALIASES[name]
    if (!kind) {
      const like = nearest(name, [...Object.keys(KIND_ALIASES), 'all'])
      throw new UsageError(
        like
          ? `Unknown kind "${name}". Did you mean: --kind ${like}`
          : `Unknown kind "${name}". Use ${KIND_NAMES.join(', ')} or all.`,
      )
    }
    kinds.add(kind)
  }
  return kinds
}

/** Parses `A..B` (inclusive, either end optional) or a single number. */
export function rangeOf(text: string, flag: string): {from: number; to: number} {
  const match = /^(?:(\d{0,16})\.\.(\d{0,16})|(\d{1,16}))$/.exec(text)
  const number = (digits: string | undefined, otherwise: number): number => (digits ? Number(digits) : otherwise)
  const from = number(match?.[3] ?? match?.[1], 0)
  const to = number(match?.[3] ?? match?.[2], Number.MAX_SAFE_INTEGER)
  if (!match || !Number.isSafeInteger(from) || !Number.isSafeInteger(to))
    throw new UsageError(`${flag}: "${text}" is not a range; write 10..20, 10.. or ..20`)
  if (from > to) throw new UsageError(`${flag}: "${text}" ends before it begins`)
  return {from, to}
}

/** Whether `--index` selects any of the indexes or offsets from `first` to `last`. */
export function selectsIndex({index}: Selection, first: number | undefined, last = first): boolean {
  if (!index) return true
  return first !== undefined && last !== undefined && first <= index.to && last >= index.from
}

/** Whether `--at` names a byte of this record. A problem with a length of 0 counts as one byte long. */
export function containsByte(record: {at: number; bytes: number}, byte: number): boolean {
  return record.at <= byte && byte < record.at + Math.max(1, record.bytes)
}
