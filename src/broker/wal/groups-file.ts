import {fromHex, fromUtf8, hex32, utf8} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import {isDiskFull} from '../../base/errors.ts'
import type {GroupName} from '../../base/ids.ts'
import type {Disk, DiskFile} from '../../base/io/ports.ts'
import {SECTOR_BYTES} from '../../protocol/wal/batch-mark.ts'
import {encodeGroupsLine} from '../../protocol/wal/groups-line.ts'
import {isUnreadable, UNREADABLE} from './read-error.ts'
import {readFully} from './segment-reader.ts'
import {syncOrTruncate} from './sync-or-truncate.ts'
import type {WalDamage} from './types.ts'

const FILE = 'groups.log'

/**
 * `groups.log` lists every group that this node ever opened, one per line. The line is synced before the group first
 * votes or acknowledges anything.
 *
 *     crc32 + logId group\n       opened: CRC-32 (8 hex digits) of what follows it, log id (16 hex digits), group
 *     crc32 - logId group\n       removed, with its topic
 *
 * A listed group without a valid head has therefore lost its log, and must not be created again: it may have voted.
 * An incomplete last line is truncated, since nothing can have relied on it.
 */
export interface GroupsFile {
  listed(group: GroupName): Uint8Array | undefined
  all(): ReadonlyMap<GroupName, Uint8Array>
  /** Resolves when the line is synced. */
  add(group: GroupName, logId: Uint8Array): Promise<void>
  remove(group: GroupName): Promise<void>
  close(): Promise<void>
}

export async function openGroupsFile(disk: Disk): Promise<{file: GroupsFile} | {refused: WalDamage}> {
  const names = await disk.list('.')
  const born = !names.includes(FILE)
  const handle = await disk.open(FILE, born ? 'create' : 'append')
  const groups = new Map<GroupName, Uint8Array>()
  const refuse = async (at: number, why: string): Promise<{refused: WalDamage}> => {
    await handle.close()
    return {refused: {file: FILE, at, why}}
  }
  let bytes: Uint8Array
  try {
    bytes = await readFully(FILE, handle, 0, await handle.size())
  } catch (error) {
    if (isUnreadable(error)) return refuse(error.at, UNREADABLE)
    throw error
  }
  let at = 0
  while (at < bytes.length) {
    const end = bytes.indexOf(10, at)
    const line = end < 0 ? undefined : parseLine(bytes.subarray(at, end))
    if (!line) {
      const last = end < 0 || end === bytes.length - 1
      if (!last) return refuse(at, 'a line that lists no group, with others after it')
      await handle.truncate(at)
      break
    }
    if (line.sign === '+') groups.set(line.group, line.logId)
    else groups.delete(line.group)
    at = end + 1
  }
  // The content and the directory entry may have been only in the page cache, so both are synced.
  await handle.sync()
  await disk.syncDir('.')
  return {file: new OpenGroupsFile(handle, groups, at)}
}

function parseLine(bytes: Uint8Array): {sign: string; logId: Uint8Array; group: GroupName} | undefined {
  const match = /^([0-9a-f]{8}) (([+-]) ([0-9a-f]{16}) (\S+))$/.exec(fromUtf8(bytes))
  if (!match) return undefined
  const [, crc, text, sign, logId, group] = match
  return hex32(crc32(utf8(text))) === crc ? {sign, logId: fromHex(logId), group} : undefined
}

interface Waiting {
  line: Uint8Array
  done: () => void
  failed: (error: unknown) => void
}

class OpenGroupsFile implements GroupsFile {
  readonly #file: DiskFile
  readonly #groups: Map<GroupName, Uint8Array>
  /** Bytes that are synced. */
  #size: number
  #waiting: Waiting[] = []
  #writing = false
  #flushed: Promise<void> = Promise.resolve()
  /** The write or sync that failed. The file's content is then unknown, so nothing more is appended. */
  #dead: {error: unknown} | undefined

  constructor(file: DiskFile, groups: Map<GroupName, Uint8Array>, size: number) {
    this.#file = file
    this.#groups = groups
    this.#size = size
  }

  listed(group: GroupName): Uint8Array | undefined {
    return this.#groups.get(group)
  }

  all(): ReadonlyMap<GroupName, Uint8Array> {
    return this.#groups
  }

  async add(group: GroupName, logId: Uint8Array): Promise<void> {
    await this.#write('+', group, logId)
    this.#groups.set(group, logId)
  }

  async remove(group: GroupName): Promise<void> {
    const logId = this.#groups.get(group)
    if (!logId) return
    await this.#write('-', group, logId)
    this.#groups.delete(group)
  }

  #write(sign: '+' | '-', group: GroupName, logId: Uint8Array): Promise<void> {
    const line = encodeGroupsLine(sign, logId, group)
    return new Promise((done, failed) => {
      this.#waiting.push({line, done, failed})
      if (!this.#writing) this.#flushed = this.#flush()
    })
  }

  async #flush(): Promise<void> {
    this.#writing = true
    while (this.#waiting.length > 0) {
      const batch = this.#takeBatch()
      try {
        await this.#store(batch.map(w => w.line))
        for (const {done} of batch) done()
      } catch (error) {
        for (const {failed} of batch) failed(error)
      }
    }
    this.#writing = false
  }

  /**
   * Takes the lines for the next sync: up to and including the first that crosses into the next sector. Whichever of
   * the two sectors a power loss keeps, whole lines are left, and at most one broken line at the end.
   */
  #takeBatch(): Waiting[] {
    const sectorEnd = this.#size - (this.#size % SECTOR_BYTES) + SECTOR_BYTES
    let end = this.#size
    let n = 0
    while (n < this.#waiting.length && end < sectorEnd) end += this.#waiting[n++].line.length
    return this.#waiting.splice(0, n)
  }

  async #store(lines: Uint8Array[]): Promise<void> {
    if (this.#dead) throw this.#dead.error
    try {
      await this.#file.append(lines)
    } catch (error) {
      if (isDiskFull(error)) await this.#truncateToSynced()
      else this.#dead = {error}
      throw error
    }
    try {
      await syncOrTruncate(this.#file, this.#size)
    } catch (error) {
      this.#dead = {error}
      throw error
    }
    for (const line of lines) this.#size += line.length
  }

  /** After a full disk: removes the partly written line. */
  async #truncateToSynced(): Promise<void> {
    try {
      await this.#file.truncate(this.#size)
      await this.#file.sync()
    } catch (error) {
      this.#dead = {error}
    }
  }

  /** Waits for the lines that are queued. */
  async close(): Promise<void> {
    await this.#flushed
    await this.#file.close()
  }
}
