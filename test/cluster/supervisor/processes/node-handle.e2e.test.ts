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
