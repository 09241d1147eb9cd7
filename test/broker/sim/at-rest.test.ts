import {describe, expect, it} from 'vitest'
import {fromUtf8, utf8} from '../../../src/base/bytes.ts'
import type {Connection, ConnectionHandlers} from '../../../src/base/io/ports.ts'
import {Inflights} from '../../../src/broker/raft/inflights.ts'
import {Progress} from '../../../src/broker/raft/progress.ts'
import {waitsFor} from '../../../src/broker/sim/at-rest.ts'
import {Watcher} from '../../../src/broker/sim/watcher.ts'
import {testCaseNamed} from '../../../src/workloads/conformance/test-cases.ts'
import {described} from '../../helpers/described.ts'

describe('a cluster at rest', () => {
  it('sim: a scene that does not exist is refused', () => {
    expect(() => testCaseNamed('batches are repeatd')).toThrowErrorMatchingInlineSnapshot(
      `[ChronikError: Unknown conformance test case "batches are repeatd".]`,
    )
  })

  it('sim: a leader that waits for an answer, or has something left to send, is told from one at rest', () => {
    const member = (match: number, next: number, underWay = 0): Progress => {
      const progress = new Progress(2, next, false, new Inflights(9, 0))
      progress.becomeReplicate()
      Object.assign(progress, {match, next})
      for (let n = 0; n < underWay; n++) progress.inflights.add(match, 1)
      return progress
    }
    const waits = (progress: Progress) => waitsFor({raft: {lastIndex: 7, progress: new Map([[2, progress]])}})
    expect(waits(member(7, 8))).toBeUndefined()
    expect([member(6, 8), member(7, 7), member(7, 8, 1)].map(waits)).toEqual([2, 2, 2])
  })

  it('sim: a node that tells its watchers something else than its state is seen', async () => {
    const group = {group: 'orders/0', role: 'leader', commit: 3, voters: [1, 2, 3]}
    let say = (_reply: object): void => {}
    let close = (): void => {}
    const connection = {
      on: ({closed, data, open}: ConnectionHandlers) => {
        close = closed
        say = reply => data(utf8(`${JSON.stringify(reply)}\n`))
        open?.()
      },
      write: ([line]: readonly Uint8Array[]) => {
        const {id} = JSON.parse(fromUtf8(line)) as {id: number}
        queueMicrotask(() => say({id, ok: {node: 1, groups: [group]}}))
      },
    } as unknown as Connection
    const watcher = new Watcher(connection)
    expect(await watcher.wrong()).toBeUndefined()
    say({change: {group: 'orders/0', role: 'follower', commit: 3}})
    expect(described(await watcher.wrong())).toMatchInlineSnapshot(
      `"n1 reported that role of orders/0 is follower; it is leader"`,
    )
    for (const _ of [2, 3]) say({change: {group: 'orders/0', role: 'follower', commit: 3}})
    expect(described(await watcher.wrong())).toMatchInlineSnapshot(
      `"a monitor repeatedly receives the same state for orders/0"`,
    )
    close()
    expect(described(await watcher.wrong())).toMatchInlineSnapshot(`"a running node closed its monitor's connection"`)
  })
})
