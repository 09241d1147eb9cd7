// What follows an injected error on a server, and what the plan of a recovery makes of the damage that it inherits.
import {describe, expect, it} from 'vitest'
import {selectorOf} from '../../../../src/search/crash/finding/selector.ts'
import {ADAPTER_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import {regressionGroups} from '../../../../src/search/crash/plan/regression.ts'
import type {SearchState} from '../../../../src/search/crash/search-state.ts'
import {coverageOf} from '../../../../src/search/crash/summary/summary.ts'
import {
  Exit,
  type FakeProgram,
  type FakeRun,
  FakeSubject,
  resultOf,
  searched,
  searchOn,
  store,
} from '../fake-program.ts'

describe('a server', () => {
  it('needs one error at each site that writes or syncs', async () => {
    const {search} = await searched(store())
    const {work = [], sites} = coverageOf(search)
    const wanted = sites.filter(({call}) => call === 'write' || call === 'fsync').map(one => `${one.call} ${one.file}`)
    expect(work.flatMap(({kind, name}) => (kind === 'error' ? name : [])).sort()).toEqual(wanted.sort())
  })

  it('fails in its required work if it ignores a failed fsync', async () => {
    const {search, causes} = await searched(store('ignores fsync error'), {failFast: true})
    expect([causes, search.budget.requiredDoneMs]).toEqual([['fsync-error-ignored log'], undefined])
  })

  it('cannot pass if it has misbehaved in its trace', async () => {
    const subject = new FakeSubject(store())
    const trace = subject.trace.bind(subject)
    subject.trace = async () => Object.assign(await trace(), {whyUndecided: 'it has stalled'})
    expect(resultOf(await searchOn([subject], {}, () => 0))).toBe('unknown')
  })

  it('gets its error on any node if the planned operation does not come again', async () => {
    const subject = new FakeSubject(store())
    const replay = subject.replay.bind(subject)
    subject.replay = async injection => (injection.isOnAnyNode ? replay(injection) : {missed: 'not reached'})
    expect(resultOf(await searchOn([subject], {}, () => 0))).toBe('pass')
  })
})

describe('the required errors of a server', () => {
  /** It writes each record to two logs, and handles a failed call of either in the same way. */
  function twoLogs(handle: (disk: FakeRun, call: 'write' | 'fsync') => void, outcome?: FakeProgram['outcome']) {
    const logs = ['first', 'second']
    const program: FakeProgram = {
      outcome,
      start(disk) {
        for (const log of logs) if (disk.read(log) === undefined) disk.open(log)
        disk.call('fsync', '.')
        if (disk.read('status') === '') throw new Exit()
        return disk.read('first')!.match(/v\d{3}/g) ?? []
      },
      put(disk, value) {
        let call: 'write' | 'fsync' = 'write'
        try {
          for (const log of logs) disk.write(log, value)
          call = 'fsync'
          for (const log of logs) disk.call('fsync', log)
        } catch (error) {
          handle(disk, call)
          throw error
        }
        disk.acknowledge(value)
      },
    }
    return program
  }

  function leaveNote(disk: FakeRun) {
    disk.open('note')
    disk.write('note', 'failed')
    disk.call('unlink', 'note')
  }

  /** The checks that follow an error, up to the end of the required work. */
  async function checksAfterErrors(handle: Parameters<typeof twoLogs>[0]) {
    const checks: Array<{failed: string; at: string; isEnd: boolean; startsOnce: boolean}> = []
    let search: SearchState
    const program = twoLogs(handle, ({timeline, step, atMs, losses}, {startsOnce = false}) => {
      const failed = timeline.failedStep?.step.site
      if (failed && losses.size === 0 && search.ledger.pending > 0)
        checks.push({failed, at: step!.site, isEnd: atMs === timeline.endedAtMs, startsOnce})
      return undefined
    })
    await searchOn(
      [new FakeSubject(program)],
      {},
      () => 0,
      begun => {
        search = begun
      },
    )
    return checks
  }

  it('crash a handler once for the writes and once for the syncs that lead to it', async () => {
    const checks = await checksAfterErrors(leaveNote)
    const inHandler = checks.filter(({at}) => at === 'write note')
    expect(inHandler.map(({failed}) => failed.split(' ')[0]).sort()).toEqual(['fsync', 'write'])
    const atEnd = checks.filter(({isEnd}) => isEnd).map(({failed}) => failed)
    expect(atEnd).toEqual(expect.arrayContaining(['write first', 'write second', 'fsync first', 'fsync second']))
  })

  it('start the server a second time only from the end of their runs', async () => {
    const checks = await checksAfterErrors(leaveNote)
    expect(new Set(checks.map(({isEnd, startsOnce}) => `${isEnd} ${startsOnce}`))).toEqual(
      new Set(['true false', 'false true']),
    )
  })

  it('get no crash right after a call that has failed without any effect', async () => {
    const checks = await checksAfterErrors(leaveNote)
    expect(checks.filter(({failed, at, isEnd}) => at === failed && !isEnd)).toEqual([])
  })

  it('get that crash if the server acknowledges the write before it repairs the file', async () => {
    const hasty = twoLogs((disk, call) => {
      if (call === 'fsync') return
      for (const value of ['v101', 'v999']) disk.acknowledge(value)
      disk.write('first', 'v999')
      disk.call('fsync', 'first')
    })
    const {search} = await searched(hasty, {failFast: true})
    expect([resultOf(search), search.budget.requiredDoneMs]).toEqual(['fail', undefined])
  })

  it.each(['write', 'fsync'])('find a handler that is not atomic after a failed %s', async guilty => {
    const careless = twoLogs((disk, call) => {
      disk.open('status.tmp')
      disk.write('status.tmp', 'failed')
      if (call !== guilty) disk.call('fsync', 'status.tmp')
      disk.call('rename', 'status.tmp', {to: 'status'})
      disk.call('fsync', '.')
      disk.call('unlink', 'status')
      disk.call('fsync', '.')
    })
    const {search} = await searched(careless, {failFast: true})
    expect([resultOf(search), search.budget.requiredDoneMs]).toEqual(['fail', undefined])
  })

  it('find a server that acknowledges after a failed fsync, although its next write repairs the file', async () => {
    const values = new WeakMap<FakeRun, string[]>()
    const forgetful: FakeProgram = {
      start(disk) {
        values.set(disk, disk.read('data')?.match(/v\d{3}/g) ?? [])
        disk.open('statistics')
        disk.call('fsync', '.')
        return values.get(disk)!
      },
      put(disk, value) {
        values.get(disk)!.push(value)
        disk.open('next')
        disk.write('next', values.get(disk)!.join(''))
        disk.call('fsync', 'next')
        disk.call('rename', 'next', {to: 'data'})
        try {
          disk.call('fsync', '.')
        } catch {
          // The mistake: the write is acknowledged in spite of the error.
        }
        disk.call('truncate', 'statistics')
        disk.acknowledge(value)
      },
    }
    const {search} = await searched(forgetful, {failFast: true})
    expect([resultOf(search), search.budget.requiredDoneMs]).toEqual(['fail', undefined])
  })

  it('are shared by the workers, although only one of them has had to trace their script', async () => {
    let nowMs = 0
    const replayed = new Set<FakeSubject>()
    const subjects = [1, 2].map(() => {
      const subject = new FakeSubject(twoLogs(leaveNote))
      const [replay, check] = [subject.replay.bind(subject), subject.check.bind(subject)]
      const withoutFiles = new FakeSubject({start: () => [], put: () => undefined})
      return Object.assign(subject, {
        trace: async (script = 'main') =>
          Object.assign(await FakeSubject.prototype.trace.call(script === 'kv' ? subject : withoutFiles), {script}),
        check(...args: Parameters<typeof check>) {
          nowMs += 1_000
          return check(...args)
        },
        replay(injection: Parameters<typeof replay>[0]) {
          if (injection.isOneHitEnough) replayed.add(subject)
          return replay(injection)
        },
      })
    })
    await searchOn(subjects, {scripts: [{name: 'kv'}]}, () => nowMs)
    expect(replayed.size).toBe(2)
  })

  it('count as several checks each in the time that is left', async () => {
    const subject = new FakeSubject(twoLogs(leaveNote))
    const replay = subject.replay.bind(subject)
    let search: SearchState
    let leftMs: number | undefined
    subject.replay = injection => {
      leftMs ??= search.timeLeft.ofSearch(1)
      return replay(injection)
    }
    await searchOn(
      [subject],
      {},
      () => 1_000 * subject.checked.length,
      begun => {
        search = begun
      },
    )
    const errors = search!.ledger.items.filter(({kind}) => kind === 'error').length
    expect(leftMs).toBeGreaterThanOrEqual(5_000 * errors)
  })
})

/** Each record fills a page, and the log ends at the first one that is not complete. */
function pagedLog(onFailedFsync: (disk: FakeRun, size: number) => void): FakeProgram {
  return {
    start(disk) {
      if (disk.read('log') === undefined) disk.open('log')
      const [valid] = disk.read('log')!.match(/^(v\d{3} {4092})*/)!
      if (valid !== disk.read('log')) disk.call('truncate', 'log', {at: valid.length})
      for (const path of ['log', '.']) disk.call('fsync', path)
      return valid.split(' ').filter(Boolean)
    },
    put(disk, value) {
      const size = disk.read('log')!.length
      disk.write('log', value.padEnd(4_096))
      try {
        disk.call('fsync', 'log')
      } catch (error) {
        onFailedFsync(disk, size)
        throw error
      }
      disk.acknowledge(value)
    },
  }
}

describe('a program that exits after a failed fsync', () => {
  it('fails if its next start builds on the pages in the cache, and so does its regression test', async () => {
    const trusting = pagedLog(() => undefined)
    const {causes, findings} = await searched(trusting, {failFast: true})
    expect(causes).toEqual(['fsync-error-ignored log'])
    expect(findings[0].state.timeline.origin?.timeline.injected?.fault).toBe('error')
    expect((await searched(trusting, {only: selectorOf(findings[0])})).causes).toEqual(causes)
  })

  it('has a regression test whose first step loses only those pages', async () => {
    const trusting = pagedLog(() => undefined)
    const {search, findings} = await searched(trusting, {failFast: true})
    const options = {...search.options, keeps: 'none', hasOptional: false, hasFirstStep: true} as const
    const groups = regressionGroups(findings[0].state.timeline, [], selectorOf(findings[0]), options)
    const crashes = groups.find(({isOwnCrash}) => isOwnCrash)?.required.map(task => task.action())
    expect(crashes).toContainEqual(expect.objectContaining({variant: expect.objectContaining({loses: 'nothing'})}))
  })

  it('passes if it truncates them first', async () => {
    const careful = pagedLog((disk, at) => disk.call('truncate', 'log', {at}))
    expect(resultOf((await searched(careful)).search)).toBe('pass')
  })
})

it('kills a store that has kept a torn tail before its close repairs that', async () => {
  const validIn = (disk: FakeRun) => disk.read('log')?.match(/^(v\d{3} {5000})*/)?.[0] ?? ''
  let inMemory = ''
  const program: FakeProgram = {
    start(disk) {
      if (disk.read('log') === undefined) disk.open('log')
      for (const path of ['log', '.']) disk.call('fsync', path)
      inMemory = validIn(disk)
      return inMemory.split(' ').filter(Boolean)
    },
    put(disk, value) {
      inMemory += value.padEnd(5_004)
      disk.write('log', value.padEnd(5_004))
      disk.call('fsync', 'log')
      disk.acknowledge(value)
      if (!disk.origin) return
      disk.open('next')
      disk.write('next', inMemory)
      disk.call('fsync', 'next')
      disk.call('rename', 'next', {to: 'log'})
      disk.call('fsync', '.')
    },
  }
  const subject = Object.assign(new FakeSubject(program, 3), {planner: ADAPTER_PLAN})
  // Without errors, only a power loss can tear a write.
  subject.replay = async () => ({missed: 'not reached'})
  const search = await searchOn([subject], {failFast: true}, () => 0)
  const [{state}] = search.findings.all
  expect([state.losses.size, state.timeline.origin?.losses.size]).toEqual([0, 1])
})
