import {afterAll, beforeAll, describe, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {buildLibrary, expectLibraryPasses, hasCompiler} from '../../helpers/planted/library.ts'
import {canTrace} from './subjects/programs/search.ts'

describe.runIf(canTrace && hasCompiler)('chronik crash on a store', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
    buildLibrary(home)
  })
  afterAll(() => home.remove())

  it.each(['kv', 'log'])('passes the correct %s store', store => expectLibraryPasses(home, store))
})
