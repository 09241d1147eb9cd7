import {setImmediate} from 'node:timers/promises'
import {expect, it} from 'vitest'
import {FakeSubject, resultOf, searchOn, store} from '../fake-program.ts'

it('completes a search although only one of its workers may be busy at once', async () => {
  let busy = 0
  let busyMax = 0
  const subjects = [1, 2, 3].map(() => {
    const subject = new FakeSubject(store())
    const check = subject.check.bind(subject)
    subject.check = async (...args) => {
      busyMax = Math.max(busyMax, ++busy)
      await setImmediate()
      busy--
      return check(...args)
    }
    return subject
  })
  const nowMs = () => 1_000 * subjects.reduce((sum, {checked}) => sum + checked.length, 0)
  const search = await searchOn(subjects, {}, nowMs, ({pool}) => {
    pool.admission.concurrency = 1
  })
  expect([resultOf(search), busyMax]).toEqual(['pass', 1])
  expect(subjects.filter(({checked}) => checked.length === 0)).toEqual([])
})
