import {expect, it} from 'vitest'
import {recordOf} from '../../../src/engines/etcd/alone.ts'

it('gives the keys of one transaction different offsets within their revision', () => {
  const [a, b] = ['a', 'b'].map(key => recordOf({key: btoa(key), value: btoa('1'), mod_revision: '14'}))
  expect([Math.floor(a.offset), Math.floor(b.offset), a.value]).toEqual([14, 14, 'a=1'])
  expect(a.offset).not.toBe(b.offset)
})
