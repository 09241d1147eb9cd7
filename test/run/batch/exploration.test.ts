import {expect, it} from 'vitest'
import {distinctFailures} from '../../../src/report/distinct-failures.ts'
import {failuresOf} from '../../../src/report/failure-groups.ts'
import {Exploration} from '../../../src/run/batch/exploration.ts'
import {Coverage} from '../../../src/run/explore/coverage.ts'
import {featureRows} from '../../../src/run/explore/reach.ts'
import {searchSpace} from '../../../src/run/explore/space.ts'
import {reportWith, WHO} from '../explore/fakes.ts'

/** In a command of 1,000 ms, each run takes 50 ms. */
function exploration({changesPerRun = 20, nodes = 3, work = [] as object[], missingFaults = [] as string[]} = {}) {
  const coverage = new Coverage()
  const clock = {nowMs: 0, shrinkMs: -1}
  const search = {
    coverage,
    work,
    missingFaults,
    space: searchSpace({who: WHO, options: {nodes}}, 'default'),
    get needsLeaderChanges() {
      return nodes > 1 && coverage.rapidWork < 60
    },
    async search(hasEnded: () => boolean) {
      for (; !hasEnded(); clock.nowMs += 50) {
        coverage.runs.total++
        coverage.rapidWork += changesPerRun
      }
    },
    async reduce(withinMs: number) {
      clock.shrinkMs = withinMs
    },
  }
  const options = {forMs: 1_000, endsAtMs: 1_000, now: () => clock.nowMs, isStopped: () => false, changed() {}}
  return {clock, explore: new Exploration(search as never, options)}
}
const results = ({work}: Exploration) => work.map(({result}) => result)

it.each([
  {
    title: 'the time for its leader changes, and then its share',
    changesPerRun: 20,
    nodes: 3,
    endMs: 400,
    work: ['pass', 'pass'],
  },
  {title: 'all the time, in vain', changesPerRun: 1, nodes: 3, endMs: 1_000, work: ['open', 'open']},
  {title: 'only its share on one node', changesPerRun: 0, nodes: 1, endMs: 250, work: ['pass']},
])('the required work of explore takes $title', async ({endMs, work, ...given}) => {
  const {clock, explore} = exploration(given)
  expect(new Set(results(explore))).toEqual(new Set(['open']))
  await explore.runRequired()
  expect([clock.nowMs, results(explore)]).toEqual([endMs, work])
})

it('a share that began too late is open', async () => {
  const {clock, explore} = exploration()
  clock.nowMs = 800
  await explore.runRequired()
  expect(results(explore)).toEqual(['open', 'pass'])
})

it('its failed and undecided runs count, and a fault that was never drawn does not', () => {
  const work = ['fail', 'open', 'pass'].map(result => ({kind: 'run', name: result, result}))
  const {explore} = exploration({work: [...work, {kind: 'fault', name: 'pause', result: 'open'}]})
  expect(results(explore).slice(2)).toEqual(['fail', 'open'])
})

it.each([
  [[], []],
  [['pause'], ['undrawn-faults']],
])('the faults %j that no run has had are the limits %j of its verdict', (missingFaults, ids) => {
  expect(exploration({missingFaults}).explore.limits.map(({id}) => id)).toEqual(ids)
})

it('a permitted loss in one of its runs is kept for the summary', () => {
  const coverage = new Coverage()
  const loss = {permitted: true, summary: 'LOST 1 of 9'}
  for (const report of [{...reportWith([]), loss}, reportWith([])]) {
    const run = {report, failures: [], steps: [], states: []}
    coverage.add({cluster: {}, incidents: []}, run, run)
  }
  expect([coverage.loss, coverage.runs.permittedLoss]).toEqual([loss, 1])
})

it('searches until the end, and then shrinks its findings for a limited time', async () => {
  const {clock, explore} = exploration()
  await explore.runOptional()
  expect(clock).toEqual({nowMs: 1_000, shrinkMs: 150})
})

it('two causes of one symptom are listed apart, and a suite that meets the symptom joins one', () => {
  const report = {...reportWith([{check: 'workload-watch'}]), suite: 'chaos'}
  const explored = [['compact'], ['kill']].map(needs => ({
    failure: failuresOf(report.steps)[0],
    report,
    again: '',
    runs: 1,
    needs,
  }))
  expect(distinctFailures([report], explored)).toMatchObject([
    {needs: ['compact'], runs: ['chaos', 'explore']},
    {needs: ['kill'], runs: ['explore']},
  ])
})

it('the closing table tells what was never drawn from what the engine file lacks', () => {
  const usual = searchSpace({who: WHO, options: {}}, 'kill,pause,rapid')
  const rapidPatterns = usual.rapidPatterns.filter(name => name !== 'transfers')
  const space = {...usual, rapidPatterns, lacks: {transfer: 'none'}}
  const coverage = new Coverage()
  coverage.features.add('fault kill')
  const rowOf = (what: string) => featureRows(space, coverage, true).find(row => row.what.includes(what))
  expect([rowOf('kill')?.isReached, rowOf('pause')?.isReached]).toEqual([true, false])
  expect(rowOf('rapid transfers')?.why).toContain('`transferLeadership`')
  expect(rowOf('pause')?.why).not.toContain('`')
})
