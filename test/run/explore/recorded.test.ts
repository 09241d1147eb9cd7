import {describe, expect, it} from 'vitest'
import type {ActionRecord} from '../../../src/cluster/faults/action-record.ts'
import type {Action} from '../../../src/cluster/faults/catalogue.ts'
import {recordedIncidents} from '../../../src/run/explore/recorded.ts'

const ALL = [1, 2, 3]

/** n2 leads. */
function record(atMs: number, action: Action, nodes: number[], available = ALL): ActionRecord {
  const cluster = {
    leader: 2,
    replicas: ALL,
    clusterSize: 3,
    isPartition: false,
    available,
    wasHealthy: available === ALL,
  }
  return {action, atMs, doneAtMs: atMs, nodes, faults: [`f${atMs}`], ...cluster}
}

describe('recorded actions', () => {
  it('become roles and references, with long pauses shortened', () => {
    const records = [
      record(0, {do: 'partition', who: {nodes: [3]}}, [3]),
      record(300, {do: 'kill', who: {nodes: [2]}}, [2], [1, 2]),
      record(90_000, {do: 'heal', faults: ['f0']}, [3], [1]),
      record(90_000, {do: 'start', who: {nodes: [2]}}, [2], [1, 3]),
    ]
    expect(recordedIncidents(records, 5_000)).toEqual([
      [
        {do: 'partition', who: 'follower', name: 'a'},
        {afterMs: 300, do: 'kill', who: 'leader', name: 'b'},
        {afterMs: 5_000, do: 'undo', step: 'a'},
        {do: 'start', who: {of: 'b'}},
      ],
    ])
  })

  it('keep the restart order relative to the old leader', () => {
    const starts = [3, 2].map(node => record(1, {do: 'start', who: {nodes: [node]}}, [node], []))
    const [steps] = recordedIncidents([record(0, {do: 'kill', who: {role: 'all'}}, ALL), ...starts], 5_000)
    expect(steps).toMatchObject([{who: 'all'}, {who: {of: 'a', nth: 2}}, {who: {of: 'a', nth: 0}}])
  })

  it('begin a new incident on a healthy cluster, and let timed faults run out', () => {
    const records = [
      record(0, {do: 'pause', who: {role: 'random'}, forMs: 8_000}, [1]),
      record(20_000, {do: 'stop', who: {nodes: [1, 3]}}, [1, 3]),
    ]
    expect(recordedIncidents(records, 5_000)).toEqual([
      [
        {do: 'pause', who: 'follower', forMs: 8_000},
        {afterMs: 8_000, do: 'wait'},
      ],
      [{do: 'stop', who: 'followers'}],
    ])
  })
})
