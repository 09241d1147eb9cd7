import {describe, expect, it, vi} from 'vitest'
import {diagnose} from '../../../../src/search/crash/diagnosis/diagnose.ts'
import type {Probe} from '../../../../src/search/crash/diagnosis/hypothesis.ts'
import {headlineOf} from '../../../../src/search/crash/finding/describe.ts'
import {selectorOf} from '../../../../src/search/crash/finding/selector.ts'
import {errorsAt} from '../../../../src/search/crash/plan/injections.ts'
import type {Failed, Replay} from '../../../../src/search/crash/subject.ts'
import {coverageOf} from '../../../../src/search/crash/summary/summary.ts'
import {withPowerLoss} from '../../../../src/search/crash/trace/state-losses.ts'
import {type CrashState, endOf, isCleanStop} from '../../../../src/search/crash/trace/timeline.ts'
import {type FakeProgram, FakeSubject, failedWith, searched, store} from '../fake-program.ts'
import {isAfter} from './store-bugs.ts'

it('finds the bugs behind one that harms every power loss', async () => {
  const {causes} = await searched(store('id unsynced', 'manifest unsynced', 'log unsynced', 'truncates scratch'))
  expect(causes.sort()).toEqual([
    'not-synced log',
    'renamed-before-fsync id.tmp',
    'renamed-before-fsync manifest.tmp',
    'truncated-before-unlink scratch',
  ])
})

it('gives no cause for a failure that does not repeat, and goes on', async () => {
  const {findings, search} = await searched({
    ...store(),
    outcome: (_, __, checks) => (checks === 1 ? failedWith({harm: 'exit'}) : undefined),
  })
  expect(findings).toMatchObject([{undecided: 'intermittent', repeats: {tried: 3, failed: 1}}])
  expect([findings[0].culprit, isCleanStop(findings[0].state), search.ledger.pending]).toEqual([undefined, true, 0])
})

it('gives no cause if the state fails without the operation too', async () => {
  const {findings, causes} = await searched({...store(), outcome: () => failedWith({harm: 'exit'})})
  expect([causes, findings[0].undecided]).toEqual([[undefined], 'not isolated'])
})

it('blames no file for harm that begins with an acknowledgement', async () => {
  const outcome = ({timeline, atMs}: CrashState) =>
    timeline.responsesBy(atMs) >= 4 ? failedWith({harm: 'wrong-data'}) : undefined
  expect((await searched({...store(), outcome}, {failFast: true})).causes).toEqual([undefined])
})

it('reports one cause once, however many workloads it harms, and checks the rest without them', async () => {
  const {causes, search} = await searched({
    ...store('no checksum'),
    outcome(state, {skipped}) {
      const harmed = ['kv', 'queue'].filter(name => !skipped.includes(name) && isAfter(state, 'create', 'scratch.tmp'))
      return harmed.length > 0 ? failedWith(...harmed.map(workload => ({harm: 'loss' as const, workload}))) : undefined
    },
  })
  expect(causes.sort()).toEqual(['incomplete-write log', 'not-recovered scratch.tmp'])
  expect(search.knownBugs.skippedWorkloads).toEqual(['kv', 'queue'])
  expect(coverageOf(search).covered).toBe(coverageOf(search).sites.length)
})

it('reports a failure without a cause if the time is over', async () => {
  const {findings, causes} = await searched(store('manifest in place'), {forMs: 4_000})
  expect([causes, findings[0].undecided]).toEqual([[undefined], 'no time'])
  expect(headlineOf(findings[0])).not.toContain('manifest')
})

it('diagnoses a failure that comes before a bug with the same, lasting harm', async () => {
  const outcome = (state: CrashState) =>
    isAfter(state, 'create', 'scratch.tmp') ? failedWith({harm: 'exit'}) : undefined
  const {causes} = await searched({...store('id in place'), outcome}, {forMs: 200_000})
  expect(causes).toEqual(expect.arrayContaining(['not-recovered scratch.tmp', 'created-in-place id']))
})

