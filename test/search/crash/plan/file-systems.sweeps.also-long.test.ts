import {describe, expect, it} from 'vitest'
import {CLUSTER_PLAN} from '../../../../src/search/crash/plan/cluster-plan.ts'
import {ADAPTER_PLAN, COMMAND_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import {fileSystemsAllowing} from '../../../../src/search/crash/trace/state-losses.ts'
import {cutOf} from '../../../../src/search/crash/trace/timeline.ts'
import {sized} from '../../../helpers/sized.ts'
import {
  type FakeProgram,
  type FakeRun,
  FakeSubject,
  resultOf,
  searchOn,
  store,
  type TestOptions,
} from '../fake-program.ts'

/** With `isWrong`, another directory gets the fsync. */
function create(disk: FakeRun, name: string, {isWrong}: {isWrong: boolean}): void {
  const other = `d${disk.now()}`
  disk.call('mkdir', other)
  disk.call('fsync', '.')
  disk.open(name)
  disk.call('fsync', isWrong ? other : '.', {isDirectory: true})
}

/** Each value is the name of an empty file. */
function names({isWrong}: {isWrong: boolean}): FakeProgram {
  const values = [100, 200, 300].flatMap(first => Array.from({length: 8}, (_, n) => `v${first + n + 1}`))
  return {
    start: disk => values.filter(value => disk.read(value) !== undefined),
    put(disk, value) {
      create(disk, value, {isWrong})
      disk.acknowledge(value)
    },
  }
}

const PLANS = [
  ['a server', CLUSTER_PLAN],
  ['an adapter', ADAPTER_PLAN],
  ['a command', COMMAND_PLAN],
] as const

describe.each(sized({ci: PLANS.slice(0, 1), long: [...PLANS]}))('the plan of %s', (_, planner) => {
  async function searched(program: FakeProgram, options: TestOptions = {}) {
    const subject = Object.assign(new FakeSubject(program, 3), {planner})
    const search = await searchOn([subject], options, () => subject.checked.length)
    return {result: resultOf(search), checked: subject.checked, findings: search.findings.all}
  }

  it('finds a loss that only XFS allows', async () => {
    const {result, findings} = await searched(names({isWrong: true}))
    expect([result, findings[0].fileSystems]).toEqual(['fail', ['posix', 'xfs']])
    expect((await searched(names({isWrong: false}))).result).toBe('pass')
    expect((await searched(names({isWrong: true}), {fileSystem: 'ext4'})).result).toBe('pass')
  })

  it('adds no state to a program whose fsyncs cover the same on both', async () => {
    const [both, one] = [await searched(store()), await searched(store(), {fileSystem: 'ext4'})]
    expect([both.result, both.checked.length]).toEqual(['pass', one.checked.length])
  })

  it('never crashes a recovery at a moment before its first crash', async () => {
    const log = store()
    // XFS keeps each file only from the fsync of the log on, and POSIX never.
    const {result, checked} = await searched({
      start(disk) {
        const values = log.start(disk)
        disk.open(`started${disk.now()}`)
        return values
      },
      put(disk, value, count) {
        const other = `d${disk.now()}`
        disk.call('mkdir', other)
        disk.call('fsync', '.')
        disk.open(`${other}/unused`)
        disk.call('fsync', '.')
        log.put(disk, value, count)
      },
    })
    const second = checked.filter(({timeline}) => timeline.origin)
    const early = second.filter(state => cutOf(state, 1) < (state.timeline.ownSteps(1)[0]?.index ?? 0))
    expect([result, second.length > 0, early.length]).toEqual(['pass', true, 0])
  })

  it('never lets a crash on one file system follow a crash that only the other allows', async () => {
    const log = store()
    // The files are never read, and the log has the tails that only ext4 leaves.
    const {result, checked} = await searched({
      start: log.start,
      put(disk, value, count) {
        log.put(disk, value, count)
        create(disk, `unused${disk.now()}`, {isWrong: true})
        disk.open(`last${disk.now()}`)
      },
    })
    const allowing = new Set(
      checked.filter(({timeline}) => timeline.origin).map(state => fileSystemsAllowing(state).join()),
    )
    expect([result, allowing.has('posix,xfs'), allowing.has('posix')]).toEqual(['pass', true, false])
  })
})
