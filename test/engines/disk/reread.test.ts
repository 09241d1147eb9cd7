import {describe, expect, it} from 'vitest'
import {readSettled} from '../../../src/engines/disk/reread.ts'

describe('readSettled', () => {
  it('rereads only suspect sources that may have changed, at most three times', async () => {
    const reads = {valid: 0, 'at rest': 0, settles: 0, 'keeps changing': 0, unobservable: 0}
    type Name = keyof typeof reads
    const results = await readSettled<Name, string>(Object.keys(reads) as Name[], {
      read(name, previous) {
        reads[name]++
        return name === 'valid' || (name === 'settles' && previous) ? 'ok' : 'bad'
      },
      isSuspect: result => result === 'bad',
      version: name => (name === 'unobservable' ? undefined : name === 'at rest' ? '' : String(reads[name])),
    })
    expect(results).toEqual(['ok', 'bad', 'ok', 'bad', 'bad'])
    expect(Object.values(reads)).toEqual([1, 1, 2, 4, 4])
  })
})
