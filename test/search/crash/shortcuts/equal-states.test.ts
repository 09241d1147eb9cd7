import {expect, it} from 'vitest'
import {DiskHistory} from '../../../../src/disk/power-loss/states/disk-history.ts'
import {EqualStates} from '../../../../src/search/crash/shortcuts/equal-states.ts'
import {withPowerLoss} from '../../../../src/search/crash/trace/state-losses.ts'
import {type CrashState, killAt} from '../../../../src/search/crash/trace/timeline.ts'
import {FakeRun} from '../fake-program.ts'

const OPTIONS = {skipped: [], keys: 'sample'} as const
const EVERYTHING = {loses: 'everything', fileSystem: 'ext4'} as const

/** n1 writes and syncs a file. After that, only n2 changes its disk, and then a write is acknowledged. */
function twoNodes() {
  const [run, first] = [new FakeRun(), new DiskHistory()]
  run.disks = new Map([[1, first]])
  run.open('log')
  run.call('fsync', '.')
  const early = run.now()
  const second = new DiskHistory()
  run.disks = new Map([[1, second]])
  run.open('log')
  run.write('log', 'v1')
  const later = run.now()
  run.acknowledge('v1')
  run.disks = new Map([
    [1, first],
    [2, second],
  ])
  const [a, b, acknowledged] = [early, later, run.end().endedAtMs].map(atMs => killAt(run, 1, atMs))
  return {a, b, acknowledged: {...acknowledged, atMs: acknowledged.atMs - 0.5}}
}

async function checksOf(states: CrashState[], result: 'pass' | 'unknown' = 'pass') {
  let checks = 0
  const check = new EqualStates({comparesTraces: true}).skippingIn(async () => {
    checks++
    return {result, because: ''}
  })
  for (const state of states) await check(state, OPTIONS)
  return checks
}

it('checks a disk of the crashed node once, if only its peers have moved on', async () => {
  const {a, b} = twoNodes()
  expect([await checksOf([a, b]), await checksOf([a, b], 'unknown')]).toEqual([1, 2])
})

it('checks it again after an acknowledgement, and if a peer has lost something', async () => {
  const {a, b, acknowledged} = twoNodes()
  expect([await checksOf([a, acknowledged]), await checksOf([a, withPowerLoss(b, EVERYTHING, [2])!])]).toEqual([2, 2])
})
