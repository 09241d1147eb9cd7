// Copies an image to and from a real directory.
import {
  type BigIntStats,
  chmodSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  utimesSync,
} from 'node:fs'
import {type FileId, idOf} from '../../io/node/undo-journal/file-id.ts'
import {createFile, hasContents, isMostlyHoles, readFile} from './file-contents.ts'
import {type Content, Image, type Inode, ROOT} from './image.ts'
import type {FilesByPath, RestoredFiles} from './restored-files.ts'
import {SparseFile} from './sparse-file.ts'

/** The kernel's clock for file times lags by up to this much. */
const TICK_MS = 10

/** The inode in an image for each file of a real directory. */
export type InodeMap = Map<FileId, Inode>

/** Sockets and pipes are left out. */
export function readImage(
  root: string,
  contentsOf: (path: string, stats: BigIntStats) => SparseFile = readFile,
): Image {
  const image = new Image()
  const inodes: InodeMap = new Map()
  const read = (dir: string, parent: Inode): void => {
    for (const entry of readdirSync(dir, {withFileTypes: true})) {
      if (!entry.isDirectory() && !entry.isFile() && !entry.isSymbolicLink()) continue
      const path = `${dir}/${entry.name}`
      const stats = lstatSync(path, {bigint: true})
      const inode = inodes.get(idOf(stats)) ?? inodes.size + 1
      inodes.set(idOf(stats), inode)
      image.directory(parent).set(entry.name, inode)
      if (entry.isFile()) image.set(inode, contentsOf(path, stats))
      else image.set(inode, entry.isDirectory() ? new Map() : readlinkSync(path))
      image.modes.set(inode, Number(stats.mode) & 0o777)
      if (entry.isDirectory()) read(path, inode)
    }
  }
  read(root, ROOT)
  return image
}

/** The first path at which a real directory differs from an image. The contents of `ignored` files may. */
export function differenceOnDisk(
  image: Image,
  root: string,
  ignored?: ReadonlySet<Inode>,
  restored?: RestoredFiles,
): string | undefined {
  const expected = entriesAt(image, root)
  const found = readImage(root, (path, stats) => {
    const {inode = ROOT, content} = expected.get(path) ?? {}
    if (!(content instanceof SparseFile)) return readFile(path)
    return ignored?.has(inode) || holds(path, stats, content, restored) ? content : readFile(path)
  })
  return image.differenceFrom(found, ignored)
}

/** Makes `root` equal to the image, and writes only the files that differ. No process may be using it. */
export function writeImage(image: Image, root: string, restored?: RestoredFiles): InodeMap {
  const entries = entriesAt(image, root)
  const removeOthers = (dir: string): void => {
    for (const name of readdirSync(dir)) if (!entries.has(`${dir}/${name}`)) remove(`${dir}/${name}`)
  }
  removeOthers(root)
  const inodes: InodeMap = new Map([[idOf(lstatSync(root, {bigint: true})), ROOT]])
  const written = new Map<Inode, string>()
  const files: FilesByPath = new Map()
  const time = new Date(Date.now() - TICK_MS)
  for (const [path, {inode, content}] of entries) {
    // The owner keeps access, because chmod is not traced and the mode may be that of a later time.
    const mode = (image.modes.get(inode) ?? 0) | (content instanceof Map ? 0o700 : 0o600)
    const first = written.get(inode)
    let stats = lstatSync(path, {bigint: true, throwIfNoEntry: false})
    if (!stats || first || !canKeep(path, stats, content, mode, restored)) {
      if (stats) remove(path)
      create(path, content, mode, first)
      stats = lstatSync(path, {bigint: true})
    } else if (content instanceof Map) removeOthers(path)
    // A program may act on the age of a file, which must not depend on the states that were restored before.
    if (typeof content !== 'string') utimesSync(path, time, time)
    if (restored && content instanceof SparseFile) files.set(path, {ino: stats.ino, contents: content.copy()})
    written.set(inode, path)
    inodes.set(idOf(stats), inode)
  }
  restored?.record(root, files, time.getTime())
  return inodes
}

function entriesAt(image: Image, root: string): Map<string, {inode: Inode; content: Content}> {
  return new Map(Array.from(image.walk(), entry => [`${root}/${entry.path}`, entry]))
}

function canKeep(path: string, stats: BigIntStats, content: Content, mode: number, restored?: RestoredFiles): boolean {
  if (typeof content === 'string' || (Number(stats.mode) & 0o7777) !== mode) return false
  if (content instanceof Map) return stats.isDirectory()
  if (!stats.isFile() || stats.nlink !== 1n) return false
  return restored?.contentsOf(path, stats)?.equals(content) ?? (!isMostlyHoles(content) && holds(path, stats, content))
}

function holds(path: string, stats: BigIntStats, file: SparseFile, restored?: RestoredFiles): boolean {
  return (
    Number(stats.size) === file.size && (restored?.contentsOf(path, stats)?.equals(file) ?? hasContents(path, file))
  )
}

function create(path: string, content: Content, mode: number, linkedTo: string | undefined): void {
  if (content instanceof Map) mkdirSync(path, {mode: 0o700})
  else if (typeof content === 'string') symlinkSync(content, path)
  else if (linkedTo) linkSync(linkedTo, path)
  else createFile(path, content)
  if (typeof content !== 'string') chmodSync(path, mode)
}

function remove(path: string): void {
  rmSync(path, {recursive: true, force: true})
}
