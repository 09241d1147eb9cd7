import {describe, expect, it} from 'vitest'
import {RenewedTopics} from '../../../src/broker/sim/renewed-topics.ts'
import type {Operation} from '../../../src/checks/evidence.ts'

const OLD = 'again-0@1111111111111111'
const NEW = 'again-0@2222222222222222'

/** What is said of a history; the first topic is deleted, and the second one there, last known at 50 and 100 ms. */
function said(written: Record<string, string[]>, operations: Array<Partial<Operation>>) {
  const writtenTo = new Map(Object.entries(written).map(([value, to]) => [value, new Set(to)]))
  const topics = new RenewedTopics(new Set(['again-0']), writtenTo)
  topics.drains([`${NEW}/0`], operations.length)
  const found: string[] = []
  const base = {process: 'c1', topic: 'again-0', partition: 0, invokedAtMs: 10, endedAtMs: 20, result: 'ok' as const}
  const history = operations.map((o, n) => ({...base, number: n + 1, ...o}) as Operation)
  const judged = topics.judged(history, {
    isDeleted: topic => topic === OLD,
    lastKnownMs: topic => (topic === OLD ? 50 : 100),
    fail: (check, text) => found.push(`${check} ${text}`),
  })
  return {found, history: judged.history.map(o => o.topic), gone: judged.gone.map(o => o.topic)}
}

describe('topics that are deleted and made again', () => {
  it('history: a send and a read belong to the topic in whose log the record stands', () => {
    const send = (value: string): Partial<Operation> => ({do: 'send', value, acks: -1})
    const read = (value: string): Partial<Operation> => ({do: 'read', records: [{offset: 0, value}]})
    const {found, history, gone} = said({a: [OLD], b: [NEW]}, [send('a'), send('b'), read('a'), read('b')])
    expect({found, history, gone}).toEqual({found: [], history: [NEW, NEW], gone: [OLD, OLD]})
  })

  it('history: what tells of no topic is left out, unless it was acknowledged', () => {
    const {found, history, gone} = said({}, [
      {do: 'send', value: 'a', result: 'info'},
      {do: 'read', records: []},
      {do: 'send', value: 'b', offset: 3},
    ])
    expect([history, gone]).toEqual([[], []])
    expect(found).toEqual([expect.stringMatching(/^acknowledged-on-quorum b .*again-0\/0.* 3/)])
  })

  it('history: a record of the one before is read in the next one', () => {
    const records = [
      {offset: 0, value: 'b'},
      {offset: 1, value: 'a'},
    ]
    expect(said({a: [OLD], b: [NEW]}, [{do: 'read', records}]).found).toEqual([
      expect.stringMatching(/^one-record-per-offset c1 .*again-0@2{16}\/0.* 1/),
    ])
  })

  it('history: an answer for a topic that no node knew any more when it was asked for', () => {
    const late = {do: 'send', value: 'a', invokedAtMs: 60, endedAtMs: 70} as const
    expect(said({a: [OLD]}, [late]).found).toEqual([expect.stringMatching(/^real-time-order c1 .*again-0@1{16}/)])
    expect(said({a: [OLD]}, [{...late, invokedAtMs: 40}]).found).toEqual([])
  })
})
