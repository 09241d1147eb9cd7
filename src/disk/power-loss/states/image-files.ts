// Copies an image to and from a real directory.

import {
  type BigIntStats,
  chmodSync,
  constants,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  utimesSync,
} from 'node:fs'
import {decodeName, pathBytes} from '../../../base/io/node/file-names.ts'
import {realWallMs} from '../../../base/io/node/real-time.ts'
import {type FileMetadata, readAttributes, restoreMetadata} from '../../tracer/file-metadata.ts'
import {type FileId, idOf} from '../undo/file-id.ts'
import {listInHashOrder} from './directory-order.ts'
import {createFile, hasContents, isMostlyHoles, readFile} from './file-contents.ts'
import {type Content, Image, type Inode, isSpecial, ROOT} from './image.ts'
import type {FilesByPath, RestoredFiles} from './restored-files.ts'
import {SparseFile} from './sparse-file.ts'

/** The kernel's clock for file times lags by up to this much. */
const TICK_MS = 10

/** The inode in an image for each file of a real directory. */
export type InodeMap = Map<FileId, Inode>

/** Devices are left out. */
export function readImage(root: string): Image {
  const image = readTree(root, readFile)
  const entries = [...entriesAt(image, root)].filter(([, {content}]) => typeof content !== 'string')
  for (const [at, attributes] of readAttributes(entries.map(([path]) => path)).entries())
    image.setMetadata(entries[at][1].inode, {attributes})
  return image
}

/** Without extended attributes. */
function readTree(root: string, contentsOf: (path: string, stats: BigIntStats) => SparseFile): Image {
  const image = new Image()
  const inodes: InodeMap = new Map()
  const read = (dir: string, parent: Inode): void => {
    for (const name of namesIn(dir)) {
      const path = `${dir}/${name}`
      const stats = lstatSync(pathBytes(path), {bigint: true})
      if (stats.isBlockDevice() || stats.isCharacterDevice()) continue
      const inode = inodes.get(idOf(stats)) ?? inodes.size + 1
      inodes.set(idOf(stats), inode)
      image.directory(parent).set(name, inode)
      image.modes.set(inode, modeOf(stats))
      if (stats.isSymbolicLink()) image.set(inode, decodeName(readlinkSync(pathBytes(path), 'buffer')))
      else if (stats.isDirectory()) {
        image.set(inode, new Map())
        read(path, inode)
      } else image.set(inode, stats.isFile() ? contentsOf(path, stats) : new SparseFile())
    }
  }
  read(root, ROOT)
  return image
}

function namesIn(dir: string): string[] {
  return readdirSync(pathBytes(dir), 'buffer').map(decodeName)
}

/** As an image has it. */
function modeOf({mode}: BigIntStats): number {
  return isSpecial(Number(mode)) ? Number(mode) : Number(mode) & ~constants.S_IFMT
}

/** The first path at which a real directory differs from an image. The contents of `ignored` files may. */
export function differenceOnDisk(
  image: Image,
  root: string,
  ignored?: ReadonlySet<Inode>,
  restored?: RestoredFiles,
): string | undefined {
  const expected = entriesAt(image, root)
  const found = readTree(root, (path, stats) => {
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
    for (const name of namesIn(dir)) if (!entries.has(`${dir}/${name}`)) remove(`${dir}/${name}`)
  }
  removeOthers(root)
  const inodes: InodeMap = new Map([[idOf(lstatSync(root, {bigint: true})), ROOT]])
  const written = new Map<Inode, string>()
  const files: FilesByPath = new Map()
  const time = new Date(realWallMs() - TICK_MS)
  const hasAttributes = image.attributes.size > 0 || restored?.hasAttributes === true
  const metadata: Array<FileMetadata & {inode: Inode}> = []
  for (const [path, {inode, content}] of entries) {
    // chronik must be able to read each file, and to remove it.
    const mode = (image.modes.get(inode) ?? 0o600) | (content instanceof Map ? 0o700 : 0o400)
    const first = written.get(inode)
    let stats = lstatSync(pathBytes(path), {bigint: true, throwIfNoEntry: false})
    const isKept = stats !== undefined && !first && canKeep(path, stats, content, mode, restored)
    if (stats && !isKept) remove(path)
    if ((hasAttributes && typeof content !== 'string') || (isSpecial(mode) && !isKept))
      metadata.push({path, inode, mode, attributes: image.attributes.get(inode)})
    if (isSpecial(mode) && !isKept) continue
    if (!stats || !isKept) {
      create(path, content, mode, first)
      stats = lstatSync(pathBytes(path), {bigint: true})
    } else if (content instanceof Map) removeOthers(path)
    // A program may act on the age of a file, which must not depend on the states that were restored before.
    if (typeof content !== 'string') utimesSync(pathBytes(path), time, time)
    if (restored && content instanceof SparseFile) files.set(path, {ino: stats.ino, contents: content.copy()})
    written.set(inode, path)
    inodes.set(idOf(stats), inode)
  }
  restoreMetadata(metadata)
  if (restored?.isInMemory(root))
    for (const [path, {content}] of entries) if (content instanceof Map && content.size > 1) listInHashOrder(path)
  for (const {path, inode, mode} of metadata)
    if (isSpecial(mode)) inodes.set(idOf(lstatSync(pathBytes(path), {bigint: true})), inode)
  if (restored) restored.hasAttributes = hasAttributes
  restored?.record(root, files, time.getTime())
  return inodes
}

function entriesAt(image: Image, root: string): Map<string, {inode: Inode; content: Content}> {
  return new Map(Array.from(image.walk(), entry => [`${root}/${entry.path}`, entry]))
}

function canKeep(path: string, stats: BigIntStats, content: Content, mode: number, restored?: RestoredFiles): boolean {
  if (typeof content === 'string' || modeOf(stats) !== mode) return false
  if (isSpecial(mode)) return true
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
  if (content instanceof Map) mkdirSync(pathBytes(path), {mode: 0o700})
  else if (typeof content === 'string') symlinkSync(pathBytes(content), pathBytes(path))
  else if (linkedTo) linkSync(pathBytes(linkedTo), pathBytes(path))
  else createFile(path, content)
  if (typeof content !== 'string') chmodSync(pathBytes(path), mode)
}

function remove(path: string): void {
  rmSync(pathBytes(path), {recursive: true, force: true})
}
