import {describe, expect, it} from 'vitest'
import type {NodeLive} from '../../../src/base/contracts/node-state.ts'
import {EqualParts} from '../../../src/lab/evidence/equal-parts.ts'
import {group, reading} from '../../checks/evidence.ts'

describe('answers of a node that repeat themselves', () => {
  const response = (commit: number) => {
    const {live, ...one} = reading(1)
    return {...one, live: {...(live as NodeLive), groups: [group({commit}), group({group: 'orders/0'})]}}
  }

  it('are kept once where they are equal, and say what they said', () => {
    const parts = new EqualParts()
    const responses = [response(33), response(34), response(34)]
    for (const a of responses) parts.share(a)
    const [first, second, third] = responses.map(a => a.live.groups)
    expect(second[0]).not.toBe(first[0])
    expect(second[0].recovery).toBe(first[0].recovery)
    expect(second[1]).toBe(first[1])
    expect(third[0]).toBe(second[0])
    expect(responses).toEqual([response(33), response(34), response(34)])
  })
})