it('blames a segmentation fault on the error before it', async () => {
  const {replay} = FakeSubject.prototype
  vi.spyOn(FakeSubject.prototype, 'replay').mockImplementation(async function (this: FakeSubject, injection) {
    const isFatal = injection.rule.kinds.includes('unlink')
    const run = await replay.call(this, injection)
    return {...run, failed: isFatal ? (failedWith({harm: 'exit'}) as Failed) : undefined}
  })
  expect((await searched(store(), {only: {fault: 'error', file: 'scratch'}})).causes).toEqual(['error-ignored scratch'])
})

describe('an index that is written through a mapping, and never synced', () => {
  /** Recovery trusts the index once there is a checkpoint. The trace shows its contents only at the end. */
  const program: FakeProgram = {
    start(disk) {
      if (disk.read('checkpoint') !== undefined && disk.read('index') !== 'entry') return []
      return store().start(disk)
    },
    put(disk, value, count) {
      store().put(disk, value, count)
      if (count === 8) disk.call('write', 'index', {length: 5, data: Buffer.from('entry'), isMapped: true})
      if (count !== 2) return
      disk.open('index')
      disk.call('truncate', 'index', {at: 5})
      disk.call('map', 'index', {isUnobserved: true})
      disk.open('checkpoint')
    },
  }
  const only = {call: 'create', file: 'checkpoint', fault: 'kill'} as const

  it('is the cause, in a power loss, if a real kill does no harm', async () => {
    vi.spyOn(FakeSubject.prototype, 'replay').mockResolvedValue({
      timeline: await new FakeSubject(program).trace(),
    })
    const {causes, findings} = await searched(program, {only})
    expect([causes, selectorOf(findings[0]).fault]).toEqual([['not-synced index'], 'power-loss'])
    expect((await searched(program, {only: selectorOf(findings[0])})).causes).toEqual(causes)
  })

  const probe: Probe = async (state, tried = 1) => {
    const outcome = await new FakeSubject(program).check(state, {skipped: []})
    if (outcome.result !== 'fail') return {tried, passed: tried, failures: []}
    return {tried, passed: 0, failures: Array(tried).fill({...outcome, state, violation: outcome.violations[0]})}
  }
  const causeOf = async (state: CrashState) => {
    const context = {probe, isKnown: () => false, failsAfterRealKill: async () => false}
    const {culprit} = await diagnose((await probe(state)).failures[0], context)
    return `${culprit?.pattern} ${culprit?.file}`
  }

  it('is the cause of a failure that an injected error only precedes', async () => {
    const subject = new FakeSubject(program)
    const source = await subject.trace()
    const step = source.ownSteps(1).find(({operation}) => operation.kind === 'unlink')!
    const {timeline} = (await subject.replay(errorsAt(source, {node: 1, step})[0])) as Replay
    expect(await causeOf(endOf(timeline))).toBe('not-synced index')
  })

  it('does not move the blame for another unsynced write to an earlier kill', async () => {
    const put: FakeProgram['put'] = (disk, value, count) => {
      if (count < 8) return program.put(disk, value, count)
      store('log unsynced').put(disk, value, count)
      disk.call('write', 'index', {length: 5, data: Buffer.from('entry'), isMapped: true})
    }
    const end = endOf(await new FakeSubject({...program, put}).trace())
    const state = withPowerLoss(end, {loses: 'site', site: 'write log', fileSystem: 'posix'}, [1])!
    expect(await causeOf(state)).toBe('not-synced log')
  })

  it('is not the cause if a real kill does harm too', async () => {
    vi.spyOn(FakeSubject.prototype, 'replay').mockResolvedValue({
      timeline: await new FakeSubject(program, 2).trace(),
    })
    expect((await searched(program, {only})).findings[0].culprit?.file).toBe('checkpoint')
  })
})
