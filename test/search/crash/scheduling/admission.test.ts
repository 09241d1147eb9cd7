import {setImmediate} from 'node:timers/promises'
import {expect, it} from 'vitest'
import type {WorkerPool} from '../../../../src/search/crash/scheduling/worker-pool.ts'
import {FakeSubject, plainLog, resultOf, searchOn} from '../fake-program.ts'

it('completes a search although only one of its workers may be busy at once', async () => {
  let pool: WorkerPool
  let busy = 0
  const checks: Array<{subject: FakeSubject; busy: number}> = []
  const subjects: FakeSubject[] = [1, 2, 3].map(() => {
    const subject = new FakeSubject(plainLog())
    const check = subject.check.bind(subject)
    subject.check = async (...args) => {
      // A worker that has to take turns makes no trace of its own, so the limit begins once each has its trace.
      if (subjects.every(({checked}) => checked.length > 0)) pool.admission.concurrency = 1
      checks.push({subject, busy: ++busy})
      await setImmediate()
      busy--
      return check(...args)
    }
    return subject
  })
  const nowMs = () => 1_000 * subjects.reduce((sum, {checked}) => sum + checked.length, 0)
  const search = await searchOn(subjects, {}, nowMs, search => {
    pool = search.pool
  })
  const secondHalf = checks.slice(checks.length / 2)
  expect([resultOf(search), Math.max(...secondHalf.map(one => one.busy))]).toEqual(['pass', 1])
  expect(new Set(secondHalf.map(one => one.subject)).size).toBe(3)
})
