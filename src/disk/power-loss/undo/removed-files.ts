import {copyFileSync, linkSync, lstatSync, mkdirSync, readlinkSync, symlinkSync} from 'node:fs'
import {join} from 'node:path'
import {type FileId, idAt, idOfCopy} from './file-id.ts'
import type {NameChange} from './journal.ts'

/** The files that the journal has kept after they lost their names: hard links, or copies on another file system. */
export class RemovedFiles {
  readonly #dir: string
  /** The restored copies, by their new ids. */
  readonly #copies = new Map<FileId | undefined, {id: FileId; original: FileId}>()

  constructor(side: string) {
    this.#dir = join(side, 'kept')
  }

  /** Puts back the file that `change` has removed or replaced. False if there is none. */
  restore(change: NameChange, original: FileId, path: string): boolean {
    const id = [idOfCopy(change.number), original].find(it => idAt(join(this.#dir, it)))
    if (id === undefined) return false
    const kept = join(this.#dir, id)
    if (id === original) linkSync(kept, path)
    else {
      if (lstatSync(kept).isSymbolicLink()) symlinkSync(readlinkSync(kept), path)
      else copyFileSync(kept, path)
      this.#copies.set(idAt(path), {id, original})
    }
    return true
  }

  /** Puts back an empty directory. It gets a new inode, while earlier renames know it by `id`. */
  restoreDirectory(id: FileId, path: string): true {
    mkdirSync(path, {mode: 0o700})
    this.#copies.set(idAt(path), {id, original: id})
    return true
  }

  /** The id by which the name changes know the file at this path. */
  originalAt(path: string): FileId | undefined {
    const id = idAt(path)
    return id && (this.#copies.get(id)?.original ?? id)
  }

  /** The key of the lengths and images of this file. */
  journalId(id: FileId): FileId {
    return this.#copies.get(id)?.id ?? id
  }
}
