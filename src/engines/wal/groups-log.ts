import {fromHex, hex32} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import type {GroupName} from '../../base/ids.ts'
import type {ReadOnlyFiles} from '../../base/io/ports.ts'

export {encodeGroupsLine} from '../../protocol/wal/groups-line.ts'

/**
 * The content of groups.log: the log ids of the groups that a node has opened, and of those that were removed with
 * their topic.
 */
export interface Listing {
  listed: Map<GroupName, Uint8Array>
  /** With the ids of their logs. */
  removed: Map<GroupName, Uint8Array>
  /** A line that cannot be read, with others after it. */
  damage?: {at: number; why: string}
}

/** A line takes about 50 bytes, and a topic's name at most 249: this is far more groups than a node can have. */
const BYTES_MAX = 64 * 1024 * 1024

/**
 * Undefined if there is no groups.log, as in a bare copy or another engine's directory. `skipDamage`: for a repair,
 * continue after an invalid line, where a node would stop.
 */
export function readGroupsLog(files: ReadOnlyFiles, path: string, o: {skipDamage?: boolean} = {}): Listing | undefined {
  const stat = files.stat(path)
  if (stat?.kind !== 'file') return undefined
  const bytes = Buffer.alloc(Math.min(stat.size, BYTES_MAX))
  const text = bytes.subarray(0, files.readAt(path, 0, bytes))
  const listing: Listing = {listed: new Map(), removed: new Map()}
  for (let at = 0; at < text.length; ) {
    const end = text.indexOf(10, at)
    const line =
      end < 0 ? undefined : /^([0-9a-f]{8}) (([+-]) ([0-9a-f]{16}) (\S+))$/.exec(text.toString('utf8', at, end))
    if (!line || hex32(crc32(Buffer.from(line[2], 'utf8'))) !== line[1]) {
      // An incomplete last line was never synced, so it is not damage.
      const others = end >= 0 && end < text.length - 1
      if (others) listing.damage ??= {at, why: 'malformed line before the end of the file'}
      if (!others || !o.skipDamage) return listing
      at = end + 1
      continue
    }
    const [, , , sign, logId, group] = line
    if (sign === '+') {
      listing.listed.set(group, fromHex(logId))
      listing.removed.delete(group)
    } else {
      listing.listed.delete(group)
      listing.removed.set(group, fromHex(logId))
    }
    at = end + 1
  }
  return listing
}
