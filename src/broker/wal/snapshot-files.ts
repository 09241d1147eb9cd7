import {isDiskFull, systemCode} from '../../base/errors.ts'
import type {Index, Term} from '../../base/ids.ts'
import type {Disk} from '../../base/io/ports.ts'
import type {Snapshot} from '../../protocol/wal/eraftpb.ts'
import {encodeSnapshotFile, readSnapshotFile} from '../../protocol/wal/snapshot-file.ts'
import type {WalParts} from './parts.ts'
import {readFile} from './segment-reader.ts'
import type {WalDamage} from './types.ts'

const SNAPSHOT = /^snapshot_\d+_\d+\.snap(\.tmp)?$/

/** The index and term of the last entry that a snapshot holds; its file is named after them. */
export interface SnapshotName {
  index: Index
  term: Term
}

export function snapshotName({index, term}: SnapshotName): string {
  return `snapshot_${index}_${term}.snap`
}

/**
 * The snapshot files of one group. Each is written under a temporary name, synced and renamed, and then its directory
 * is synced, so a file with the final name is complete.
 *
 * | power loss                | on disk                             | recovery                                   |
 * |---------------------------|-------------------------------------|--------------------------------------------|
 * | before the rename         | old marker; a `.tmp` file or none   | removes it                                 |
 * | before the directory sync | old marker; either name, maybe torn | removes it: no marker names it             |
 * | before its head is synced | old marker; a valid file            | removes it; rewrites a torn head as before |
 * | before the previous seal  | new marker; no seal                 | writes the seal, as in every rotation      |
 * | while removing segments   | new marker; the oldest are gone     | removes the rest                           |
 */
export class SnapshotFiles {
  readonly #disk: Disk
  readonly #dir: string
  /** Snapshots that are being written, or that no head names yet. */
  readonly #inProgress = new Set<string>()
  readonly #kept: WalParts['keptSnapshot']
  #made = false

  constructor(disk: Disk, dir: string, kept: WalParts['keptSnapshot']) {
    this.#kept = kept
    this.#disk = disk
    this.#dir = dir
  }

  pathOf(name: SnapshotName): string {
    return `${this.#dir}/${snapshotName(name)}`
  }

  /**
   * Writes a snapshot durably. Rejects with the disk's error; on a full disk, no partial file remains. `removeOthers`
   * keeps the snapshot until `settled` is called.
   */
  async store(snapshot: Snapshot): Promise<void> {
    const disk = this.#disk
    const path = this.pathOf(snapshot.metadata)
    const temporary = `${path}.tmp`
    this.#inProgress.add(snapshotName(snapshot.metadata))
    if (!this.#made) {
      await disk.makeDir(this.#dir)
      await disk.syncDir(this.#dir.slice(0, this.#dir.lastIndexOf('/')))
      this.#made = true
    }
    await this.#removeIfThere(temporary)
    const file = await disk.open(temporary, 'create')
    try {
      await file.append([encodeSnapshotFile(snapshot)])
      await file.sync()
    } catch (error) {
      await file.close()
      if (isDiskFull(error)) await disk.remove(temporary)
      throw error
    }
    await file.close()
    await disk.rename(temporary, path)
    await disk.syncDir(this.#dir)
  }

  /** A head names the snapshot now, or never will. */
  settled(name: SnapshotName): void {
    this.#inProgress.delete(snapshotName(name))
  }

  /** The snapshot that a marker names, or why it cannot be read. */
  async read(name: SnapshotName): Promise<Snapshot | WalDamage> {
    const path = this.pathOf(name)
    let bytes: Uint8Array
    try {
      bytes = await readFile(this.#disk, path)
    } catch (error) {
      if (systemCode(error) === 'ENOENT')
        return {file: path, at: 0, why: 'the snapshot that the marker names is missing'}
      throw error
    }
    const read = readSnapshotFile(bytes, name)
    return typeof read === 'string' ? {file: path, at: 0, why: read} : read
  }

  /**
   * Removes every snapshot file except those that are being written and the one that the newest head names, which may
   * change meanwhile.
   */
  async removeOthers(named: () => SnapshotName): Promise<void> {
    const names = (await this.#disk.list(this.#dir)).filter(name => SNAPSHOT.test(name))
    const wholes = names.filter(name => !name.endsWith('.tmp'))
    for (const name of names) {
      const finished = name.replace(/\.tmp$/, '')
      if (name === this.#kept(wholes, snapshotName(named())) || this.#inProgress.has(finished)) continue
      // The writer of an abandoned snapshot may already have removed it.
      await this.#removeIfThere(`${this.#dir}/${name}`)
    }
  }

  async #removeIfThere(path: string): Promise<void> {
    try {
      await this.#disk.remove(path)
    } catch (error) {
      if (systemCode(error) !== 'ENOENT') throw error
    }
  }
}
