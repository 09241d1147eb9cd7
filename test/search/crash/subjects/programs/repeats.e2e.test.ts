import {expect, it} from 'vitest'
import {Image} from '../../../../../src/disk/power-loss/states/image.ts'
import {AdapterTimeline} from '../../../../../src/search/crash/subjects/adapter/adapter-timeline.ts'
import {Repeats} from '../../../../../src/search/crash/subjects/adapter/repeats.ts'
import type {TracedDirectory} from '../../../../../src/search/crash/subjects/directory/traced-directory.ts'
import {fakeTime} from '../../../../helpers/fake-time.ts'

function newRun(source?: AdapterTimeline) {
  const timeline = new AdapterTimeline(new Image())
  const directory = {hasMetFault: false, progress: () => ({sites: 1, removals: 0, bytes: 0})}
  return {timeline, repeats: new Repeats(timeline, directory as TracedDirectory, source)}
}

it('makes as many writes on a slow store as on a fast one', async () => {
  let nowMs = 0
  fakeTime(() => nowMs)
  const {timeline, repeats} = newRun()
  await repeats.whileSitesAreNew({min: 120, max: 1_000}, async () => {
    nowMs += 60_000
    return 1
  })
  expect(timeline.repeats).toEqual([120])
})

it.each([
  [2, [3, 6]],
  [8, [3, 6, 12, 24]],
  [1_000, [3, 6, 12, 24, 48]],
])('with %i values in a file, the requests reach %j of them, also in a replay', async (valuesPerFile, expected) => {
  const reachesOf = async ({repeats}: ReturnType<typeof newRun>) => {
    const reaches: number[] = []
    await repeats.untilSeveralFiles([3, 6, 12, 24, 48], async reach => {
      reaches.push(reach)
      return reach / valuesPerFile
    })
    return reaches
  }
  const run = newRun()
  expect([await reachesOf(run), await reachesOf(newRun(run.timeline))]).toEqual([expected, expected])
})
