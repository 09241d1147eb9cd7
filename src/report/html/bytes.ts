import {join} from 'node:path'
import {nodeFiles} from '../../base/io/node/read-only-files.ts'
import {hexView} from '../../engines/disk/hex.ts'
import {bytesIn, descriptionOf, itemsInFile} from '../../engines/disk/items.ts'
import type {DecodedItem} from '../../engines/disk/reader.ts'
import {builtInReader, formatAt} from '../../engines/find-reader.ts'

const HEX_BYTES_MAX = 256

/** A location on disk as the page shows it: its bytes and their meaning. */
export interface ShownBytes {
  fields: Array<[name: string, value: string]>
  hex: string[]
  /** The number of further bytes that are not shown. */
  left: number
}

/** Undefined when the run folder does not hold the file (any more), or what is there cannot be read. */
export function bytesAt(dir: string, file: string, at: number): ShownBytes | undefined {
  // Names come from report.json, so paths outside the run folder are rejected.
  if (file.split('/').includes('..') || file.startsWith('/')) return undefined
  try {
    const path = join(dir, file)
    const stat = nodeFiles.stat(path)
    if (stat?.kind !== 'file' || at < 0 || at >= stat.size) return undefined
    const item = itemAt(path, at)
    const length = item?.bytes ?? Math.min(stat.size - at, HEX_BYTES_MAX)
    const bytes = bytesIn(path, {at, bytes: length}, HEX_BYTES_MAX)
    return {fields: item ? fieldsOf(item) : [], hex: hexView(bytes, at), left: length - bytes.length}
  } catch {
    return undefined
  }
}

/** Undefined if no built-in reader knows the file. A report never runs an engine file. */
function itemAt(path: string, at: number): DecodedItem | undefined {
  const format = formatAt(path)
  for (const log of format === undefined ? [] : builtInReader(format).logsAt(path)) {
    const [item] = itemsInFile(log, '', at)
    if (item?.at === at) return item
    const {hardState} = log
    if (hardState?.file === '' && hardState.at === at) return {kind: 'HardState', ...hardState}
  }
  return undefined
}

function fieldsOf(item: DecodedItem): ShownBytes['fields'] {
  const fields: ShownBytes['fields'] = [['bytes', String(item.bytes)]]
  const {name = item.kind, checksum} = item.detail ?? {}
  if (checksum) fields.push(['checksum', `${checksum}, ${item.kind === 'Problem' ? 'INVALID' : 'valid'}`])
  if (item.kind === 'Problem') return [...fields, ['invalid', item.why]]
  fields.push(['kind', name])
  if ('term' in item) fields.push(['term', String(item.term)])
  if ('index' in item) fields.push(['index', String(item.index)])
  if (item.kind !== 'HardState') return [...fields, ['says', descriptionOf(item)]]
  const {vote, voteId, commit} = item
  fields.push(['vote', voteId === undefined ? `${vote} (${vote === 0 ? 'no vote' : `for n${vote}`})` : String(voteId)])
  return commit === undefined ? fields : [...fields, ['commit', String(commit)]]
}
