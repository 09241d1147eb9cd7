import {expect, it} from 'vitest'
import {DiskHistory} from '../../../../../src/disk/power-loss/states/disk-history.ts'
import {type FileOperation, markerRecord, parseRecords} from '../../../../../src/disk/tracer/records.ts'
import {ClusterTimeline} from '../../../../../src/search/crash/subjects/cluster/cluster-timeline.ts'

const [BLANK] = parseRecords(markerRecord('write'))
const FAILED_SYNC = {kind: 'fsync', error: 5, isInjected: true} as const

it('gives each error of a series its own operations, and only the pages of its own failed fsync', () => {
  const disk = new DiskHistory()
  const write = (at: number) => ({kind: 'write', at, length: 1, data: Buffer.from('x')}) as const
  const operations: Partial<FileOperation>[] = [write(0), FAILED_SYNC, {kind: 'fsync'}, write(1), FAILED_SYNC, write(2)]
  for (const [nth, fields] of operations.entries())
    disk.add({...BLANK, path: 'log', beganMs: 10 * nth + 1, endedMs: 10 * nth + 2, ...fields})
  const run = new ClusterTimeline(new Map([[1, disk]]))
  const partOf = (fromMs: number, toMs: number) => {
    const part = ClusterTimeline.partOf(run, {node: 1, fromMs, toMs, calls: [], tag: run.tag})
    return [part.ownSteps(1), part.disk(1).failedWritesAt(Infinity)].map(steps => steps.map(({index}) => index))
  }
  expect(partOf(25, 45)).toEqual([[3, 4], [3]])
  expect(partOf(0, 15)).toEqual([[0, 1], [0]])
})
