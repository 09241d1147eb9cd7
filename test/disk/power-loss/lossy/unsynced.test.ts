import fs from 'node:fs'
import {syncBuiltinESMExports} from 'node:module'
import {afterEach, beforeEach, expect, it, vi} from 'vitest'
import {readSideLog, SideLog} from '../../../../src/disk/power-loss/lossy/unsynced.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})
afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

/** The next write to a file takes no more than half of the bytes; and the one after that finds no room at all. */
function nearlyFull({thenFull = false} = {}): void {
  const write = fs.writeSync as (fd: number, bytes: Buffer, from: number, length: number) => number
  let writes = 0
  const short = (fd: number, data: string | Buffer, from = 0, length = Buffer.from(data).length - from): number => {
    writes++
    if (writes === 2 && thenFull) throw Object.assign(new Error('ENOSPC'), {code: 'ENOSPC'})
    return write(fd, Buffer.from(data), from, writes === 1 ? Math.ceil(length / 2) : length)
  }
  vi.spyOn(fs, 'writeSync').mockImplementation(short as never)
  syncBuiltinESMExports()
}

it('a sync is remembered to its last byte, though the disk took half of that line at first', () => {
  const log = new SideLog(dir)
  log.write({is: 1, kind: 'file', path: 'a'})
  log.write({n: 1, append: 1, at: 0, bytes: 5})
  nearlyFull()
  log.write({synced: 1, upTo: 1})
  expect(readSideLog(dir).clean).toBe(true)
})

it('what follows a line that found no room is read', () => {
  const log = new SideLog(dir)
  log.write({is: 1, kind: 'file', path: 'a'})
  log.write({n: 1, append: 1, at: 0, bytes: 5})
  nearlyFull({thenFull: true})
  expect(() => log.write({n: 2, append: 1, at: 5, bytes: 5})).toThrow('ENOSPC')
  log.write({synced: 1, upTo: 1})
  expect(readSideLog(dir).clean).toBe(true)
})
