import {describe, expect, it} from 'vitest'
import type {LoneRecovery} from '../../../../src/base/contracts/lone-node.ts'
import {DiskHistory} from '../../../../src/disk/power-loss/states/disk-history.ts'
import type {Image} from '../../../../src/disk/power-loss/states/image.ts'
import type {SearchState} from '../../../../src/search/crash/search-state.ts'
import {FailedByItself, Untraceable} from '../../../../src/search/crash/subject.ts'
import {coverageOf, judgeCoverage} from '../../../../src/search/crash/summary/summary.ts'
import {isCleanStop} from '../../../../src/search/crash/trace/timeline.ts'
import {
  type FakeProgram,
  FakeRun,
  FakeSubject,
  failedWith,
  openOf,
  searchOn,
  store,
  type TestOptions,
} from '../fake-program.ts'

const MS = {alone: 1_000, cluster: 20_000}

class ScreenedSubject extends FakeSubject {
  starts = 0
  readonly alone

  constructor(code: FakeProgram, change = (recovery: LoneRecovery) => recovery) {
    super(code)
    this.alone = {
      recover: async (_: number, image: Image) => {
        this.starts++
        return change(recoverFrom(code, image))
      },
    }
  }

  override async trace(script = 'main') {
    if (script === 'untraceable') throw new Untraceable('no')
    if (script === 'exits') throw new FailedByItself('exit', 'n1 exits')
    return Object.assign(await super.trace(), {script})
  }
}

function recoverFrom(code: FakeProgram, image: Image): LoneRecovery {
  try {
    const values = code.start(Object.assign(new FakeRun(), {disks: new Map([[1, new DiskHistory(image)]])}))
    const records = values.map((value, offset) => ({offset, value}))
    return {result: 'recovered', logs: [{name: 'log', end: values.length, records, unapplied: []}]}
  } catch {
    return {result: 'exit', message: 'exits', output: []}
  }
}

const EXITS: LoneRecovery = {result: 'exit', message: 'exits', output: []}

function isLate(recovery: LoneRecovery) {
  return recovery.result === 'recovered' && recovery.logs[0].end! > 2
}

function withoutNewest(recovery: LoneRecovery): LoneRecovery {
  return recovery.result === 'recovered'
    ? {...recovery, logs: [{name: 'log', records: recovery.logs[0].records!.slice(0, -1)}]}
    : recovery
}

/** Some states after an injected error always need the cluster. */
function checksWithoutErrors({checked}: ScreenedSubject) {
  return checked.filter(({timeline}) => !timeline.injected && !timeline.origin?.timeline.injected).length
}

async function screened(subject: ScreenedSubject, options: TestOptions = {}, begins?: (one: SearchState) => void) {
  const now = () => MS.alone * subject.starts + MS.cluster * subject.checked.length
  const search = await searchOn([subject], options, now, begins)
  const findings = search.findings.all.map(one => [one.culprit?.pattern, search.severity.whyWarning(one)])
  const cells = new Set(search.results.coverage.sites.flatMap(site => Object.values(site.faults)))
  return {search, findings, cells, coverage: coverageOf(search), result: judgeCoverage(search).result}
}

it('covers every site of a correct program with few checks of the cluster, and flags nothing', async () => {
  const subject = new ScreenedSubject(store())
  const {search, coverage, cells, result} = await screened(subject)
  expect([result, coverage.covered, search.localDamage.byCause.size]).toEqual(['pass', coverage.sites.length, 0])
  expect(checksWithoutErrors(subject)).toBeLessThan(coverage.screened!)
  expect([...cells]).toEqual(expect.arrayContaining(['screened', 'passed']))
})

