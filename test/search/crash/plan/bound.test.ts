// Compares the required states of short traces with every disk that the model allows.
import {expect, it} from 'vitest'
import {COMMAND_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import {stateOf} from '../../../../src/search/crash/plan/task.ts'
import {statesWithoutAtomicWrites} from '../../../../src/search/crash/sensitivity/states.ts'
import {imageOf} from '../../../../src/search/crash/trace/timeline.ts'
import {filesIn, historyOf, plansOf} from '../trace.ts'
import {compare, gapsOf, PAGE, Run, SETUP} from './bound.setup.ts'

it('meets every condition on one or two changes that some disk meets', () => compare(3, 60))

it('does so by POSIX for an append that a later one follows in the same new block', () => {
  expect(gapsOf(['create new', 'write new 0 A*512', 'write new 512 B*100'], 'posix')).toEqual([])
})

it('does so by POSIX for a sector that survives alone in a new file', () => {
  expect(gapsOf(['create new', 'write new 0 A*512', 'write new 512 B*1024'], 'posix')).toEqual([])
})

it('tears a write in a control state only if it has RWF_ATOMIC', () => {
  const history = historyOf(...SETUP, `write old 0 A*${2 * PAGE}`)
  const options = {powerLoss: 'all-nodes', replicas: 1, fileSystem: 'xfs'} as const
  const contents = () =>
    [...statesWithoutAtomicWrites(new Run(history), options)].map(state => filesIn(imageOf(state, 1)).old)
  expect(contents()).toEqual([])
  history.steps[SETUP.length].operation.isAtomic = true
  expect(contents()).toEqual([`(A*${PAGE})(o*${2 * PAGE})`])
})

it('does not tear a write with RWF_ATOMIC', () => {
  const history = historyOf(...SETUP, `write old 0 A*${2 * PAGE}`)
  history.steps[SETUP.length].operation.isAtomic = true
  const {groups} = plansOf(COMMAND_PLAN, {powerLoss: 'all-nodes', replicas: 1, fileSystem: 'xfs'}).of(new Run(history))
  const crashes = groups.flatMap(({required}) => required.map(task => task.action())).filter(one => 'kill' in one)
  const contents = crashes.map(
    crash =>
      filesIn(
        imageOf(
          stateOf(crash, () => false),
          1,
        ),
      ).old,
  )
  expect(new Set(contents)).toEqual(new Set([`(o*${3 * PAGE})`, `(A*${2 * PAGE})(o*${PAGE})`]))
})
