// Copies an image to and from a real directory.
import {
  chmodSync,
  closeSync,
  ftruncateSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  rmSync,
  symlinkSync,
  writevSync,
} from 'node:fs'
import {join} from 'node:path'
import {type FileId, idOf} from '../../io/node/undo-journal/file-id.ts'
import {Image, type Inode, ROOT} from './image.ts'
import {SparseFile} from './sparse-file.ts'

const CHUNK_BYTES = 1 << 20

/** The inode in an image for each file of a real directory. */
export type InodeMap = Map<FileId, Inode>

function idAt(path: string): FileId {
  return idOf(lstatSync(path, {bigint: true}))
}

/** Sockets and pipes are left out. */
export function readImage(root: string): Image {
  const image = new Image()
  const inodes: InodeMap = new Map()
  const read = (dir: string, parent: Inode): void => {
    for (const entry of readdirSync(dir, {withFileTypes: true})) {
      if (!entry.isDirectory() && !entry.isFile() && !entry.isSymbolicLink()) continue
      const path = join(dir, entry.name)
      const inode = inodes.get(idAt(path)) ?? inodes.size + 1
      inodes.set(idAt(path), inode)
      image.directory(parent).set(entry.name, inode)
      image.set(inode, entry.isDirectory() ? new Map() : entry.isFile() ? readFile(path) : readlinkSync(path))
      image.modes.set(inode, lstatSync(path).mode & 0o777)
      if (entry.isDirectory()) read(path, inode)
    }
  }
  read(root, ROOT)
  return image
}

export function readFile(path: string): SparseFile {
  const file = new SparseFile()
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES)
  const fd = openSync(path, 'r')
  try {
    for (let read = readSync(fd, chunk); read > 0; read = readSync(fd, chunk))
      file.write(file.size, chunk.subarray(0, read))
    return file
  } finally {
    closeSync(fd)
  }
}

/** Replaces everything in `root`. */
export function writeImage(image: Image, root: string): InodeMap {
  for (const name of readdirSync(root)) rmSync(join(root, name), {recursive: true, force: true})
  const inodes: InodeMap = new Map([[idAt(root), ROOT]])
  const written = new Map<Inode, string>()
  for (const {path: name, inode, content} of image.walk()) {
    const [path, first] = [join(root, name), written.get(inode)]
    if (content instanceof Map) mkdirSync(path, {mode: 0o700})
    else if (typeof content === 'string') symlinkSync(content, path)
    else if (first) linkSync(first, path)
    else writeFile(path, content)
    const mode = image.modes.get(inode)
    // The owner keeps access, because chmod is not traced and the mode may be that of a later time.
    if (mode && typeof content !== 'string') chmodSync(path, mode | (content instanceof Map ? 0o700 : 0o600))
    written.set(inode, path)
    inodes.set(idAt(path), inode)
  }
  return inodes
}

function writeFile(path: string, file: SparseFile): void {
  const fd = openSync(path, 'wx', 0o600)
  try {
    for (const {at, pages} of file.extents()) {
      const bytes = pages.reduce((sum, page) => sum + page.length, 0)
      if (writevSync(fd, pages, at) < bytes) throw new Error(`${path}: no space left on the device`)
    }
    ftruncateSync(fd, file.size)
  } finally {
    closeSync(fd)
  }
}
