import fs from 'node:fs'
import {systemCode} from '../../errors.ts'
import type {ReadOnlyFiles} from '../ports.ts'

const {O_NOFOLLOW, O_NONBLOCK, O_RDONLY} = fs.constants

/**
 * The real file system, for reading only. Links are not followed, and only regular files are read (O_NONBLOCK, because
 * opening a FIFO would wait for its writer).
 */
export const nodeFiles: ReadOnlyFiles = {
  list(dir) {
    try {
      return fs.readdirSync(dir)
    } catch (error) {
      if (systemCode(error) === 'ENOENT' || systemCode(error) === 'ENOTDIR') return []
      throw error
    }
  },

  stat(path) {
    try {
      const found = fs.lstatSync(path)
      return {kind: found.isFile() ? 'file' : found.isDirectory() ? 'directory' : 'other', size: found.size}
    } catch (error) {
      if (systemCode(error) === 'ENOENT' || systemCode(error) === 'ENOTDIR') return undefined
      throw error
    }
  },

  readAt(path, at, into) {
    const fd = fs.openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK)
    try {
      if (!fs.fstatSync(fd).isFile()) throw new Error(`${path} is not a regular file`)
      let got = 0
      while (got < into.length) {
        const n = fs.readSync(fd, into, got, into.length - got, at + got)
        if (n === 0) break
        got += n
      }
      return got
    } finally {
      fs.closeSync(fd)
    }
  },
}
