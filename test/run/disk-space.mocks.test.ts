import {describe, expect, it, vi} from 'vitest'
import type {HostLine} from '../../src/lab/run-events.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {DiskSpace} from '../../src/run/disk-space.ts'
import {sample} from '../report/sample-report.ts'

const RUN_DIR = '/runs/one'
const disks = vi.hoisted(() => ({isFull: (_dir: string): boolean => false}))
vi.mock('node:fs', async original => ({
  ...(await original<typeof import('node:fs')>()),
  statfsSync: (dir: string) => {
    const free = disks.isFull(dir) ? 0 : 1e6
    return {bsize: 4_096, blocks: 1e7, bfree: free, bavail: free, files: 0, ffree: 0}
  },
}))

const report = sample('fail')
const [verdict] = verdictsOf(report).filter(({result}) => result === 'fail')
const FAILURE: HostLine = {say: 'verdict', step: 1, verdict}

/** `full`: which disks are full before the failure, and which after it. */
function judge(full: Array<typeof disks.isFull>): void {
  const space = new DiskSpace({}, RUN_DIR)
  disks.isFull = full[0]
  space.look()
  disks.isFull = () => false
  space.take(FAILURE)
  disks.isFull = full[1]
  space.look()
  space.requireRoom(report)
}

describe('a failure and a full disk', () => {
  it("has no verdict if the nodes' disk was full before it, even for a moment", () => {
    expect(() => judge([() => true, () => false])).toThrow(
      expect.objectContaining({code: 'CHRONIK_DISK_FULL', exitCode: 4}),
    )
  })

  it('stands if that disk became full only afterwards', () => {
    expect(() => judge([() => false, () => true])).not.toThrow()
  })

  it('stands if only the disk of the reports was full', () => {
    expect(() => judge([dir => dir === RUN_DIR, dir => dir === RUN_DIR])).not.toThrow()
  })
})
