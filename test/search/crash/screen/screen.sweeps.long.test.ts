import {describe, expect, it} from 'vitest'
import type {LoneRecovery} from '../../../../src/base/contracts/lone-node.ts'
import {coverageOf, judgeCoverage} from '../../../../src/search/crash/summary/summary.ts'
import {type FakeProgram, failedWith, openOf, store} from '../fake-program.ts'
import {checksWithoutErrors, MS, recoverFrom, ScreenedSubject, screened} from './screen.setup.ts'

const EXITS: LoneRecovery = {result: 'exit', message: 'exits', output: []}

function isLate(recovery: LoneRecovery) {
  return recovery.result === 'recovered' && recovery.logs[0].end! > 2
}

function withoutNewest(recovery: LoneRecovery): LoneRecovery {
  return recovery.result === 'recovered'
    ? {...recovery, logs: [{name: 'log', records: recovery.logs[0].records!.slice(0, -1)}]}
    : recovery
}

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
