import {constants} from 'node:fs'
import {SparseFile} from './sparse-file.ts'

/** Identifies a file or directory across renames and restores. */
export type Inode = number
export const ROOT: Inode = 0

export type Directory = Map<string, Inode>
/** A string is the target of a symbolic link. */
export type Content = Directory | SparseFile | string

/** Whether a mode is that of a socket or a named pipe. In an image, these are empty files. */
export function isSpecial(mode = 0): boolean {
  const type = mode & constants.S_IFMT
  return type === constants.S_IFSOCK || type === constants.S_IFIFO
}

/** A directory tree in memory. */
export class Image {
  readonly #inodes = new Map<Inode, Content>([[ROOT, new Map()]])
  /** Permission bits, where they are known, and the types of special files. */
  readonly modes = new Map<Inode, number>()
  /** The extended attributes of the files that have any, as `FileOperation` has them. */
  readonly attributes = new Map<Inode, Uint8Array>()

  copy(): Image {
    const copy = new Image()
    for (const [inode, content] of this.#inodes)
      copy.set(
        inode,
        typeof content === 'string' ? content : content instanceof Map ? new Map(content) : content.copy(),
      )
    for (const [inode, mode] of this.modes) copy.modes.set(inode, mode)
    for (const [inode, attributes] of this.attributes) copy.attributes.set(inode, attributes)
    return copy
  }

  /** Removes the inodes that have no path. */
  prune(): void {
    const reachable = new Set([ROOT])
    for (const {inode} of this.walk()) reachable.add(inode)
    for (const map of [this.#inodes, this.modes, this.attributes])
      for (const inode of map.keys()) if (!reachable.has(inode)) map.delete(inode)
  }

  lastInode(): Inode {
    return [...this.#inodes.keys()].reduce((last, inode) => Math.max(last, inode))
  }

  get(inode: Inode): Content | undefined {
    return this.#inodes.get(inode)
  }

  set(inode: Inode, content: Content): void {
    this.#inodes.set(inode, content)
  }

  setMetadata(inode: Inode, {mode, attributes}: {mode?: number; attributes?: Uint8Array}): void {
    if (mode !== undefined) this.modes.set(inode, mode)
    if (attributes) this.attributes.set(inode, attributes)
    else this.attributes.delete(inode)
  }

  /** An inode that does not exist yet is empty: its contents may reach the disk although its name does not. */
  file(inode: Inode): SparseFile {
    const found = this.get(inode)
    if (found instanceof SparseFile) return found
    this.set(inode, new SparseFile())
    return this.file(inode)
  }

  directory(inode: Inode): Directory {
    const found = this.get(inode)
    if (found instanceof Map) return found
    this.set(inode, new Map())
    return this.directory(inode)
  }

  /** Every name, each directory before its entries. */
  *walk(
    directory = ROOT,
    prefix = '',
    parents: Inode[] = [],
  ): Generator<{path: string; inode: Inode; content: Content}> {
    for (const [name, inode] of this.directory(directory)) {
      const content = this.get(inode) ?? this.file(inode)
      // A rename that is lost can make a directory its own ancestor.
      if (parents.includes(inode)) continue
      yield {path: prefix + name, inode, content}
      if (content instanceof Map) yield* this.walk(inode, `${prefix}${name}/`, [...parents, inode])
    }
  }

  /** The first path at which two trees differ, apart from modes, attributes and the contents of `ignored` files. */
  differenceFrom(other: Image, ignored?: ReadonlySet<Inode>): string | undefined {
    const theirs = new Map([...other.walk()].map(({path, content}) => [path, content]))
    for (const {path, inode, content} of this.walk()) {
      if (ignored?.has(inode) ? !theirs.has(path) : !isEqual(content, theirs.get(path))) return path
      theirs.delete(path)
    }
    return theirs.keys().next().value
  }
}

function isEqual(a: Content, b: Content | undefined): boolean {
  if (a === b) return true
  if (a instanceof SparseFile) return b instanceof SparseFile && a.equals(b)
  return a instanceof Map && b instanceof Map
}
