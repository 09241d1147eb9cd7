// Runs the steps, waits and checks of `verify app` on simulated services, in simulated time.
import fc from 'fast-check'
import {describe, expect, it, vi} from 'vitest'
import {LabApp, type LabAppContext} from '../../src/app/app.ts'
import {ChronikError, EXIT} from '../../src/base/errors.ts'
import {type Judgement, worst} from '../../src/checks/verdict.ts'
import type {AppOptions} from '../../src/cli/verify/app/config-file.ts'
import {appSpecOf} from '../../src/cli/verify/app/spec.ts'
import {sized} from '../helpers/sized.ts'
import {type Behaviour, ROUTES} from './simulation/service.ts'
import {logs} from './simulation/world.ts'

vi.mock('../../src/base/io/node/timeout-clock.ts', () => import('./simulation/world.ts'))
vi.mock('../../src/app/readers.ts', () => import('./simulation/world.ts'))
vi.mock('../../src/app/senders.ts', () => import('./simulation/world.ts'))
vi.mock('../../src/app/admin.ts', async () => (await import('./simulation/world.ts')).admin)
vi.mock('../../src/app/service.ts', () => import('./simulation/service.ts'))

const STEPS = {
  quiet: (app: LabApp) => app.done(10, {withinMs: 60_000}),
  refuse: (app: LabApp) => app.refuseWrites({forMs: 2_000}),
  crash: (app: LabApp) => app.kill(1, {commit: 'before'}).then(() => app.add(1)),
  first: async (app: LabApp) => app.cannot.crashBeforeFirstCommit ?? app.crashBeforeFirstCommit(),
  reject: async (app: LabApp) => app.cannot.rejectWrites ?? app.rejectWrites({forMs: 5_000}),
}
type Step = keyof typeof STEPS

const SOUND: Behaviour = {route: 'direct', commitEveryTicks: 1, onRejection: 'exit', reset: 'earliest'}

interface Outcome {
  /** `untestable`: exit code 3, with a reason. */
  result: Judgement['result'] | 'untestable'
  /** The lines of the verdicts, and the notes or the reason. */
  text: string
  /** The longest time without a progress report or a verdict. */
  silenceMs: number
}

async function verify(behaviour: Partial<Behaviour>, steps: Step[], input = ['orders'], flags = {}): Promise<Outcome> {
  const command = [JSON.stringify({...SOUND, ...behaviour})]
  const options = {command, input, output: ['invoices'], instances: 1, rate: 12, duplicates: 'allowed', order: 'any'}
  const judgements: Judgement[] = []
  const shownAtMs = [0]
  const show = (): unknown => shownAtMs.push(performance.now())
  const outcome = (result: Outcome['result'], notes: string[]): Outcome => ({
    result,
    text: [...judgements.flatMap(j => j.lines.map(line => `${line.label} ${line.text}`)), ...notes].join('\n'),
    silenceMs: Math.max(...shownAtMs.map((atMs, n) => (shownAtMs[n + 1] ?? performance.now()) - atMs)),
  })
  const app = new LabApp({
    spec: appSpecOf({...options, ...flags} as AppOptions),
    contract: {},
    snapshot: () => ({nodes: [{id: 1}]}),
    faults: () => [],
    judged: (_: string, judgement: Judgement) => show() && judgements.push(judgement),
    note: show,
    time: show,
    onWaiting: show,
  } as unknown as LabAppContext)
  logs.clear()
  vi.useFakeTimers({toFake: ['setInterval', 'clearInterval', 'performance']})
  try {
    await app.start()
    for (const step of steps) await app.judge(() => STEPS[step](app))
    if (app.aggregates.length > 0) await app.compareFinalValues()
    return outcome(worst(judgements.map(j => j.result)), app.findings)
  } catch (error) {
    if (error instanceof ChronikError && error.exitCode === EXIT.unknown) return outcome('untestable', [error.message])
    throw error
  } finally {
    vi.useRealTimers()
  }
}

const sometimes = <T>(value: fc.Arbitrary<T>) => fc.option(value, {nil: undefined, freq: 2})
const steps = fc.subarray(Object.keys(STEPS) as Step[], {minLength: 1, maxLength: 3})
const NOISY_TOPICS = ['orders', 'invoices', 'retry', 'heartbeats', 'metrics']

const sound = fc.record({
  route: fc.constantFrom('direct', 'through retry', 'ends in retry'),
  noise: sometimes(fc.record({topic: fc.constantFrom(...NOISY_TOPICS), value: fc.constantFrom('constant', 'counter')})),
  commitEveryTicks: fc.constantFrom(1, 10),
  onRejection: fc.constantFrom('retry', 'exit', 'halt', 'dead letter'),
})

