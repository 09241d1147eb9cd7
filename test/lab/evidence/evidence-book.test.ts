import {describe, expect, it} from 'vitest'
import type {ActionResult} from '../../../src/base/contracts/action.ts'
import type {ClusterSnapshot} from '../../../src/base/contracts/supervisor-protocol.ts'
import {runCheck} from '../../../src/checks/check.ts'
import {CHECKS} from '../../../src/checks/definitions/index.ts'
import type {Action} from '../../../src/cluster/faults/catalogue.ts'
import {EvidenceBook} from '../../../src/lab/evidence/evidence-book.ts'
import {about, Book} from '../../checks/evidence.ts'

/** Three nodes, of which these are dead. */
function picture(...dead: number[]): ClusterSnapshot {
  const nodes = [1, 2, 3].map(id => ({id, state: dead.includes(id) ? 'killed' : 'up', incarnation: `old${id}`}))
  return {nodes, quorum: 2} as unknown as ClusterSnapshot
}

describe('the evidence of a kill', () => {
  const order: Action = {do: 'kill', who: {nodes: [2, 3]}}
  const before = new Map([1, 2, 3].map(id => [id, `old${id}`]))
  const result: ActionResult = {
    // Measured from each signal on: how long the order had to wait before is not in it.
    did: [2, 3].map(node => ({node, outcome: 'applied', effect: 'killed', afterMs: 6})),
    lines: [],
    next: [],
  }

  it('is in force once all of them were seen dead: the order may have waited, and what lived until then took writes', () => {
    let nowMs = 0
    const book = new EvidenceBook(() => nowMs)
    for (const [atMs, dead] of [
      [0, []],
      [3_000, [2]],
      [3_100, [2, 3]],
      [3_200, [2, 3]],
    ] as const) {
      nowMs = atMs
      book.recordSnapshot(picture(...dead))
    }
    book.acted(order, result, {atMs: 1_000, doneAtMs: 9_000, before, snapshot: picture(2, 3)})
    expect(book.evidence.faults).toMatchObject([{landed: true, atMs: 1_000, landedAtMs: 3_100}])
    const {operations} = new Book().sent('a', 0, {invokedAtMs: 2_000, endedAtMs: 2_010})
    const judged = (invokedAtMs: number): string | undefined => {
      const check = CHECKS.get('nothing-without-quorum')
      const history = operations.map(o => ({...o, invokedAtMs, endedAtMs: invokedAtMs + 10}))
      return check && runCheck(check, {...book.evidence, history}, about, '').result
    }
    expect([judged(2_000), judged(3_050), judged(3_150)]).toEqual(['unknown', 'unknown', 'fail'])
  })
})

describe('the evidence of a restart', () => {
  it('is a new life: a node that is still the process that it was has not been restarted', () => {
    const book = new EvidenceBook(() => 0)
    const before = new Map([[1, 'old1']])
    const result: ActionResult = {did: [{node: 1, outcome: 'applied', effect: 'started'}], lines: [], next: []}
    const restarted = (incarnation: string) => {
      const snapshot = {nodes: [{id: 1, state: 'up', incarnation}]} as unknown as ClusterSnapshot
      book.acted({do: 'restart', who: {nodes: [1]}}, result, {atMs: 1, doneAtMs: 2, before, snapshot})
      return book.evidence.faults.at(-1)?.landed
    }
    expect([restarted('new1'), restarted('old1')]).toEqual([true, false])
  })
})

describe('the evidence of a node that ends itself', () => {
  const crashed = (detail: string, sinceWallMs: number): ClusterSnapshot =>
    ({nodes: [{id: 1, state: 'CRASHED', detail, sinceWallMs}], quorum: 1}) as unknown as ClusterSnapshot

  it('its disk was ordered to fail: ending is what it has to do, and only that', () => {
    const book = new EvidenceBook(() => 0)
    const judged = (): string | undefined => {
      const check = CHECKS.get('no-unexpected-exit')
      return check && runCheck(check, book.evidence, about, '').result
    }
    book.beforeAction({do: 'disk', who: {nodes: [1]}, trouble: {eio: {on: 'sync', times: 1}}})
    book.recordSnapshot(crashed('exit 74', 1))
    expect(judged()).toBe('pass')
    book.recordSnapshot(crashed('exit 70', 2))
    expect(judged()).toBe('fail')
  })

  it('an external broker may exit with any code after an injected error', () => {
    const book = new EvidenceBook(() => 0)
    const snapshot = crashed('exit 1', 1)
    snapshot.nodes[0].failure = {diskError: 'fsync log fails with EIO', output: {lines: [], at: 0, isError: false}}
    book.recordSnapshot(snapshot)
    expect(book.evidence.exits).toMatchObject([{asked: false, afterDiskError: true}])
  })

  it('nobody made its disk fail: it died by itself', () => {
    const book = new EvidenceBook(() => 0)
    book.recordSnapshot(crashed('exit 74', 1))
    expect(book.evidence.exits).toMatchObject([{asked: false, how: 'CRASHED (exit 74)'}])
  })
})
