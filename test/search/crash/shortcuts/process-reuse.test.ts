// A reused process may remember something between two states. That must neither hide a bug nor invent one.
import {describe, expect, it} from 'vitest'
import type {CheckRequest} from '../../../../src/search/crash/check/interfaces.ts'
import {inNewProcess} from '../../../../src/search/crash/check/retries.ts'
import {ADAPTER_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import {momentAfter, powerLossAt} from '../../../../src/search/crash/plan/crashes.ts'
import {stateOf} from '../../../../src/search/crash/plan/task.ts'
import type {SearchState} from '../../../../src/search/crash/search-state.ts'
import {ProcessReuse} from '../../../../src/search/crash/shortcuts/process-reuse.ts'
import {reusingProcesses} from '../../../../src/search/crash/shortcuts/reused-checks.ts'
import type {CheckOptions, CheckOutcome, Subject} from '../../../../src/search/crash/subject.ts'
import {type CrashState, endOf} from '../../../../src/search/crash/trace/timeline.ts'
import {FakeRun, FakeSubject, failedWith, plainLog, resultOf, searchOn, store} from '../fake-program.ts'

const PASS: CheckOutcome = {result: 'pass'}
const LOSS = failedWith({harm: 'loss'})
const EXIT = failedWith({harm: 'exit'})
const HANG = failedWith({harm: 'unavailable', anomalies: ['hang']})

/** `inReusedProcess` may replace the true outcome of a check there. */
class ReusingSubject extends FakeSubject {
  override planner = ADAPTER_PLAN
  readonly passedIn = {reused: [] as string[], new: [] as string[]}
  readonly #inReusedProcess: (checks: number) => CheckOutcome | undefined

  constructor(bugs: string[], inReusedProcess: (checks: number) => CheckOutcome | undefined) {
    super(bugs.length > 0 ? store(...bugs) : plainLog(), 3)
    this.#inReusedProcess = inReusedProcess
  }

  async stopReusedProcesses() {}

  override async check(state: CrashState, options: CheckOptions) {
    const replaced = options.reusesProcess ? this.#inReusedProcess(this.passedIn.reused.length) : undefined
    const outcome = replaced ?? (await super.check(state, options))
    const {timeline, atMs, losses} = state
    const lost = [...losses.values()].flatMap(loss => [...loss].map(([step, remainder]) => [step.index, remainder]))
    const name = JSON.stringify([timeline.origin?.atMs, timeline.injected?.rule, atMs, lost])
    if (outcome.result === 'pass') this.passedIn[options.reusesProcess ? 'reused' : 'new'].push(name)
    return outcome
  }
}

function checkReusing(subject: Subject, reuse: ProcessReuse, state: CrashState, request: CheckRequest) {
  const search = {reuse, options: {}} as SearchState
  return reusingProcesses(inNewProcess(subject, search), subject, search)(state, request)
}

const searched = (subject: ReusingSubject) => searchOn([subject], {failFast: true}, () => 0)

describe('the first state of its kind', () => {
  it.each<[string, CheckOutcome[], CheckOutcome, boolean]>([
    ['passes in both processes', [PASS, PASS], PASS, true],
    ['fails in both', [LOSS, LOSS], LOSS, true],
    ['fails only in the reused one', [LOSS, PASS], PASS, false],
    ['times out only in the reused one', [HANG, PASS], PASS, true],
    ['gives other responses in the reused one', [{result: 'pass', responses: 'other'}, PASS], PASS, false],
    ['loses data only in the new one, even once', [PASS, LOSS], LOSS, false],
    ['does not start beside the reused one, but without it', [PASS, EXIT, PASS], PASS, false],
    ['never starts in a new one', [PASS, EXIT, EXIT], EXIT, false],
  ])('%s', async (_, outcomes, expected, isTrusted) => {
    const waiting = [...outcomes]
    const subject = Object.assign(new ReusingSubject([], () => undefined), {check: async () => waiting.shift()!})
    const reuse = new ProcessReuse()
    const outcome = await checkReusing(subject, reuse, endOf(await subject.trace()), {skipped: [], reusesProcess: true})
    expect({outcome, isTrusted: reuse.isTrusted, waiting}).toEqual({outcome: expected, isTrusted, waiting: []})
  })
})

describe('a process that keeps only its runtime', () => {
  const UNAVAILABLE = failedWith({harm: 'unavailable'})
  const UNKNOWN: CheckOutcome = {result: 'unknown', because: 'its trace is inexact'}
  const withCheck = (check: (state: CrashState, options: CheckOptions) => Promise<CheckOutcome>) =>
    Object.assign(new ReusingSubject([], () => undefined), {check, reusesOnlyRuntime: true})

  it.each<[string, CheckOutcome[], CheckOutcome, boolean]>([
    ['fails in both', [LOSS, LOSS], LOSS, false],
    ['exits only in the reused one', [EXIT, PASS], PASS, true],
    ['is unavailable only in the reused one', [UNAVAILABLE, PASS], PASS, false],
    ['has no verdict in the reused one', [UNKNOWN, PASS], PASS, false],
    ['loses data only in the new one', [PASS, LOSS], LOSS, true],
    ['exits only in the new one, even once', [PASS, EXIT], EXIT, true],
    ['is slow in the new one', [PASS, UNAVAILABLE, PASS], PASS, false],
    ['never serves in the new one', [PASS, UNAVAILABLE, UNAVAILABLE], UNAVAILABLE, true],
  ])('the first state %s', async (_, outcomes, expected, isWithdrawn) => {
    const waiting = [...outcomes]
    const subject = withCheck(async () => waiting.shift()!)
    const reuse = new ProcessReuse()
    const outcome = await checkReusing(subject, reuse, endOf(await subject.trace()), {skipped: [], reusesProcess: true})
    expect([outcome, reuse.arePassesWithdrawn, waiting]).toEqual([expected, isWithdrawn, []])
  })

  it('needs a new one for a sample of the sites, a second start, and a recovery that gets second crashes', async () => {
    const run = new FakeRun()
    for (let nth = 0; nth < 40; nth++) run.open(`file-${'x'.repeat(nth)}`)
    const steps = run.end().ownSteps(1)
    const reuse = new ProcessReuse()
    const inNew: number[] = []
    for (const [nth, step] of steps.entries()) {
      const subject = withCheck(async (state, {reusesProcess, wantsTrace}) => {
        wantsTrace?.(new FakeRun(state).end())
        if (!reusesProcess) inNew.push(nth)
        return PASS
      })
      const secondCrashesOf = () => (nth === 5 ? ('optional' as const) : undefined)
      const options = {skipped: [], reusesProcess: true, startsOnce: nth < 38, secondCrashesOf}
      await checkReusing(subject, reuse, momentAfter(run, {node: 1, step}), options)
    }
    expect(inNew).toEqual([0, 5, 31, 38])
  })
})

it('has the first pass of each kind repeated, and then samples to the end of a long search', () => {
  const reuse = new ProcessReuse()
  const repeated = Array.from({length: 1_000}, (_, n) => n + 1).filter(() => !reuse.acceptsPass(['kill']))
  expect(repeated).toEqual([1, 256, 512, 768])
  expect([reuse.acceptsPass(['kill', 'repair']), reuse.acceptsPass(['repair'])]).toEqual([false, true])
})

describe('a new process checks', () => {
  /** Checks the states in turn, and says for each whether it had a new process. */
  async function newProcessesFor(states: CrashState[], recover: (run: FakeRun, nth: number) => void = () => {}) {
    const reuse = new ProcessReuse()
    const hadNew = states.map(() => false)
    for (const [nth, state] of states.entries()) {
      const check = async (checked: CrashState, {reusesProcess, wantsTrace}: CheckOptions) => {
        const recovery = new FakeRun(checked)
        recover(recovery, nth)
        wantsTrace?.(recovery.end())
        hadNew[nth] ||= !reusesProcess
        return PASS
      }
      const subject = Object.assign(new ReusingSubject([], () => undefined), {check})
      await checkReusing(subject, reuse, state, {skipped: [], reusesProcess: true})
    }
    return hadNew
  }

  /** A kill after each write to the log. */
  function killsAtLog(run: FakeRun) {
    const steps = run.ownSteps(1).filter(({operation: {kind, path}}) => kind === 'write' && path === 'log')
    return steps.map(step => momentAfter(run, {node: 1, step}))
  }

  it('each recovery of a new shape, however often its loop runs', async () => {
    const run = new FakeRun()
    run.open('log')
    for (let nth = 0; nth < 6; nth++) run.write('log', 'record')
    const hadNew = await newProcessesFor(killsAtLog(run.end()), (recovery, nth) => {
      if (nth >= 3) recovery.call('truncate', 'log')
      for (let written = 0; written < 2 + nth; written++) recovery.write('log', 'record')
    })
    expect(hadNew).toEqual([true, false, false, true, false, false])
  })

  it('each state between a rename and the late fsync of its file', async () => {
    const run = new FakeRun()
    const append = () => {
      for (const part of ['header', 'body']) run.write('log', part)
    }
    run.open('log')
    append()
    run.open('snapshot.tmp')
    run.write('snapshot.tmp', 'data')
    run.call('rename', 'snapshot.tmp', {to: 'snapshot'})
    append()
    run.call('fsync', 'snapshot')
    append()
    expect(await newProcessesFor(killsAtLog(run.end()))).toEqual([true, false, true, true, false, false])
  })

  it('a state whose lost data the reused process has cached, whatever that has checked before', async () => {
    const run = new FakeRun()
    run.open('value')
    run.write('value', 'data')
    const [, step] = run.end().ownSteps(1)
    const state = stateOf(powerLossAt(run, {node: 1, step}, {loses: 'data', fileSystem: 'ext4'}), () => false)
    let isCached = false
    const check = async ({losses}: CrashState, {reusesProcess}: CheckOptions) => {
      if (reusesProcess && losses.size === 0) isCached = true
      return {...PASS, responses: reusesProcess && isCached ? 'data' : 'nothing'}
    }
    const reuse = new ProcessReuse()
    const subject = Object.assign(new ReusingSubject([], () => undefined), {check})
    await checkReusing(subject, reuse, state, {skipped: [], reusesProcess: true})
    expect(reuse.arePassesWithdrawn).toBe(true)
  })
})

it('ends reuse after three timeouts, and withdraws its passes only after a disagreement', () => {
  const reuse = new ProcessReuse()
  for (let timeouts = 0; timeouts < 3; timeouts++) reuse.noteTimeout()
  expect([reuse.isTrusted, reuse.arePassesWithdrawn]).toEqual([false, false])
  reuse.distrust('it read other data')
  expect(reuse.arePassesWithdrawn).toBe(true)
})

describe('a search', () => {
  it('checks most states of a correct program only in a reused process', async () => {
    const subject = new ReusingSubject([], () => undefined)
    const search = await searched(subject)
    expect([resultOf(search), search.reuse.isTrusted]).toEqual(['pass', true])
    expect(subject.passedIn.new.length).toBeLessThan(subject.passedIn.reused.length / 4)
  })

  it('reuses no process without shortcuts', async () => {
    const subject = new ReusingSubject([], () => undefined)
    const search = await searchOn([subject], {noShortcuts: true}, () => 0)
    expect([resultOf(search), subject.passedIn.reused]).toEqual(['pass', []])
  })

  it.each([
    'log unsynced',
    'responds first',
    'manifest in place',
    'no checksum',
  ])('finds the bug "%s" although a reused process passes every state', async bug => {
    expect(resultOf(await searched(new ReusingSubject([bug], () => PASS)))).toBe('fail')
  })

  it('repeats the earlier passes of a reused process after its first disagreement', async () => {
    const subject = new ReusingSubject([], checks => (checks === 30 ? LOSS : undefined))
    const search = await searched(subject)
    expect([resultOf(search), search.reuse.isTrusted]).toEqual(['pass', false])
    expect(subject.passedIn.reused).toHaveLength(30)
    const withoutReuse = new ReusingSubject([], () => LOSS)
    await searched(withoutReuse)
    const confirmed = new Set(subject.passedIn.new)
    expect(withoutReuse.passedIn.new.filter(state => !confirmed.has(state))).toEqual([])
  })

  it.each<[string, CheckOutcome, string]>([
    ['a failure', LOSS, 'fail'],
    ['a check without a verdict', {result: 'unknown', because: 'it was stopped'}, 'unknown'],
  ])('keeps %s when it starts again, although no later check repeats that', async (_, once, expected) => {
    const subject = new ReusingSubject([], () => undefined)
    const check = subject.check.bind(subject)
    let first: CrashState | undefined
    let isOver = false
    subject.check = async (state, options) => {
      if (options.reusesProcess || subject.passedIn.reused.length === 0) return check(state, options)
      first ??= state
      // Only the checks that directly follow the first pass of the reused process have this outcome.
      isOver ||= state !== first
      return isOver ? check(state, options) : once
    }
    const search = await searched(subject)
    expect([resultOf(search), search.reuse.arePassesWithdrawn]).toEqual([expected, true])
  })

  it('gives each worker its failures again when it starts again', async () => {
    const subjects = [0, 1].map(() => new ReusingSubject(['log unsynced'], () => PASS))
    const {findings, reuse} = await searchOn(subjects, {}, () => 0)
    expect([reuse.arePassesWithdrawn, findings.suspects.size, findings.hasFailure]).toEqual([true, 0, true])
  })
})
