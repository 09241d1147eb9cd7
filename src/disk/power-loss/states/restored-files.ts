// Remembers what a restore has left in a directory, so that files that have not changed since need not be read.
import {type BigIntStats, chmodSync, statfsSync, statSync} from 'node:fs'
import {isInMemory} from '../../../base/io/node/disk-folder.ts'
import type {SparseFile} from './sparse-file.ts'

/** ext4, XFS and Btrfs. They set a file's times at the first write through a mapping. */
const RELIABLE_TIMES = [0xef53, 0x58465342, 0x9123683e]

/** Each file's inode number and contents, by its path. */
export type FilesByPath = Map<string, {ino: bigint; contents: SparseFile}>

/**
 * As in Git's index, a file is unchanged if its ctime, which no program can set, is before the end of the restore. A
 * file from the last tick of the file system's clock may have changed within that tick.
 */
export class RestoredFiles {
  /** A file there has had extended attributes. Each restore then replaces those of all files. */
  hasAttributes = false
  #isInMemory: boolean | undefined
  #hasReliableTimes: boolean | undefined
  #last: {files: FilesByPath; mtimeMs: number; dev: bigint; endedNs: bigint} | undefined

  isInMemory(root: string): boolean {
    this.#isInMemory ??= isInMemory(root)
    return this.#isInMemory
  }

  /** The next restore reads every file. */
  forget(): void {
    this.#last = undefined
  }

  /** `mtimeMs`: the time that all files were given. It shows a write even if the clock is set back. */
  record(root: string, files: FilesByPath, mtimeMs: number): void {
    this.#hasReliableTimes ??= RELIABLE_TIMES.includes(statfsSync(root).type)
    if (!this.#hasReliableTimes) return
    // This reads the file system's own clock.
    chmodSync(root, statSync(root).mode)
    const {dev, ctimeNs} = statSync(root, {bigint: true})
    this.#last = {files, mtimeMs, dev, endedNs: ctimeNs}
  }

  /** Undefined: the file may have changed. */
  contentsOf(path: string, {dev, ino, ctimeNs, mtimeMs}: BigIntStats): SparseFile | undefined {
    const last = this.#last
    const file = this.#last?.files.get(path)
    if (last?.dev !== dev || file?.ino !== ino) return undefined
    return ctimeNs < last.endedNs && Math.abs(Number(mtimeMs) - last.mtimeMs) <= 1 ? file.contents : undefined
  }
}
