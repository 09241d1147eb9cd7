import {UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {descriptionOf, numbersOf, payloadOf} from '../../engines/disk/items.ts'
import type {DecodedItem} from '../../engines/disk/reader.ts'
import type {DecodedRecord} from '../../protocol/kafka/decoded-records.ts'
import {fieldsJson} from '../../protocol/kafka/record-fields.ts'

const KIND_NAMES = ['Entry', 'HardState', 'ConfState', 'SnapshotMarker', 'BatchMark', 'Opaque'] as const
type KindName = (typeof KIND_NAMES)[number]

/** `--grep` searches this much of a payload. */
const SEARCHED_BYTES_MAX = 128 << 20

/** Which records are shown. */
export interface Selection {
  kinds: ReadonlySet<KindName>
  /** Both ends included. */
  index?: {from: number; to: number}
  /** `--grep` */
  text?: string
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

/** By `--kind` and `--index`. Damage is always shown. */
export function selectsItem(selection: Selection, item: DecodedItem): boolean {
  if (item.kind === 'Problem') return true
  if (!selection.kinds.has(kindOf(item))) return false
  if (!selection.index) return true
  const [first, last] = numbersOf(item) ?? []
  return selectsIndex(selection, first, last)
}

function kindOf({kind, detail}: DecodedItem): KindName {
  if (kind === 'Entry' || kind === 'HardState') return kind
  if (kind === 'Snapshot' || kind === 'SnapshotMarker') return 'SnapshotMarker'
  return KIND_NAMES.find(name => name === detail?.name) ?? 'Opaque'
}

/** By `--grep`, in the item's description, payload and Kafka records. `path` is that of its file. */
export async function containsText(text: string, item: DecodedItem, path: string): Promise<boolean> {
  if (item.kind === 'Problem' || descriptionOf(item).includes(text)) return true
  const records = (await item.detail?.decode?.(true))?.records ?? []
  if (records.length > 0) return records.some(record => recordContains(text, record))
  return payloadOf(item, path, SEARCHED_BYTES_MAX)?.data.includes(text) ?? false
}

export function recordContains(text: string, {type, fields = {}, data}: DecodedRecord): boolean {
  const has = (bytes: Uint8Array | undefined): boolean =>
    bytes !== undefined && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(text)
  if (has(data.key) || has(data.value) || data.headers.some(({key, value}) => key.includes(text) || has(value)))
    return true
  return type !== undefined && `${type} ${fieldsJson(fields)}`.includes(text)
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
