import {once} from 'node:events'
import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {untestedClaim} from '../../../src/checks/claims/index.ts'
import {topicsAsRequested} from '../../../src/checks/definitions/topics.ts'
import type {NumberedVerdict} from '../../../src/lab/results.ts'
import {openClaims} from '../../../src/report/claim-table.ts'
import {failuresOfRun} from '../../../src/run/explore/failures.ts'
import {type Feature, featuresOf, withoutFeatures} from '../../../src/run/explore/features.ts'
import type {Runner} from '../../../src/run/explore/runner.ts'
import {Search, type SearchOptions} from '../../../src/run/explore/search.ts'
import {searchSpace} from '../../../src/run/explore/space.ts'
import {losesPower, type TestCase} from '../../../src/run/explore/test-case.ts'
import {parseWorkloads} from '../../../src/run/explore/workloads.ts'
import {brokenRule, workloadAnomaly} from '../../helpers/anomalies.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {FakeRunner, LOST, reportWith, WHO} from './fakes.ts'

let outDir: string
beforeEach(() => {
  outDir = tempDir()
})

async function searched(
  runner: Runner,
  {forMs = Number.POSITIVE_INFINITY, ...options}: Partial<SearchOptions> & {forMs?: number} = {},
): Promise<Search> {
  const search = new Search(runner, {
    space: {...searchSpace({who: WHO, options: {}}, 'default'), hasRapidRuns: false},
    seed: '1',
    reducesLossFirst: true,
    allowsPartial: true,
    shrinkMs: Number.POSITIVE_INFINITY,
    runsMax: 30,
    replays: 5,
    jobs: {min: 1, max: 1},
    shard: {index: 1, count: 1},
    failFast: false,
    outDir,
    progress() {},
    found() {},
    suspected() {},
    reduced() {},
    warn() {},
    ...options,
  })
  await search.run(forMs)
  return search
}

const ONLY_PAUSES = searchSpace({who: WHO, options: {nodes: 3}}, 'pause')
const pauses = ({incidents}: TestCase): number => incidents.flat().filter(step => step.do === 'pause').length

it.each(['embedded', 'etcd', 'nats'])('draws every type of fault on %s within 24 runs', async engine => {
  const space = {...searchSpace({who: WHO, engine, options: {}}, 'default'), hasRapidRuns: false}
  for (const seed of ['1', '2', '3']) {
    const {missingFaults} = await searched(new FakeRunner(() => reportWith([])), {space, seed, runsMax: 24})
    // The fake runner reports one node for each step.
    expect(missingFaults.filter(name => name !== 'power-loss-many')).toEqual([])
  }
})

describe('runs with rapid faults', () => {
  const spaceOf = (faults: string, nodes = 3) => searchSpace({who: WHO, options: {nodes}}, faults)
  const isRapid = ({incidents}: TestCase): boolean => incidents[0][0].do === 'rapid'
  async function ran(options: Partial<SearchOptions>): Promise<TestCase[]> {
    const runner = new FakeRunner(() => reportWith([]))
    await searched(runner, {jobs: {min: 2, max: 2}, ...options})
    return runner.ran
  }

  it('come between the schedules, which stay those of the seed', async () => {
    const mixed = await ran({space: spaceOf('default')})
    const schedules = mixed.filter(testCase => !isRapid(testCase))
    expect(mixed.slice(0, 2).map(isRapid)).toEqual([false, true])
    expect(schedules).toEqual(
      (await ran({space: {...spaceOf('default'), hasRapidRuns: false}})).slice(0, schedules.length),
    )
  })

  it('are the only ones if no other fault is named, and are left out if they are not', async () => {
    expect((await ran({space: spaceOf('rapid')})).every(isRapid)).toBe(true)
    expect((await ran({space: spaceOf('kill,partition')})).some(isRapid)).toBe(false)
  })

  it('need three nodes', () => {
    expect(spaceOf('default', 2).hasRapidRuns).toBe(false)
    expect(() => spaceOf('rapid', 2)).toThrow(expect.objectContaining({exitCode: 2}))
  })

  it('leave a search partial that has had no time for one', async () => {
    const {conclusion} = await searched(new FakeRunner(() => reportWith([])), {
      space: spaceOf('kill,rapid'),
      runsMax: 1,
    })
    expect(conclusion).toMatchObject({partial: true, open: [{name: 'rapid', reason: 'not reached'}]})
  })
})

