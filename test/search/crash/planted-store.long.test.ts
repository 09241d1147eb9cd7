// The crash search finds the mistakes that are planted in a storage library, and passes it without them.
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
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

describe.runIf(canTrace && hasCompiler)('chronik crash on a store', {timeout: 600_000}, () => {
  let home: Home
  beforeAll(() => {
    home = new Home()
    buildLibrary(home)
  })
  afterAll(() => home.remove())

  it.each(sampled(['kv', 'log']))('passes the correct %s store', store => expectLibraryPasses(home, store))

  const mistakes = sampled(LIBRARY_MISTAKES)
  const requestCounts = new Map<string, number>()
  async function find(mistake: (typeof mistakes)[number]): Promise<void> {
    requestCounts.set(mistake.name, (await expectLibraryFails(home, mistake)).requests ?? Infinity)
  }

  it.each(mistakes)('finds $name, which $does, and gives no wrong cause', mistake => find(mistake))

  // The median of a sample says little.
  if (mistakes.length === LIBRARY_MISTAKES.length)
    it('shows the median finding with at most five requests', {timeout: 3_600_000}, async () => {
      for (const mistake of mistakes) if (!requestCounts.has(mistake.name)) await find(mistake)
      const sorted = [...requestCounts.values()].sort((a, b) => a - b)
      expect(sorted[Math.floor(sorted.length / 2)]).toBeLessThanOrEqual(5)
    })
})
