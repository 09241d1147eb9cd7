// A speed-up never changes a verdict. With --no-shortcuts, a library must meet the same assertions that
// the tests of the part planted-store make without it.
import {afterAll, beforeAll, describe, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {
  buildLibrary,
  expectLibraryFails,
  expectLibraryPasses,
  hasCompiler,
  LIBRARY_MISTAKES,
} from '../../helpers/planted/library.ts'
import {sampled} from '../../helpers/sized.ts'
import {canTrace} from './subjects/programs/search.ts'

const FLAG = '--no-shortcuts'

const home = new Home()
afterAll(() => home.remove(), 60_000)

describe.runIf(canTrace && hasCompiler)('a library', {timeout: 900_000}, () => {
  beforeAll(() => buildLibrary(home))

  it.each(sampled(['log', 'kv']))('passes as a correct %s store', store => expectLibraryPasses(home, store, FLAG))

  // The other part already meets these mistakes, so a ninth of them is enough without --all-cases.
  it.each(sampled(sampled(LIBRARY_MISTAKES)))('fails with $name', async mistake => {
    await expectLibraryFails(home, mistake, FLAG)
  })
})
