// The crash search finds the mistakes that are planted in a storage library, and passes it without them.
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {buildLibrary, expectLibraryFails, hasCompiler, LIBRARY_MISTAKES} from '../../helpers/planted/library.ts'
import {sized} from '../../helpers/sized.ts'
import {canTrace} from './subjects/programs/search.ts'

/** One for each kind of fault: a power loss, a torn write, an error, and a kill. */
const IN_CI = ['table-no-fsync', 'torn-tail-kept', 'fsync-error-ignored', 'vote-in-two-files']

describe.runIf(canTrace && hasCompiler)('chronik crash on a store', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
    buildLibrary(home)
  })
  afterAll(() => home.remove())

  const mistakes = sized({ci: LIBRARY_MISTAKES.filter(({name}) => IN_CI.includes(name)), long: LIBRARY_MISTAKES})
  const requestCounts: number[] = []
  it.each(mistakes)('finds $name, which $does, and gives no wrong cause', async mistake => {
    const finding = await expectLibraryFails(home, mistake)
    requestCounts.push(finding.requests ?? Infinity)
  })

  it('shows the median finding with at most five requests', () => {
    expect(requestCounts.sort((a, b) => a - b)[Math.floor(requestCounts.length / 2)]).toBeLessThanOrEqual(5)
  })
})
