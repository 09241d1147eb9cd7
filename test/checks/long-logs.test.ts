import {describe, expect, it} from 'vitest'
import {logsMatch} from '../../src/checks/definitions/logs.ts'
import type {DiskReading} from '../../src/checks/evidence.ts'
import {EntrySums} from '../../src/engines/disk/entry-sums.ts'
import {about, disk, evidence, onDisk} from './evidence.ts'

const LENGTH = 30_000

/** A log of so many entries, of which only the newest have a sum each; entry `other` holds other bytes. */
function copy(node: number, o: {other?: number; firstIndex?: number; lastIndex?: number} = {}): DiskReading {
  const {firstIndex = 1, lastIndex = LENGTH} = o
  const sums = new EntrySums(Number.POSITIVE_INFINITY)
  for (let index = firstIndex; index <= lastIndex; index++) {
    const crc32 = index === o.other ? 1 : index * 31
    sums.append({index, crc32})
  }
  const hardState = {term: 1, vote: 1, commit: lastIndex, file: 'f', at: 0, bytes: 1}
  const terms = [{from: firstIndex, term: 1}]
  return disk(node, {groups: [onDisk({firstIndex, lastIndex, terms, hardState, sums: sums.found})]})
}

describe('logs so long that of old entries only sums of blocks are kept', () => {
  const judge = (...disks: DiskReading[]) => logsMatch.judge(evidence({disks}), about)

  it('are the same when their entries are, also where one begins later or ends earlier', () => {
    expect(judge(copy(1), copy(2), copy(3, {firstIndex: 5_000, lastIndex: 29_500})).result).toBe('pass')
  })

  it.each([2, 5_000, 15_000, 29_999])('differ when entry %d does', other => {
    expect(judge(copy(1), copy(2, {other})).result).toBe('fail')
  })
})
