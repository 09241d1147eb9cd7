import {type BigIntStats, lstatSync} from 'node:fs'

/** `DEVICE-INODE`. An inode number is unique only within its file system, and may exceed 2^53. */
export type FileId = `${bigint}-${bigint}`

export function idOf({dev, ino}: Pick<BigIntStats, 'dev' | 'ino'>): FileId {
  return `${BigInt.asUintN(64, dev)}-${BigInt.asUintN(64, ino)}` as FileId
}

/** Undefined: nothing is at this path. */
export function idAt(path: string): FileId | undefined {
  try {
    return idOf(lstatSync(path, {bigint: true}))
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw error
  }
}

/** The id of the copy that the journal made of the file that this name change removed (COPIES in native/journal.h). */
export function idOfCopy(change: number): FileId {
  return idOf({dev: 2n ** 64n - 1n, ino: BigInt(change)})
}
