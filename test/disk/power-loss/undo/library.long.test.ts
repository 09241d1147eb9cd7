import {beforeEach, expect, it} from 'vitest'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import {compileLibrary} from '../../../../src/disk/tracer/library.ts'
import {Machine, UNAVAILABLE} from './machine.ts'

beforeEach(({skip}) => skip(UNAVAILABLE.preload !== undefined, UNAVAILABLE.preload))

it('the compiler of the machine builds the library, too', async ({skip}) => {
  skip(!onPath('cc'), 'needs a C compiler')
  const m = new Machine('preload', {f: 'old'})
  const library = `${m.root}.so`
  await compileLibrary(library)
  await m.run(`os.pwrite(rw('f'), b'new', 0)`, {library})
  m.cut()
  expect(m.tree).toEqual({f: 'old'})
})
