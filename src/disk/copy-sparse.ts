import {
  closeSync,
  constants,
  copyFileSync,
  cpSync,
  fchmodSync,
  fstatSync,
  ftruncateSync,
  lstatSync,
  openSync,
  writeSync,
} from 'node:fs'
import {open} from 'node:fs/promises'
import {dataBlocks} from './data-blocks.ts'

/** Smaller files are not worth a search for zeros. */
const LARGE_BYTES = 1 << 20

/**
 * Copies a file, and leaves holes in place of its blocks of zeros. Brokers preallocate their logs, so that a file of
 * 64 MB may hold a few kilobytes.
 */
export function copySparse(source: string, target: string): void {
  const from = openSync(source, 'r')
  try {
    const {mode, size} = fstatSync(from)
    if (size < LARGE_BYTES) copyFileSync(source, target, constants.COPYFILE_FICLONE)
    else copyBlocks(from, target, {mode, size})
  } finally {
    closeSync(from)
  }
}

/** Copies a folder with `copySparse`. Symbolic links are copied as they are. */
export function copySparseTree(source: string, target: string): void {
  const copyUnlessFile = (from: string, to: string): boolean => {
    if (!lstatSync(from).isFile()) return true
    copySparse(from, to)
    return false
  }
  cpSync(source, target, {recursive: true, verbatimSymlinks: true, filter: copyUnlessFile})
}

/** Leaves holes in place of the chunks of zeros. `beforeWrite` gets the length of each other chunk. */
export async function writeWithHoles(
  chunks: AsyncIterable<Buffer>,
  path: string,
  beforeWrite: (bytes: number) => void,
): Promise<void> {
  // `wx` rejects a duplicate name or an existing file, and never follows a link.
  const file = await open(path, 'wx', 0o600)
  try {
    let size = 0
    for await (const chunk of chunks) {
      if (!chunk.equals(Buffer.alloc(chunk.length))) {
        beforeWrite(chunk.length)
        for (let done = 0; done < chunk.length; )
          done += (await file.write(chunk, done, chunk.length - done, size + done)).bytesWritten
      }
      size += chunk.length
    }
    await file.truncate(size)
  } finally {
    await file.close()
  }
}

function copyBlocks(from: number, target: string, {mode, size}: {mode: number; size: number}): void {
  const to = openSync(target, 'w', mode)
  try {
    for (const {at, block} of dataBlocks({fd: from, size}))
      for (let done = 0; done < block.length; ) done += writeSync(to, block, done, block.length - done, at + done)
    ftruncateSync(to, Math.min(size, fstatSync(from).size))
    fchmodSync(to, mode)
  } finally {
    closeSync(to)
  }
}