it.each([
  ['manifest in place', 'rewritten-in-place'],
  ['id in place', 'created-in-place'],
  ['manifest unsynced', 'renamed-before-fsync'],
  ['truncates scratch', 'truncated-before-unlink'],
  ['log unsynced', 'not-synced'],
  ['no checksum', 'incomplete-write'],
  ['recovery rewrites', 'rewritten-in-place'],
])('flags "%s", and the cluster confirms it', async (bug, cause) => {
  // The cluster must not find the bug by itself first.
  let isFlagged = () => false
  const outcome: FakeProgram['outcome'] = state => (isFlagged() || isCleanStop(state) ? undefined : {result: 'pass'})
  const {search, findings} = await screened(new ScreenedSubject({...store(bug), outcome}), {failFast: true}, one => {
    isFlagged = () => one.localDamage.byCause.size > 0
  })
  expect(findings[0]).toEqual([cause, undefined])
  expect([...search.localDamage.byCause.values()].map(one => one.result)).toContain('fail')
})

it('requires a torn log on the cluster, because only a later write may show its harm', async () => {
  const put: FakeProgram['put'] = (disk, value, count) => store().put(disk, value + '>v999'.repeat(2_000), count)
  const subject = new ScreenedSubject({...store(), put, outcome: () => ({result: 'pass'})})
  const {search} = await screened(subject)
  const torn = subject.checked.findIndex(({variant}) => variant?.loses === 'one' && variant.site === 'write log')
  expect([torn >= 0, search.ledger.pending]).toEqual([true, 0])
})

it('leaves an early acknowledgement to the cluster, before it passes', async () => {
  const {findings} = await screened(new ScreenedSubject(store('responds first')), {failFast: true})
  expect(findings).toEqual([['acknowledged-before-write', undefined]])
})

it('is not even partial before the cluster has checked a crash at the end of the main script', async () => {
  const {search} = await screened(new ScreenedSubject(store()), {forMs: 1.5 * MS.cluster})
  expect([judgeCoverage(search).partial, openOf(search)[0]]).toEqual([undefined, 'state out of time'])
})

it.each<[string, (recovery: LoneRecovery, start: number) => LoneRecovery]>([
  ['no later reference starts', (recovery, start) => (start > 2 && isLate(recovery) ? EXITS : recovery)],
  ['it hides the newest writes, and does not show what it has not applied', withoutNewest],
])('leaves states to the cluster if %s', async (_, change) => {
  const required = async (subject: ScreenedSubject) => {
    let checks = 0
    await screened(subject, {forMs: 10_000_000}, search => {
      Object.defineProperty(search.budget, 'requiredDoneMs', {
        set() {
          checks = checksWithoutErrors(subject)
          search.stop()
        },
      })
    })
    return checks
  }
  let starts = 0
  const blind = new ScreenedSubject(store(), recovery => change(recovery, ++starts))
  expect(await required(blind)).toBeGreaterThan(3 * (await required(new ScreenedSubject(store()))))
})

