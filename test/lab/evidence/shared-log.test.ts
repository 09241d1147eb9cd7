import {describe, expect, it} from 'vitest'
import type {GroupState} from '../../../src/base/contracts/node-state.ts'
import {type DiskLogs, SharedLogs} from '../../../src/lab/evidence/shared-log.ts'
import {group} from '../../checks/evidence.ts'

const LOG = 'orders/0'

type Told = Partial<GroupState> & {node: number}

/** Nodes that tell of one log, and the values that lie on the disk of each node, from index 1 or from `from` on. */
function shared(told: readonly Told[], onDisk: Record<number, {values: string[]; from?: number}>) {
  const read = (node: number): DiskLogs => {
    const disk = onDisk[node]
    if (!disk) return {groups: [], eachRecord: () => undefined}
    const {values, from = 1} = disk
    const records = values.map((value, i) => ({index: i + 1, offset: i, value})).slice(from - 1)
    return {
      groups: [{group: LOG, lastIndex: values.length, terms: [{from, term: 1}]}],
      eachRecord: (_, range, begin) => {
        const take = begin()
        for (const record of records) if (record.index >= range.from && record.index <= range.to) take(record)
      },
    }
  }
  return new SharedLogs(
    told.map(({node, ...state}) => ({node, groups: [group({group: LOG, firstIndex: 1, voters: [1, 2, 3], ...state})]})),
    read,
  )
}

describe('the part of a log that nodes share', () => {
  const two = [
    {node: 1, commit: 3, synced: 3},
    {node: 2, commit: 3, synced: 3},
  ]

  it('ends where one of them has synced nothing more yet, though it knows of more that is committed', () => {
    const logs = shared([two[0], {...two[1], synced: 2}], {1: {values: ['a', 'b', 'c']}, 2: {values: ['a', 'b']}})
    expect(logs.hashOf(1)).toBe(logs.hashOf(2))
  })

  it('begins behind what one of them has compacted', () => {
    const disks = {1: {values: ['a', 'b', 'c']}, 2: {values: ['a', 'b', 'c'], from: 2}}
    const logs = shared([two[0], {...two[1], firstIndex: 2}], disks)
    expect(logs.hashOf(1)).toBe(logs.hashOf(2))
  })

  it('tells an entry that is another one, and a log that is missing', () => {
    const logs = shared(two, {1: {values: ['a', 'b', 'c']}, 2: {values: ['a', 'x', 'c']}})
    expect(logs.hashOf(1)).not.toBe(logs.hashOf(2))
    // A replica by its members, which tells nothing of the log, and has none on its disk.
    expect(logs.hashOf(3)).not.toBe(logs.hashOf(1))
  })
})

describe('a node without a replica of a log', () => {
  const three = [1, 2, 3].map(node => ({node, commit: 2, synced: 2}))

  it('has the same hash as those who hold it, when they agree', () => {
    const logs = shared(three, {1: {values: ['a', 'b']}, 2: {values: ['a', 'b']}, 3: {values: ['a', 'b']}})
    expect(new Set([1, 2, 3, 4, 5].map(n => logs.hashOf(n))).size).toBe(1)
  })

  it('goes with the majority when one of them holds another log: only that one differs', () => {
    const logs = shared(three, {1: {values: ['a', 'x']}, 2: {values: ['a', 'b']}, 3: {values: ['a', 'b']}})
    expect(logs.hashOf(4)).toBe(logs.hashOf(2))
    expect(logs.hashOf(4)).not.toBe(logs.hashOf(1))
  })
})