describe('search', () => {
  it('reports a finding whose files cannot be written', async () => {
    const runner = new FakeRunner(testCase => reportWith(pauses(testCase) > 0 ? [LOST] : []))
    writeFileSync(join(outDir, 'file'), '')
    const {conclusion, findings} = await searched(runner, {space: ONLY_PAUSES, outDir: join(outDir, 'file/below')})
    expect(conclusion.exitCode).toBe(1)
    expect(findings.map(f => f.summary)).toMatchObject([{key: 'lost-records', writeError: expect.any(String)}])
  })

  it('groups equal failures, shrinks the first, keeps two runs and overwrites no file', async () => {
    writeFileSync(join(outDir, 'lost-records.ts'), 'mine')
    const runner = new FakeRunner(testCase =>
      reportWith(pauses(testCase) > 0 ? [{check: 'one-record-per-offset'}, LOST] : []),
    )
    const {coverage, conclusion, findings} = await searched(runner, {space: ONLY_PAUSES, jobs: {min: 3, max: 3}})
    expect(conclusion.exitCode).toBe(1)
    expect(coverage.runs.failed).toBeGreaterThan(1)
    expect(findings.map(f => f.summary)).toMatchObject([
      {key: 'lost-records', faults: 1, runs: coverage.runs.failed, replays: {failed: 5, total: 5}},
    ])
    expect(findings[0].summary.runDirs).toHaveLength(2)
    expect(readFileSync(join(outDir, 'lost-records.ts'), 'utf8')).toBe('mine')
    expect(readFileSync(join(outDir, 'lost-records-2/report.md'), 'utf8')).toMatch(/\b5 of 5\b/)
  })

  it("lists the broker's settings after the result, one per line", async () => {
    const cluster = {settings: {'min.insync.replicas': '1', 'num.io.threads': '2'}, warnings: ['one copy']}
    await searched(new FakeRunner(() => Object.assign(reportWith([LOST]), {cluster})), {runsMax: 1})
    const [summary, ...sections] = readFileSync(join(outDir, 'lost-records/report.md'), 'utf8').split(/^## /m)
    const others = [summary, ...sections.slice(0, -1)].join('')
    expect([others.includes('one copy'), others.includes('num.io.threads')]).toEqual([true, false])
    expect(sections.at(-1)).toContain('\nmin.insync.replicas=1\nnum.io.threads=2\n')
  })

  it("gives a failure's requests and faults in its summary, and no path into the run folder", async () => {
    const lines = [
      {label: 'client', text: 'put "a" on n3 -> ok'},
      {label: 'faults', text: '1.000 s  n1 leads term 7'},
      {label: 'see', text: 'RUN/history.jsonl'},
    ]
    await searched(new FakeRunner(() => reportWith([{...LOST, lines}])), {runsMax: 1})
    const summary = readFileSync(join(outDir, 'lost-records/report.md'), 'utf8')
    expect(lines.map(({text}) => summary.includes(text))).toEqual([true, true, false])
  })

  it('has one finding for all failures of a run with rapid faults, which begins with its cause', async () => {
    const cause = {check: 'raft-rules', anomalies: [brokenRule('vote')]}
    const checks = [LOST, {check: 'workload-kv'}, cause]
    const {findings} = await searched(new FakeRunner(() => reportWith(checks)), {runsMax: 3})
    expect(findings.map(({summary}) => [summary.key, summary.runs])).toEqual([['fails-raft-rules-vote', 3]])
  })

  it('does not shrink one finding into another', async () => {
    const runner = new FakeRunner(testCase => reportWith([pauses(testCase) > 1 ? LOST : {check: 'no-unexpected-exit'}]))
    const {findings} = await searched(runner, {space: searchSpace({who: WHO, options: {nodes: 3}}, 'kill,pause')})
    expect(Object.fromEntries(findings.map(({summary}) => [summary.key, summary.faults]))).toEqual({
      'lost-records': 2,
      'node-crash': 0,
    })
  })

  it('reports a loss that never recurs, with its true rate', async () => {
    const {findings} = await searched(new FakeRunner((_, run) => reportWith(run === 1 ? [LOST] : [])), {runsMax: 1})
    const {faults, originalFaults, replays} = findings[0].summary
    expect([faults, replays]).toEqual([originalFaults, {failed: 0, total: 5}])
  })

  it('repeats an incident that seldom fails alone', async () => {
    let isReplaying = false
    const runner = new FakeRunner(testCase => reportWith(pauses(testCase) > Number(isReplaying) ? [LOST] : []))
    const progress = (text: string): void => {
      isReplaying = text.startsWith('replay')
    }
    const {findings} = await searched(runner, {failFast: true, progress})
    expect(findings[0].summary).toMatchObject({faults: 3, replays: {failed: 5, total: 5}})
  })

  it.each([
    {timeouts: 1, keys: [], exitCode: 0},
    {timeouts: 2, keys: ['no-recovery'], exitCode: 1},
  ])('a timeout is a finding only if it recurs: $timeouts in a row', async ({exitCode, keys, timeouts}) => {
    const search = await searched(
      new FakeRunner((_, run) => reportWith(run <= timeouts ? [{check: 'writes-resume'}] : [])),
    )
    expect([search.findings.map(f => f.summary.key), search.conclusion.exitCode]).toEqual([keys, exitCode])
  })

  it.each([
    {listedBy: [] as number[], withheldMs: 0, exitCode: 1},
    {listedBy: [], withheldMs: 600, exitCode: 1},
    {listedBy: [1, 2], withheldMs: 0, exitCode: 0},
  ])('a topic that only $listedBy list, in one run that waits $withheldMs ms, exits $exitCode', async given => {
    const nodes = [1, 2, 3]
    const topicsOf = (node: number) => (given.listedBy.includes(node) ? {orders: {id: 'a', partitions: 1}} : {})
    const metadata = nodes.map(node => ({node, askedAtMs: 9, atMs: 10, topics: topicsOf(node)}))
    const topicOrders = [{do: 'create', name: 'orders', partitions: 1, through: 1, result: 'ok', atMs: 1, endedAtMs: 2}]
    const verdict = {...topicsAsRequested.judge({metadata, topicOrders} as never, {nodes} as never), check: 'topics'}
    const search = await searched(new FakeRunner((_, run) => reportWith(run === 3 ? [verdict] : [], given.withheldMs)))
    expect([verdict.result, search.conclusion.exitCode]).toEqual(['fail', given.exitCode])
  })

  it('a busy machine excuses a timeout, but not a loss', () => {
    const keys = (withheldMs: number): string[] =>
      failuresOfRun(reportWith([{check: 'no-transaction-hangs'}, LOST], withheldMs)).map(({name}) => name)
    expect(keys(0)).toEqual(['lost-records', 'hanging-transaction'])
    expect(keys(600)).toEqual(['lost-records'])
  })

  it('a timeout whose repeat is inconclusive is no pass', async () => {
    const reports = [reportWith([{check: 'writes-resume'}]), {...reportWith([]), result: 'unknown' as const}]
    expect((await searched(new FakeRunner(() => reports.shift() ?? reportWith([])))).conclusion.exitCode).toBe(3)
  })

  it('inconclusive runs are no pass, and only one is kept', async () => {
    const runner = new FakeRunner(() => reportWith([{check: 'all-read-back', result: 'unknown'}]))
    expect([(await searched(runner)).conclusion.exitCode, runner.kept]).toEqual([3, 1])
  })

  const UNKNOWN = reportWith([{check: 'all-read-back', result: 'unknown'}])

  it.each([
    {unknowns: 2, exitCode: 0, runs: {total: 30, passed: 30, repeated: 1, inconclusive: 0}},
    {unknowns: 3, exitCode: 3, runs: {total: 30, passed: 29, repeated: 0, inconclusive: 1}},
  ])('only a verdict on the same schedule replaces an unknown: $unknowns in a row', async ({
    unknowns,
    exitCode,
    runs,
  }) => {
    const runner = new FakeRunner((_, run) => (run <= unknowns ? UNKNOWN : reportWith([])))
    const {conclusion, coverage} = await searched(runner)
    expect([conclusion.exitCode, Object.values(coverage.reasons)]).toEqual([exitCode, [1]])
    expect(coverage.runs).toMatchObject(runs)
    expect(runner.ran.slice(1, 3)).toEqual([runner.ran[0], runner.ran[0]])
  })

  it('the repeat of an unknown run can be a finding', async () => {
    const {conclusion} = await searched(
      new FakeRunner((_, run) => (run === 1 ? UNKNOWN : reportWith(run === 2 ? [LOST] : []))),
    )
    expect(conclusion).toMatchObject({result: 'fail', exitCode: 1})
  })

  it.each([
    [true, 0],
    [false, 3],
  ])('is partial until each fault has taken effect; --allow-partial: %s, exit code %i', async (allowsPartial, exitCode) => {
    const space = searchSpace({who: WHO, options: {}}, 'kill,pause')
    const fake = new FakeRunner(() => reportWith([]))
    const run: Runner['run'] = async (testCase, seed) => {
      const result = await fake.run(testCase, seed)
      return {
        ...result,
        steps: result.steps.filter(({incident, step}) => testCase.incidents[incident][step].do !== 'pause'),
      }
    }
    const {conclusion} = await searched({isInterrupted: false, command: fake.command, run}, {space, allowsPartial})
    expect(conclusion).toMatchObject({partial: true, exitCode, open: [{name: 'pause', reason: 'not reached'}]})
    expect((await searched(fake, {space, allowsPartial})).conclusion).toMatchObject({result: 'pass', exitCode: 0})
  })

  it('runs that --for leaves out of --runs are open', async () => {
    const {conclusion} = await searched(new FakeRunner(() => reportWith([])), {forMs: 0, runsMax: 4})
    expect(conclusion.exitCode).toBe(3)
    expect(conclusion.open?.at(0)).toMatchObject({kind: 'run', reason: 'out of time', count: 4})
  })

  it('gives up on a cluster that does not start', async () => {
    const error = {code: 'CHRONIK_NODE_FAILED', message: 'n1 exited', exitCode: 4}
    const runner = new FakeRunner(() => ({...reportWith([]), result: 'unknown', exitCode: 4, error}))
    expect((await searched(runner)).error).toMatchObject(error)
    expect(runner.ran).toHaveLength(3)
  })

  it('a frequent failure hides no other kind, and is shrunk after the search', async () => {
    const runner = new FakeRunner((_, run) =>
      reportWith(
        run === 3 || run === 4
          ? [{check: 'one-leader-per-term'}, {check: 'writes-resume'}]
          : [{check: 'one-leader-per-term'}],
      ),
    )
    const {findings} = await searched(runner, {runsMax: 3})
    expect(findings.map(f => f.summary.key)).toEqual(['fails-one-leader-per-term', 'no-recovery'])
  })

  it('continues without power loss if the program cannot be tracked, and says so once', async () => {
    const error = {code: 'CHRONIK_NOT_APPLICABLE', message: 'static program', exitCode: 4}
    const runner = new FakeRunner(testCase => ({...reportWith([]), ...(losesPower(testCase) && {error})}))
    const warnings: string[] = []
    const {coverage} = await searched(runner, {warn: text => warnings.push(text)})
    expect([coverage.runs.passed, warnings]).toEqual([
      29,
      [expect.stringMatching(/power-loss, power-loss-many.*static program/)],
    ])
  })

  it.each([
    {falseStarts: 1, exitCode: 0, open: []},
    {falseStarts: Infinity, exitCode: 3, open: [{name: '5 nodes', reason: 'not reached'}]},
  ])('a size is open while it has not started; false starts: $falseStarts', async ({exitCode, falseStarts, open}) => {
    const error = {code: 'CHRONIK_NODE_FAILED', message: 'n4 exited', exitCode: 4}
    let failed = 0
    const runner = new FakeRunner(({cluster: {nodes = 3}}) =>
      nodes === 5 && failed++ < falseStarts
        ? {...reportWith([]), result: 'unknown', exitCode: 4, error}
        : Object.assign(reportWith([]), {cluster: {nodes}}),
    )
    const space = searchSpace({who: WHO, options: {}}, 'kill')
    const {conclusion} = await searched(runner, {space, allowsPartial: false, runsMax: 60})
    expect(conclusion).toMatchObject({exitCode, open})
  })

  it('an interruption keeps the finding and starts no further run', async () => {
    const runner = new FakeRunner(() => reportWith([LOST]))
    const found = (): void => {
      runner.isInterrupted = true
    }
    expect([(await searched(runner, {found})).conclusion.exitCode, runner.ran.length]).toEqual([1, 1])
    expect(readdirSync(outDir).sort()).toEqual(['lost-records', 'lost-records.ts'])
  })

  it('--fail-fast ends the other runs after their current incident', async () => {
    const fake = new FakeRunner((_, run) => reportWith(run === 1 ? [{check: 'no-unexpected-exit'}] : []))
    const run: Runner['run'] = async (testCase, seed, control) => {
      if (control?.finish && fake.ran.length > 0) await once(control.finish, 'abort')
      return fake.run(testCase, seed, control)
    }
    const runner = {isInterrupted: false, command: fake.command, run}
    const {coverage} = await searched(runner, {failFast: true, jobs: {min: 3, max: 3}})
    expect(coverage.runs).toMatchObject({failed: 1, passed: 2})
  })

  it('shards divide the schedules of a seed', async () => {
    const ran = async (index: number, count: number): Promise<TestCase[]> => {
      const runner = new FakeRunner(() => reportWith([]))
      await searched(runner, {shard: {index, count}, runsMax: 4 / count})
      return runner.ran
    }
    const [a, b, c, d] = await ran(1, 1)
    expect(a).not.toEqual(b)
    expect([...(await ran(1, 2)), ...(await ran(2, 2))]).toEqual([a, c, b, d])
  })
})

describe('workloads of a search', () => {
  const UNREDUCED = {shrinkMs: 0, replays: 0}
  const failed = (workload: string, ...kinds: string[]): Partial<NumberedVerdict> => ({
    check: `workload-${workload}`,
    anomalies: kinds.map(kind => workloadAnomaly(workload, kind)),
  })
  const RETURNED = failed('removal', 'returned')

  it.each([
    {
      title: 'another anomaly',
      runs: [[RETURNED], [failed('removal', 'returned', 'over a limit')]],
      more: ['fails-removal-over-a-limit'],
    },
    {title: 'another workload', runs: [[RETURNED, failed('retries', 'lost')]], more: ['fails-retries-lost']},
    {title: 'an unconfirmed timeout', runs: [[RETURNED, {check: 'writes-resume'}]], more: []},
  ])('findings beside a failed workload: $title', async ({more, runs}) => {
    const {findings} = await searched(new FakeRunner((_, run) => reportWith(runs[run - 1] ?? [])), UNREDUCED)
    expect(findings.map(f => f.summary.key)).toEqual(['fails-removal-returned', ...more])
  })

  it.each([
    {list: 'removal', drawn: ['removal']},
    {list: 'none', drawn: undefined},
  ])('--workloads $list holds for every run', async ({drawn, list}) => {
    const workloads = parseWorkloads(list, searchSpace({who: WHO, options: {}}, 'default'))
    const runner = new FakeRunner(() => reportWith([RETURNED]))
    await searched(runner, {...UNREDUCED, workloads})
    for (const {load} of runner.ran) expect(load?.workloads).toEqual(drawn)
  })

  it.each(['', 'removal,none', 'purge', 'queue'])('--workloads "%s" is refused on the embedded broker', list => {
    const space = searchSpace({who: WHO, options: {}}, 'default')
    expect(() => parseWorkloads(list, space)).toThrow(expect.objectContaining({exitCode: 2}))
  })
})

describe('the needs of a finding', () => {
  const has = (testCase: TestCase, ...features: Feature[]) => features.every(one => featuresOf(testCase).includes(one))
  const GAP = {check: 'workload-retries', anomalies: [workloadAnomaly('retries', 'gap')]}
  const needsOf = ({findings}: Search) => findings.map(({summary}) => summary.needs?.join()).sort()

  it('are the features without which it does not fail', async () => {
    const fails = (testCase: TestCase) => has(testCase, 'workload retries', 'fault pause')
    const search = await searched(new FakeRunner(testCase => reportWith(fails(testCase) ? [GAP] : [])))
    expect(needsOf(search)).toEqual(['pause,retries'])
    expect(readFileSync(search.findings[0].summary.markdown, 'utf8')).toContain('pause, retries')
  })

  it('are not claimed for a failure that never returns', async () => {
    const search = await searched(new FakeRunner((_, run) => reportWith(run === 1 ? [GAP] : [])), {runsMax: 1})
    expect(search.findings[0].summary.needs).toBeUndefined()
  })

  it('tell two causes of one symptom apart', async () => {
    const fails = (testCase: TestCase) => has(testCase, 'workload retries') || has(testCase, 'workload removal')
    const search = await searched(new FakeRunner(testCase => reportWith(fails(testCase) ? [GAP] : [])))
    expect(needsOf(search)).toEqual(['removal', 'retries'])
  })

  it('do not tell a kill from a stop', async () => {
    const fails = (testCase: TestCase) => has(testCase, 'fault kill') || has(testCase, 'fault stop')
    const search = await searched(new FakeRunner(testCase => reportWith(fails(testCase) ? [GAP] : [])))
    expect(search.findings).toHaveLength(1)
  })

  it('are left out of most further runs without any shrinking, if the finding is frequent', async () => {
    const runner = new FakeRunner(testCase => reportWith(has(testCase, 'workload retries') ? [GAP] : []))
    const {coverage} = await searched(runner, {runsMax: 100, shrinkMs: 0, replays: 0})
    expect(coverage.runs.failed).toBeLessThan(20)
    expect(runner.ran.slice(-50).some(testCase => has(testCase, 'workload retries'))).toBe(true)
  })

  it('do not include a fault for whose writes the failure has only needed the time', () => {
    const incident = [
      {on: 'writes', do: 'pause', who: 'leader', name: 'a'},
      {on: 'acknowledged', afterMs: 100, do: 'undo', step: 'a'},
    ] as const
    expect(withoutFeatures({cluster: {}, incidents: [incident]}, ['fault pause']).incidents).toEqual([
      [
        {on: 'writes', do: 'wait'},
        {on: 'acknowledged', afterMs: 100, do: 'wait'},
      ],
    ])
  })

  it('are left out of the further runs, if the finding ends a run', async () => {
    const runner = new FakeRunner(testCase => reportWith(has(testCase, 'fault pause') ? [LOST] : []))
    const {coverage} = await searched(runner)
    expect(coverage.runs).toMatchObject({failed: 1, passed: 29})
  })
})

describe('the size of a run', () => {
  const sizesOf = (runner: FakeRunner) => new Set(runner.ran.map(({cluster}) => cluster.nodes))

  it.each([
    [undefined, [undefined, 1, 5]],
    [3, [undefined]],
  ])('with --nodes %s is one of %j', async (nodes, sizes) => {
    const runner = new FakeRunner(() => reportWith([]))
    await searched(runner, {space: searchSpace({who: WHO, options: {nodes}}, 'default'), runsMax: 100})
    expect(sizesOf(runner)).toEqual(new Set(sizes))
  })

  it('is not drawn again if the program twice does not start with it', async () => {
    const error = {code: 'CHRONIK_NODE_FAILED', message: 'n1 exited', exitCode: 4}
    const notStarted = {...reportWith([]), result: 'unknown' as const, error}
    const runner = new FakeRunner(({cluster}) => (cluster.nodes === 1 ? notStarted : reportWith([])))
    const warnings: string[] = []
    const {conclusion} = await searched(runner, {warn: text => warnings.push(text), runsMax: 60})
    expect([conclusion.partial, warnings.length]).toEqual([true, 1])
    expect(runner.ran.filter(({cluster}) => cluster.nodes === 1)).toHaveLength(2)
  })
})

it('a timeout is confirmed in real time', async () => {
  const fake = new FakeRunner(() => reportWith([{check: 'writes-resume'}]))
  const inRealTime: unknown[] = []
  const run: Runner['run'] = (testCase, seed, control) => {
    inRealTime.push(control?.inRealTime)
    return fake.run(testCase, seed, control)
  }
  await searched({isInterrupted: false, command: fake.command, run}, {runsMax: 1, shrinkMs: 0, replays: 0})
  expect(inRealTime).toEqual([undefined, true])
})

it('a loss counts although its run was stopped before its end', async () => {
  const runner = new FakeRunner(() => ({...reportWith([LOST]), interrupted: true}))
  const {conclusion} = await searched(runner, {runsMax: 1, shrinkMs: 0, replays: 0})
  expect(conclusion.exitCode).toBe(1)
})

it.each([
  ['pass', [], 3],
  ['fail', [LOST], 1],
])('the runs for the required leader changes come first, and end if they %s', async (_, checks, runs) => {
  const runner = new FakeRunner(() => ({
    ...reportWith(checks),
    rapidFaults: {faults: 1, leaderChanges: 20, electionMs: 1},
  }))
  const space = searchSpace({who: WHO, options: {}, engine: 'etcd'}, 'default')
  await searched(runner, {space, leaderChangesMin: 60, runsMax: runs + 2, shrinkMs: 0, replays: 0})
  const isRequired = ({incidents: [[step]]}: TestCase) => step.do === 'rapid' && step.leaderChanges === 20
  expect(runner.ran.map(isRequired)).toEqual([...Array(runs).fill(true), false, false])
})

describe('the claims of a search', () => {
  const claim = untestedClaim('raft-rules', 'no tracer')
  const withOpenClaim = {
    ...reportWith([]),
    result: 'unknown',
    counts: {passed: 1},
    claims: [claim],
    open: openClaims([claim]),
  }
  const withoutTracer = {
    ...reportWith([]),
    result: 'unknown',
    error: {code: 'CHRONIK_NOT_APPLICABLE', message: 'no ptrace'},
  }
  const claimsIn = ({conclusion}: Search) => conclusion.open?.filter(({kind}) => kind === 'claim').map(({name}) => name)

  it('one that its runs leave open is open once, and only the first such run is repeated', async () => {
    const runner = new FakeRunner(() => withOpenClaim as never)
    const search = await searched(runner, {space: ONLY_PAUSES, runsMax: 5})
    expect([search.conclusion.exitCode, claimsIn(search)]).toEqual([3, ["Raft's rules"]])
    expect([search.coverage.runs.passed, runner.ran.length]).toEqual([5, 7])
  })

  it('a promised power loss that cannot be injected is open, unless it is waived', async () => {
    const runner = () => new FakeRunner(testCase => (losesPower(testCase) ? (withoutTracer as never) : reportWith([])))
    const search = await searched(runner())
    expect([search.conclusion.exitCode, claimsIn(search)]).toEqual([3, ['power loss']])
    const {conclusion, limits} = await searched(runner(), {waived: ['power-loss']})
    expect([conclusion.exitCode, limits?.map(({id}) => id)]).toEqual([0, ['waived']])
  })
})