describe('damage that the cluster does not show', () => {
  const correct = store()
  const rewritesLog: FakeProgram = {
    ...correct,
    put(disk, value, count) {
      correct.put(disk, value, count)
      if (count !== 6) return
      const text = disk.read('log')!
      disk.open('log')
      disk.write('log', text)
      disk.call('fsync', 'log')
    },
  }
  const pass = {result: 'pass'} as const

  it('is a warning', async () => {
    const {findings, result} = await screened(new ScreenedSubject({...rewritesLog, outcome: () => pass}))
    expect([findings, result]).toEqual([[['rewritten-in-place', 'repaired']], 'pass'])
  })

  it('fails the run if it also happens with one replica', async () => {
    const code: FakeProgram = {...rewritesLog, outcome: ({timeline}) => (timeline.script === 'main' ? pass : undefined)}
    const scripts = [{name: 'single', oneReplicaOf: 'main'}]
    const {findings} = await screened(new ScreenedSubject(code), {scripts, failFast: true})
    expect(findings).toEqual([['rewritten-in-place', undefined]])
  })

  it('fails the run if it also happens on all nodes', async () => {
    const outcome: FakeProgram['outcome'] = ({timeline}) =>
      timeline.injected?.fault === 'all-nodes' ? failedWith({harm: 'loss'}) : pass
    const {search} = await screened(new ScreenedSubject({...rewritesLog, outcome}), {failFast: true})
    expect(search.findings.hasFailure).toBe(true)
  })

  it('is unknown if no run reaches the same crash without intact replicas', async () => {
    const subject = Object.assign(new ScreenedSubject({...rewritesLog, outcome: () => pass}), {
      replay: async () => ({missed: 'not reached'}),
    })
    const {findings, result} = await screened(subject)
    expect([findings, result]).toEqual([[], 'unknown'])
  })

  it('is no finding if the node only fails to start alone', async () => {
    const {search, findings} = await screened(new ScreenedSubject({...store('id in place'), outcome: () => pass}))
    expect(findings).toEqual([])
    expect(search.localDamage.unconfirmed.length).toBeGreaterThan(0)
    expect(coverageOf(search).limits).toBeUndefined()
  })

  it('limits a pass if it shows in only some starts', async () => {
    const program = {...rewritesLog, outcome: () => pass}
    const subject = new ScreenedSubject(program)
    let lastWhole: LoneRecovery | undefined
    let losses = 0
    subject.alone.recover = async (_, image) => {
      const recovery = recoverFrom(program, image)
      if (isLate(recovery)) lastWhole = recovery
      else if (lastWhole && ++losses % 2 === 0) return lastWhole
      return recovery
    }
    const {result, coverage} = await screened(subject)
    expect([result, coverage.limits?.map(({id}) => id)]).toEqual(['pass', ['unrepeatable-damage']])
  })
})

it.each<[string, LoneRecovery]>([
  ['shows no writes', {result: 'recovered', logs: []}],
  ['cannot start', {result: 'not applicable'}],
  ['always exits', {result: 'exit', message: 'exits', output: []}],
])('counts nothing as screened if a lone node %s', async (_, recovery) => {
  const {cells} = await screened(new ScreenedSubject(store(), () => recovery))
  expect([cells.has('screened'), cells.has('passed')]).toEqual([false, true])
})

describe('a program that does not even fsync its metadata', () => {
  const promise = {powerLoss: 'one-node', hasUnsyncedMetadata: true} as const

  it('is covered by kills, and may lose data on a lone node in the power losses that follow', async () => {
    const code: FakeProgram = {...store('log unsynced'), outcome: () => ({result: 'pass'})}
    const {findings, result, coverage} = await screened(new ScreenedSubject(code), promise)
    const powerLosses = coverage.sites.flatMap(({faults}) => faults['power-loss'] ?? [])
    expect([findings, result]).toEqual([[], 'pass'])
    expect([powerLosses.includes('screened'), powerLosses.includes('not tried')]).toEqual([true, false])
  })

  it('must still start after one', async () => {
    const {findings} = await screened(new ScreenedSubject(store('manifest unsynced')), {...promise, failFast: true})
    expect(findings[0]).toEqual(['renamed-before-fsync', undefined])
  })
})

describe('the crashes in an error handler', () => {
  /** After a failed call, it replaces the file that every start needs. */
  function replacingId(through: string): FakeProgram {
    const correct = store()
    return {
      ...correct,
      put(disk, value, count) {
        try {
          correct.put(disk, value, count)
        } catch (error) {
          disk.open(through)
          disk.write(through, 'valid')
          disk.call('fsync', through)
          if (through !== 'id') disk.call('rename', through, {to: 'id'})
          disk.call('fsync', '.')
          throw error
        }
      },
    }
  }

  it('go to the lone node, and the end of the run to the cluster', async () => {
    const subject = new ScreenedSubject(replacingId('id.new'))
    const {result} = await screened(subject)
    const afterErrors = subject.checked.filter(({timeline}) => timeline.injected?.isOneHitEnough)
    expect(result).toBe('pass')
    expect(afterErrors.some(({timeline, atMs}) => atMs === timeline.endedAtMs)).toBe(true)
    expect(afterErrors.filter(({step}) => step?.operation.path === 'id.new' && !step.operation.to)).toEqual([])
  })

  it('go to the cluster if they are power losses in a run from a saved state', async () => {
    const subject = new ScreenedSubject({...replacingId('id.new'), savedBefore: 2})
    await screened(subject)
    const inHandler = subject.checked.filter(
      ({timeline: {injected}, step}) => injected?.isOneHitEnough && injected.from && step?.site === 'write id.new',
    )
    expect(new Set(inHandler.map(({losses}) => losses.size))).toEqual(new Set([1]))
  })

  it('go on to the cluster if they harm the lone node', async () => {
    const {search} = await screened(new ScreenedSubject(replacingId('id')), {failFast: true})
    const [{state, violation}] = search.findings.all
    expect([state.timeline.injected?.fault, violation.harm, violation.isLocal]).toEqual(['error', 'exit', undefined])
    expect(search.budget.requiredDoneMs).toBeUndefined()
  })
})

