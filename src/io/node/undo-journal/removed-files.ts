import {copyFileSync, linkSync, lstatSync, mkdirSync, readlinkSync, symlinkSync} from 'node:fs'
import {join} from 'node:path'
import {COPIES, type NameChange} from './journal.ts'

/** The files that the journal has kept after they lost their names: hard links, or copies on another file system. */
export class RemovedFiles {
  readonly #dir: string
  /** The restored copies, by their new inodes. */
  readonly #copies = new Map<number, {id: number; original: number}>()

  constructor(side: string) {
    this.#dir = join(side, 'kept')
  }

  /** Puts back the file that `change` has removed or replaced. False if there is none. */
  restore(change: NameChange, ino: number, path: string): boolean {
    const id = [COPIES + change.number, ino].find(it => lstatSync(join(this.#dir, String(it)), {throwIfNoEntry: false}))
    if (id === undefined) return false
    const kept = join(this.#dir, String(id))
    if (id === ino) linkSync(kept, path)
    else {
      if (lstatSync(kept).isSymbolicLink()) symlinkSync(readlinkSync(kept), path)
      else copyFileSync(kept, path)
      this.#copies.set(lstatSync(path).ino, {id, original: ino})
    }
    return true
  }

  /** Puts back an empty directory. It gets a new inode, while earlier renames know it by `ino`. */
  restoreDirectory(ino: number, path: string): true {
    mkdirSync(path, {mode: 0o700})
    this.#copies.set(lstatSync(path).ino, {id: ino, original: ino})
    return true
  }

  /** The inode by which the name changes know the file at this path. */
  inodeAt(path: string): number | undefined {
    const ino = lstatSync(path, {throwIfNoEntry: false})?.ino
    return ino && (this.#copies.get(ino)?.original ?? ino)
  }

  /** The key of the lengths and images of the file with this inode. */
  journalId(ino: number): number {
    return this.#copies.get(ino)?.id ?? ino
  }
}