const arbitrary: fc.Arbitrary<Behaviour> = fc.record({
  route: fc.constantFrom(...(Object.keys(ROUTES) as Behaviour['route'][])),
  noise: fc.record({
    topic: fc.constantFrom(...NOISY_TOPICS),
    value: fc.constantFrom('constant', 'counter', 'last input'),
  }),
  commitEveryTicks: fc.constantFrom(0, 1, 10),
  onRejection: fc.constantFrom('retry', 'exit', 'halt', 'dead letter', 'requeue once', 'ignore'),
  reset: fc.constantFrom('earliest', 'latest'),
  hangsAtMs: sometimes(fc.nat(40_000)),
})

const runs = sized<{numRuns: number; seed?: number}>({
  ci: {numRuns: 3, seed: 1},
  long: {numRuns: 20},
  large: {numRuns: 300},
})

describe(`${runs.numRuns} generated services`, () => {
  it('each gets a verdict or a reason, and shows progress until then', async () => {
    const inputs = fc.constantFrom(['orders'], ['orders'], [])
    const ends = fc.asyncProperty(arbitrary, steps, inputs, async (behaviour, chosen, input) => {
      expect((await verify(behaviour, chosen, [...input])).silenceMs).toBeLessThan(60_000)
    })
    await fc.assert(ends, runs)
  })

  it('a sound one passes, whatever else it writes', async () => {
    const passes = fc.asyncProperty(sound, steps, async (behaviour, chosen) => {
      const {result, text} = await verify(behaviour, chosen)
      expect(result, text).toBe('pass')
    })
    await fc.assert(passes, runs)
  })

  it('one with a defect fails in the step for that defect', async () => {
    const defects = fc.constantFrom<[Partial<Behaviour>, Step]>(
      [{onRejection: 'ignore'}, 'reject'],
      [{reset: 'latest'}, 'first'],
    )
    const fails = fc.asyncProperty(sound, defects, async (behaviour, [defect, step]) => {
      expect((await verify({...behaviour, ...defect}, [step])).result).toBe('fail')
    })
    await fc.assert(fails, runs)
  })
})

describe('a simulated service', () => {
  const heartbeats = {topic: 'heartbeats', value: 'constant'} as const
  it.each<[Partial<Behaviour>, Step, Outcome['result'], RegExp]>([
    [{route: 'circles in retry'}, 'quiet', 'pass', /\bretry\b/],
    [{route: 'feeds itself'}, 'quiet', 'untestable', /\borders\b/],
    [{noise: {topic: 'clock-repartition', value: 'counter'}}, 'quiet', 'untestable', /--rate/],
    [{noise: {topic: 'invoices', value: 'last input'}}, 'quiet', 'untestable', /\binvoices\b/],
    [{noise: {topic: 'orders', value: 'constant'}, commitEveryTicks: 10}, 'quiet', 'pass', /\binvoices\b/],
    [{noise: heartbeats, hangsAtMs: 7_000}, 'quiet', 'fail', /^orders\/\d+@/m],
    [{onRejection: 'ignore'}, 'refuse', 'pass', /\breject\b/],
    [{onRejection: 'ignore'}, 'reject', 'fail', /^fix .*librdkafka/m],
    [{onRejection: 'retry'}, 'reject', 'pass', /--outage/],
    [{onRejection: 'requeue once'}, 'reject', 'fail', /^orders\/\d+@.*\binvoices\b/m],
    [{onRejection: 'dead letter without id'}, 'reject', 'unknown', /\bdead\b/],
    [{reset: 'latest'}, 'crash', 'pass', /auto.offset.reset=latest/],
    [{reset: 'latest'}, 'first', 'fail', /^fix .*auto.offset.reset=earliest/m],
  ])('%j in the step %s: %s', async (behaviour, step, result, text) => {
    expect(await verify(behaviour, [step])).toMatchObject({result, text: expect.stringMatching(text)})
  })

  const ORDER = {value: ['{"id":"{id}","total":3}']}

  it.each([
    ['alerts', ORDER, 'fail'],
    ['alerts', {}, 'unknown'],
    ['dead', ORDER, 'unknown'],
    ['dead', {}, 'pass'],
    ['alerts', {...ORDER, 'dead-letters': ['alerts']}, 'pass'],
  ])('that writes only the id of a rejected input to %s, with %j: %s', async (alertsTo, flags, result) => {
    expect(await verify({alertsTo}, ['reject'], ['orders'], flags)).toMatchObject({result})
  })

  it.each([
    ['constant', 'unknown'],
    ['counter', 'pass'],
  ] as const)('without inputs, that writes a %s: %s', async (value, result) => {
    expect(await verify({noise: {topic: 'invoices', value}}, ['quiet', 'quiet'], [])).toMatchObject({result})
  })
})
