import {expect, it} from 'vitest'
import type {Replay} from '../../../../src/search/crash/subject.ts'
import {type Injection, killAt} from '../../../../src/search/crash/trace/timeline.ts'
import {
  Exit,
  type FakeProgram,
  FakeRun,
  FakeSubject,
  failedWith,
  openOf,
  plainLog,
  resultOf,
  searchOn,
  store,
  type TestOptions,
} from '../fake-program.ts'

/** Each error of a series continues the source from the end of its first start. */
class SeriesSubject extends FakeSubject {
  readonly series: string[][] = []
  readonly sitesAlone: string[] = []
  readonly #code: FakeProgram
  readonly #isMissed: (error: Injection) => boolean

  constructor(code: FakeProgram, isMissed: (error: Injection) => boolean = () => false) {
    super(code)
    this.#code = code
    this.#isMissed = isMissed
  }

  override replay(injection: Injection) {
    if (injection.isOneHitEnough) this.sitesAlone.push(injection.step.site)
    return super.replay(injection)
  }

  async replaySeries(errors: readonly Injection[]): Promise<Map<Injection, Replay>> {
    this.series.push(errors.map(({step}) => step.site))
    const replays = errors.flatMap(error => {
      const from = killAt(error.source, error.node, error.source.phases[1].fromMs)
      const run = new FakeRun(from, {...error, from, isInSeries: true})
      run.arm(error, from.atMs)
      try {
        for (let count = 1; count <= 8; count++) this.#code.put(run, `v${100 + count}`, count)
      } catch (thrown) {
        if (!(thrown instanceof Exit)) throw thrown
      }
      const isReached = error.step.operation.endedMs > from.atMs && run.hasMetFault && !this.#isMissed(error)
      return isReached ? [[error, {timeline: run.end()}] as const] : []
    })
    return new Map(replays)
  }
}

const search = (subjects: SeriesSubject[], options: TestOptions = {}) => searchOn(subjects, options, () => 0)
const itemsOf = ({ledger}: Awaited<ReturnType<typeof search>>): string[] =>
  ledger.items.map(({kind, name, count, result}) => `${kind} ${name} ${count} ${result}`).sort()

it('requires the same work as without a series, and repeats only what the series has not decided', async () => {
  const subject = new SeriesSubject(store(), ({step}) => step.site === 'write scratch.tmp')
  const plain = await searchOn([new FakeSubject(store())], {}, () => 0)
  expect(itemsOf(await search([subject]))).toEqual(itemsOf(plain))
  expect(subject.series.flat()).toEqual(expect.arrayContaining(['write manifest.tmp', 'write scratch.tmp']))
  expect(subject.sitesAlone).not.toContain('write manifest.tmp')
  expect(subject.sitesAlone).toContain('write scratch.tmp')
  // Its recovery gets a second crash, which loses the pages of the failed fsync.
  expect(subject.sitesAlone).toContain('fsync log')
})

it('injects each error once, although two workers have its trace', async () => {
  const subjects = [new SeriesSubject(store()), new SeriesSubject(store())]
  const result = await search(subjects)
  const sites = subjects.flatMap(({series}) => series.flat())
  expect([resultOf(result), sites]).toEqual(['pass', [...new Set(sites)]])
})

it('reports a bug from the run with its error alone', async () => {
  const {findings} = await search([new SeriesSubject(plainLog('ignores fsync error'))])
  const found = findings.all.map(({culprit, state}) => [culprit?.pattern, state.timeline.injected?.isInSeries])
  expect(found).toEqual([['fsync-error-ignored', undefined]])
})

it('neither passes nor fails on harm that only the series has shown', async () => {
  const outcome: FakeProgram['outcome'] = ({timeline: {injected}}) =>
    injected?.isInSeries && injected.step.site === 'write manifest.tmp' ? failedWith({harm: 'loss'}) : undefined
  const result = await search([new SeriesSubject({...store(), outcome})])
  expect([resultOf(result), openOf(result)]).toEqual(['unknown', ['error no verdict']])
})

it('quotes the error of a node that has exited only in the series', async () => {
  const exit = failedWith({harm: 'exit', error: 'wal: crc mismatch'})
  const outcome: FakeProgram['outcome'] = ({timeline: {injected}}) =>
    injected?.isInSeries && injected.step.site === 'write manifest.tmp' ? exit : undefined
  const {ledger} = await search([new SeriesSubject({...store(), outcome})])
  expect(ledger.items.filter(({result}) => result === 'open')).toMatchObject([
    {detail: expect.stringContaining('wal: crc mismatch')},
  ])
})

it('makes no series with --no-shortcuts', async () => {
  const subject = new SeriesSubject(plainLog())
  expect([resultOf(await search([subject], {noShortcuts: true})), subject.series]).toEqual(['pass', []])
})
