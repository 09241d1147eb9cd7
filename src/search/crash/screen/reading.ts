// What a lone node has recovered, in a form that is small enough to keep for many states.
import {utf8} from '../../../base/bytes.ts'
import type {RecoveredLog} from '../../../base/contracts/lone-node.ts'
import {crc32} from '../../../base/crc32.ts'
import type {Timeline} from '../trace/timeline.ts'

export interface LogReading extends Omit<RecoveredLog, 'records' | 'unapplied'> {
  /** Checksums by offset. */
  records?: ReadonlyMap<number, number>
}

export interface Reading {
  logs: ReadonlyMap<string, LogReading>
  /** The ids of the writes that it holds, applied or not. */
  ids: ReadonlySet<string>
  /** `ids` includes the writes that the node does not know to be committed. */
  hasUnapplied: boolean
  /** The number of items that it keeps in memory. */
  size: number
}

export function readingOf(recovered: readonly RecoveredLog[], timeline: Pick<Timeline, 'idsIn'>): Reading {
  const logs = new Map<string, LogReading>()
  const ids = new Set<string>()
  const searched = (content: string | Uint8Array): Uint8Array => {
    const bytes = typeof content === 'string' ? utf8(content) : content
    for (const id of timeline.idsIn(bytes)) ids.add(id)
    return bytes
  }
  let size = recovered.length
  for (const {records, unapplied = [], ...log} of recovered) {
    for (const content of unapplied) searched(content)
    const checksums = records && new Map(records.map(({offset, value}) => [offset, crc32(searched(value)) | 0]))
    logs.set(log.name, {...log, records: checksums})
    size += records?.length ?? 0
  }
  return {logs, ids, hasUnapplied: recovered.some(log => log.unapplied), size: size + ids.size}
}
