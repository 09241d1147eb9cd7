import {describe, expect, it} from 'vitest'
import {Aborted} from '../../../src/protocol/client/aborted.ts'

describe('what aborted transactions wrote', () => {
  it('is left out, also when several of them began before the answer', () => {
    const aborted = new Aborted([
      {producerId: 2, firstOffset: 7},
      {producerId: 1, firstOffset: 5},
    ])
    const batch = {transactional: true, aborts: false}
    expect(aborted.hides({...batch, lastOffset: 9, producerId: 2})).toBe(true)
    expect(aborted.hides({...batch, lastOffset: 10, producerId: 3})).toBe(false)
    aborted.hides({...batch, lastOffset: 11, producerId: 2, aborts: true})
    expect(aborted.hides({...batch, lastOffset: 12, producerId: 2})).toBe(false)
    expect(aborted.hides({...batch, lastOffset: 13, producerId: 1})).toBe(true)
  })
})
