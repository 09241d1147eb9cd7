import {beforeEach, expect, it, vi} from 'vitest'
import type {NodeConfig} from '../../../../src/base/contracts/node-config.ts'
import type {GroupChange, NodeLive} from '../../../../src/base/contracts/node-state.ts'
import type {NodeReading} from '../../../../src/base/contracts/supervisor-protocol.ts'
import {type NodeEvents, NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'

/** A handle without a process: the test says what the node tells and answers. */
abstract class Told extends NodeHandle {
  asked = 0

  override async ask(): Promise<NodeReading> {
    this.asked++
    return {} as NodeReading
  }

  tells(group: string): void {
    this.change({group} as GroupChange)
  }

  answers(...groups: string[]): void {
    this.setState({groups: groups.map(group => ({group}))} as NodeLive)
  }

  reports(live: Partial<NodeLive>): void {
    this.setState({groups: [], ...live} as NodeLive)
  }
}

/** It has been asked because of a new group, and tells of one more before its answer. */
function asked(): Told {
  const events = {changed: vi.fn(), group: vi.fn()} as unknown as NodeEvents
  const handle: Told = Reflect.construct(Told, [{node: 1} as NodeConfig, 'n1.log', events])
  handle.answers()
  handle.tells('a/0')
  vi.runAllTimers()
  expect(handle.asked).toBe(1)
  handle.tells('a/1')
  return handle
}

beforeEach(() => {
  vi.useFakeTimers()
})

it('a node is not asked again for a new group that its answer has brought', () => {
  const handle = asked()
  handle.answers('a/0', 'a/1')
  vi.runAllTimers()
  expect(handle.asked).toBe(1)
})

it('a node is asked again for a new group that its answer lacks', () => {
  const handle = asked()
  handle.answers('a/0')
  vi.runAllTimers()
  expect(handle.asked).toBe(2)
})

/** How many changes the second of two responses publishes. */
function changesBy(first: Partial<NodeLive>, second: Partial<NodeLive>): number {
  const changed = vi.fn()
  const handle: Told = Reflect.construct(Told, [{node: 1} as NodeConfig, 'n1.log', {changed}])
  handle.reports(first)
  changed.mockClear()
  handle.reports(second)
  return changed.mock.calls.length
}

it.for<Partial<NodeLive>>([
  {isLeader: true},
  {brokersNamed: 3},
  {topics: [{name: 'a', id: '', partitions: 1}]},
  {topicsUnknown: true},
  {directoryId: 'other'},
])('a response that differs only in %j is published once', live => {
  expect([changesBy({}, live), changesBy(live, {}), changesBy(live, structuredClone(live))]).toEqual([1, 1, 0])
})

it('a response that differs only in its clocks and counters is not published', () => {
  const measured = (value: number): Partial<NodeLive> => ({
    sequence: value,
    uptimeMs: value,
    monotonicMs: value,
    connections: value,
    residentBytes: value,
    heardMs: {2: value},
    wal: {batches: value} as NodeLive['wal'],
  })
  expect(changesBy(measured(1), measured(2))).toBe(0)
})
