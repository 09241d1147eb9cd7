// A live power loss undoes changes, and a crash state replays them. Both must apply the same rules.
import {expect, it} from 'vitest'
import {FILE_SYSTEM_MODELS} from '../../../../src/base/contracts/power-loss.ts'
import type {Step} from '../../../../src/disk/power-loss/states/disk-history.ts'
import {imageAfter, lossOf} from '../../../../src/disk/power-loss/states/power-loss.ts'
import {sized} from '../../../helpers/sized.ts'
import {UNAVAILABLE} from '../undo/machine.ts'
import {allows, summary, traced, treeOf} from './model.ts'
import {programOf} from './programs.ts'

const SEEDS = Array.from({length: sized({ci: 2, long: 20, large: 500})}, (_, seed) => seed)

/** The undo journal then counts the whole file as synced, so it loses less (docs/internals/power-loss.md). */
function syncsRangeAfterTruncation(steps: readonly Step[]): boolean {
  return steps.some(
    ({operation: {kind, at}, sizeBefore, durableAt}) =>
      kind === 'truncate' && at < sizeBefore && steps[durableAt]?.operation.isSynced,
  )
}

it.for(SEEDS)('live power losses are crash states, for program %i', async (seed, {skip}) => {
  const mechanism = seed % 2 === 0 ? 'preload' : 'ptrace'
  skip(UNAVAILABLE[mechanism] !== undefined, UNAVAILABLE[mechanism])
  const program = programOf(seed)
  const {machine, history} = await traced(program, mechanism)
  const cut = history.steps.length
  const losePower = machine.repeatableCut()
  for (const fileSystem of FILE_SYSTEM_MODELS) {
    const about = `${fileSystem}\n${program}\n`
    const largest = lossOf(history, cut, {loses: 'everything', fileSystem}) ?? new Map()
    if (!syncsRangeAfterTruncation(history.steps))
      expect
        .soft(summary(losePower({fileSystem}).tree), about)
        .toEqual(summary(treeOf(imageAfter(history, cut, largest))))
    if (fileSystem === 'posix') continue
    for (const draw of [2 * seed, 2 * seed + 1]) {
      const {tree} = losePower({fileSystem, all: false, seed: draw})
      expect.soft(allows(history, fileSystem, tree), about + JSON.stringify(summary(tree))).toBe(true)
    }
  }
})
