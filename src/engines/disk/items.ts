// Finds and describes the items of a log, in any format.
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {voteWord} from '../../checks/words.ts'
import {fieldsJson} from '../../protocol/kafka/record-fields.ts'
import type {DiskList} from '../api.ts'
import type {DecodedItem, DecodedLog, Range} from './reader.ts'

/** In the order in which `items` has them. */
export function listsOf({snapshots, entries, records, items}: DecodedLog): Array<DiskList<DecodedItem>> {
  const lists = [snapshots, entries, records].filter(list => list !== undefined)
  return lists.length > 0 ? lists : [items]
}

/** The items of one file. Unless the log has `segments`, that takes a read of all of it. */
export function* itemsInFile(log: DecodedLog, file: string, from = 0): Generator<DecodedItem> {
  const resumed = log.segments && log.entriesFrom?.({file, at: from})
  for (const item of resumed ?? log.items)
    if (item.file !== file) {
      if (resumed) return
    } else if (item.at >= from) yield item
}

/** The first and the last index, offset or sequence of an item. Undefined if it has none. */
export function numbersOf(item: DecodedItem): [first: number, last: number] | undefined {
  if ('index' in item) return [item.index, item.lastIndex ?? item.index]
  if (item.kind !== 'Record') return undefined
  const number = item.sequence ?? item.offset
  return [number, number]
}

/** What an item holds, on one line, without its term and index. It is not sanitised. */
export function descriptionOf(item: DecodedItem): string {
  if (item.detail) return item.detail.description
  switch (item.kind) {
    case 'Problem':
      return `${item.problem.toUpperCase()}: ${item.why}${item.nextStart ? `. ${item.nextStart.text}` : ''}`
    case 'HardState':
      return `vote ${voteWord(item.vote, item.voteId)}${item.commit === undefined ? '' : `  commit ${item.commit}`}`
    case 'Metadata':
      return item.summary
    case 'Record':
      return item.summary ?? item.value ?? ''
    default:
      return `${item.overwritten ? 'OVERWRITTEN  ' : ''}${item.summary ?? ''}`
  }
}

/** Like `descriptionOf`, but of a batch it describes the record at `index`. */
export async function describeAt(item: DecodedItem, index: number): Promise<string> {
  const decoded = 'lastIndex' in item ? await item.detail?.decode?.(true) : undefined
  if (!decoded) return descriptionOf(item) || `${item.bytes} bytes`
  const record = decoded.records.find(({offset}) => offset === index)
  if (!record) return decoded.records.length > 0 ? 'removed by compaction' : descriptionOf(decoded.item)
  const {type, fields = {}, key = '-', value = '-'} = record
  return type ? `${type} ${fieldsJson(fields)}` : `key ${key}  value ${value}`
}

/** The start of an item's content, and the length of all of it. `path` is that of its file. */
export function payloadOf(
  item: DecodedItem,
  path: string,
  bytesMax: number,
): {data: Buffer; bytes: number} | undefined {
  const range = item.detail?.payload
  if (range) return {data: bytesIn(path, range, bytesMax), bytes: range.bytes}
  const content = ('content' in item ? item.content : undefined) ?? ('value' in item ? item.value : undefined)
  if (content === undefined) return undefined
  const data = Buffer.from(content)
  return {data: data.subarray(0, bytesMax), bytes: data.length}
}

export function bytesIn(path: string, {at, bytes}: Range, bytesMax: number): Buffer {
  const data = Buffer.alloc(Math.min(bytes, bytesMax))
  return data.subarray(0, linkedFiles.readAt(path, at, data))
}
