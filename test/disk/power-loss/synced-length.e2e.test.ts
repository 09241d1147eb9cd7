import {join} from 'node:path'
import {expect, it} from 'vitest'
import {syncedLengths} from '../../../src/disk/power-loss/synced-length.ts'
import {Machine, UNAVAILABLE} from './undo/machine.ts'

it('finds the fsynced length of appended, overwritten and untouched files', async ({skip}) => {
  skip(UNAVAILABLE.preload !== undefined, UNAVAILABLE.preload)
  const machine = new Machine('preload', {appended: 'abc', overwritten: 'x'.repeat(9_000), synced: 'abc', same: 'abc'})
  await machine.run(
    `os.pwrite(rw('appended'), b'de', 3); os.pwrite(rw('overwritten'), b'de', 8200); os.pwrite(rw('synced'), b'de', 3); sync('synced')`,
  )
  const lengthOf = syncedLengths(machine.root, machine.side)!
  const lengths = ['appended', 'overwritten', 'synced', 'same'].map(name => lengthOf(join(machine.root, name)))
  expect(lengths).toEqual([3, 8_200, Infinity, Infinity])
})
