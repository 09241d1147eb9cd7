import {systemCode} from '../../base/errors.ts'
import type {Disk, DiskFile} from '../../base/io/ports.ts'
import {readFully} from './segment-reader.ts'

const PIECE_BYTES = 1 << 20
/** A subdirectory of the group's, so that readers do not mistake the copies for segments. */
const FOLDER = 'cut'

/**
 * Durably copies the bytes that are about to be truncated to `cut/wal_0_3.log@1024` in the group's directory, replacing
 * an older copy. Undefined if the disk is full, because a node must start even then.
 */
export async function saveTornTail(
  disk: Disk,
  dir: string,
  cut: {file: string; at: number; bytes: number},
  from: DiskFile,
): Promise<string | undefined> {
  const folder = `${dir}/${FOLDER}`
  const name = `${cut.file.slice(cut.file.lastIndexOf('/') + 1)}@${cut.at}`
  const kept = `${folder}/${name}`
  let file: DiskFile | undefined
  try {
    await disk.makeDir(folder)
    if ((await disk.list(folder)).includes(name)) await disk.remove(kept)
    file = await disk.open(kept, 'create')
    for (let done = 0; done < cut.bytes; ) {
      const piece = await readFully(cut.file, from, cut.at + done, Math.min(PIECE_BYTES, cut.bytes - done))
      if (piece.length === 0) break
      await file.append([piece])
      done += piece.length
    }
    await file.sync()
    await file.close()
    await disk.syncDir(folder)
    await disk.syncDir(dir)
    return kept
  } catch (error) {
    const code = systemCode(error)
    if (code !== 'ENOSPC' && code !== 'EDQUOT') throw error
    await file?.close()
    if (file) await disk.remove(kept)
    return undefined
  }
}
