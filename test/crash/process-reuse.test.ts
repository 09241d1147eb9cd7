// A reused process may remember something between two states. That must neither hide a bug nor invent one.
import {describe, expect, it} from 'vitest'
import {ProcessReuse} from '../../src/crash/check/process-reuse.ts'
import {checkReusing} from '../../src/crash/check/reusing-check.ts'
import {ADAPTER_PLAN} from '../../src/crash/plan/command-plan.ts'
import type {CheckOptions, CheckOutcome} from '../../src/crash/subject.ts'
import {type CrashState, endOf} from '../../src/crash/trace/timeline.ts'
import {FakeSubject, failedWith, resultOf, searchOn, store} from './fake-program.ts'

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
    super(store(...bugs), 3)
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

it('takes samples of each kind of work, to the end of a long search', () => {
  const reuse = new ProcessReuse()
  const samples = Array.from({length: 1_000}, (_, n) => n + 1).filter(() => reuse.isSample('kill'))
  expect(samples).toEqual([1, 4, 16, 64, 256, 512, 768])
  expect(reuse.isSample('power loss')).toBe(true)
})

it('ends reuse after three timeouts, and withdraws its passes only after a disagreement', () => {
  const reuse = new ProcessReuse()
  let withdrawals = 0
  reuse.onDistrust(() => withdrawals++)
  for (let timeouts = 0; timeouts < 3; timeouts++) reuse.noteTimeout()
  expect([reuse.isTrusted, withdrawals]).toEqual([false, 0])
  reuse.distrust('it read other data')
  reuse.distrust('it read other data again')
  expect(withdrawals).toBe(1)
})

describe('a search', () => {
  it('checks most states of a correct program only in a reused process', async () => {
    const subject = new ReusingSubject([], () => undefined)
    const search = await searched(subject)
    expect([resultOf(search), search.shared.reuse.isTrusted]).toEqual(['pass', true])
    expect(subject.passedIn.new.length).toBeLessThan(subject.passedIn.reused.length / 4)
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
    const subject = new ReusingSubject([], checks => (checks === 100 ? LOSS : undefined))
    const search = await searched(subject)
    expect([resultOf(search), search.shared.reuse.isTrusted]).toEqual(['pass', false])
    expect(subject.passedIn.reused).toHaveLength(100)
    const withoutReuse = new ReusingSubject([], () => LOSS)
    await searched(withoutReuse)
    const confirmed = new Set(subject.passedIn.new)
    expect(withoutReuse.passedIn.new.filter(state => !confirmed.has(state))).toEqual([])
  })
})
