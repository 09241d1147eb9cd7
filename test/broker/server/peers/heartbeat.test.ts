import {describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {encodeBeat, type NodeHeartbeat, readBeat} from '../../../../src/broker/server/peers/heartbeat.ts'

const FULL: NodeHeartbeat = {
  i: 'one',
  n: 7,
  e: 0,
  late: 12,
  led: [['a/0', 3]],
  rest: [['a/0', 3, 17]],
  slept: [['b/0', 1, 0]],
  wake: ['c/0'],
  awoke: ['d/0'],
}

describe('the heartbeat of a node', () => {
  it('is read as it was written, with everything or with what must be there', () => {
    expect(readBeat(encodeBeat(FULL))).toEqual(FULL)
    expect(readBeat(encodeBeat({i: 'one', n: 1, e: 0}))).toEqual({i: 'one', n: 1, e: 0})
  })

  it('with one field that no node writes is none', () => {
    const wrong: Array<[keyof NodeHeartbeat, unknown]> = [
      ['i', undefined],
      ['i', 1],
      ['n', undefined],
      ['n', -1],
      ['e', 0.5],
      ['e', '0'],
      ['late', null],
      ['led', {}],
      ['led', [['a/0']]],
      ['led', [['a/0', 3, 17]]],
      ['rest', [['a/0', 3]]],
      ['rest', [[0, 3, 17]]],
      ['slept', [['b/0', 1, -1]]],
      ['slept', ['b/0']],
      ['wake', [1]],
      ['awoke', [null]],
      ['awoke', 'd/0'],
    ]
    for (const [field, value] of wrong)
      expect(readBeat(utf8(JSON.stringify({...FULL, [field]: value}))), `${field} ${value}`).toBeUndefined()
    for (const text of ['', '{', 'null', '7', '"one"']) expect(readBeat(utf8(text)), text).toBeUndefined()
  })
})
