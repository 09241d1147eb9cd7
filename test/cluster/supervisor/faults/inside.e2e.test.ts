import {afterEach, beforeEach, expect, it} from 'vitest'
import type {NodeId} from '../../../../src/base/ids.ts'
import {InsideFaults} from '../../../../src/cluster/supervisor/faults/inside.ts'
import {FaultList} from '../../../../src/cluster/supervisor/faults/list.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

let dir: string
let list: FaultList

beforeEach(() => {
  dir = tempDir()
  list = new FaultList(dir, new Journal(dir), {expired: () => undefined, changed: () => undefined})
})
afterEach(() => {
  list.end('the test is over')
})

/** n1 takes no order; the disk of every other node is as it is told. */
function node(id: NodeId): NodeHandle {
  const inject = async (): Promise<unknown> => {
    if (id === 1) throw new Error('n1 does not run')
    return {freeBytes: 0}
  }
  return {config: {node: id}, running: id !== 1, inject} as unknown as NodeHandle
}

it('a node that refuses keeps nobody else’s fault unproven', async () => {
  const faults = new InsideFaults(list, node)
  const full = {do: 'disk' as const, who: {nodes: [1, 2]}, trouble: {roomBytes: 0}}
  await expect(faults.begin([node(1), node(2)], full, {name: 'test', pid: 7})).rejects.toThrow('n1 does not run')
  expect(list.all()).toMatchObject([{nodes: [2], state: 'in force', proof: expect.stringMatching(/\b0\b/)}])
})

it('a node that cannot be told that a fault is over keeps it: it is still in force, and can be healed later', async () => {
  const told: unknown[] = []
  let isPaused = false
  const n2 = {
    config: {node: 2},
    running: true,
    inject: async (order: {byMs: number}): Promise<unknown> => {
      if (isPaused) throw new Error('n2 is paused')
      told.push(order.byMs)
      return {wallMs: Date.now() + order.byMs}
    },
  } as unknown as NodeHandle
  const faults = new InsideFaults(list, () => n2)
  const moved = {do: 'clock' as const, who: {nodes: [2]}, byMs: 60_000}
  await faults.begin([n2], moved, {name: 'test', pid: 7})
  await faults.begin([n2], {...moved, byMs: 5_000}, {name: 'test', pid: 7})
  const [minute, seconds] = list.all()
  isPaused = true
  await expect(faults.heal(minute, 'clock')).rejects.toThrow('n2 is paused')
  expect(list.all()).toEqual([minute, seconds])
  isPaused = false
  await Promise.all([faults.heal(minute, 'clock'), faults.heal(seconds, 'clock')])
  expect(list.all()).toEqual([])
  expect(told).toEqual([60_000, 65_000, 5_000, 0])
})