describe('further scripts', () => {
  it('are checked on the cluster at their end', async () => {
    const outcome: FakeProgram['outcome'] = ({timeline}) =>
      timeline.script === 'kv' ? failedWith({harm: 'loss', workload: 'kv'}) : undefined
    const {search} = await screened(new ScreenedSubject({...store(), outcome}), {
      scripts: [{name: 'kv'}],
      failFast: true,
    })
    expect(search.findings.all.map(one => one.violation.workload)).toEqual(['kv'])
  })

  it('prevent a pass if one cannot be traced, or if the time is over first', async () => {
    const {result, coverage} = await screened(new ScreenedSubject(store()), {scripts: [{name: 'untraceable'}]})
    expect([result, coverage.untraced]).toEqual(['unknown', ['untraceable']])
    const scripts = Array.from({length: 300}, (_, n) => ({name: `workload ${n}`}))
    expect((await screened(new ScreenedSubject(store()), {scripts})).result).toBe('unknown')
  })
})

it.each([
  ['untraceable', 'pass'],
  ['exits', 'unknown'],
])('with the optional script %s, the result is %s', async (name, expected) => {
  const options = {scripts: [{name, isOptional: true}], forMs: 2_000_000}
  const {result, search, coverage} = await screened(new ScreenedSubject(store()), options)
  expect(coverage.limits).toMatchObject([{id: 'unusable-traces'}])
  expect([result, [...search.traces.untraceable.keys()]]).toEqual([expected, [name]])
})

describe('a lone node that shows no records', () => {
  const withoutRecords = (recovery: LoneRecovery): LoneRecovery =>
    recovery.result === 'recovered' ? {...recovery, logs: []} : recovery

  it('is started first, and so finds a node that cannot start with few checks of the cluster', async () => {
    const subject = new ScreenedSubject(store('id in place'), withoutRecords)
    const {findings} = await screened(subject, {failFast: true})
    // The restart after a clean stop and the end of the script come before it.
    expect([findings[0], subject.checked[2].step?.site]).toEqual([['created-in-place', undefined], 'create id'])
  })

  it('closes no item by starting', async () => {
    const {search, coverage} = await screened(new ScreenedSubject(store(), withoutRecords), {forMs: 4 * MS.cluster})
    expect([search.results.counts.started > 10, coverage.covered, coverage.screened]).toEqual([true, 0, undefined])
  })
})

it('estimates the time of the work that is left', async () => {
  const subject = new ScreenedSubject(store())
  const estimates: number[] = []
  const {search} = await screened(subject, {}, one => {
    const end = one.ledger.end.bind(one.ledger)
    one.ledger.end = (...args) => {
      end(...args)
      const {pending, size} = one.ledger
      if (pending > 0 && pending < size / 2) estimates.push(one.budget.elapsedMs + one.timeLeft.ofSearch(1))
    }
  })
  const ratios = estimates.map(endMs => endMs / search.budget.requiredDoneMs!)
  expect(ratios.length).toBeGreaterThan(10)
  expect([Math.min(...ratios) > 0.5, Math.max(...ratios) < 2]).toEqual([true, true])
})
