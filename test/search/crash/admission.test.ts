import {setImmediate} from 'node:timers/promises'
import {expect, it} from 'vitest'
import {Admission} from '../../../src/search/crash/scheduling/admission.ts'
import {FakeSubject, resultOf, searchOn, store} from './fake-program.ts'

it('admits workers in the order in which they have asked, up to the limit', async () => {
  const admission = new Admission()
  const admitted: string[] = []
  const ask = (name: string) => void admission.enter().then(() => admitted.push(name))
  admission.limit = 1
  for (const name of ['a', 'b', 'c', 'd']) ask(name)
  await setImmediate()
  expect(admitted).toEqual(['a'])

  admission.leave()
  ask('a again')
  await setImmediate()
  expect(admitted).toEqual(['a', 'b'])

  admission.limit = 3
  await setImmediate()
  expect(admitted).toEqual(['a', 'b', 'c', 'd'])
})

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
    pool.admission.limit = 1
  })
  expect([resultOf(search), busyMax]).toEqual(['pass', 1])
  expect(subjects.filter(({checked}) => checked.length === 0)).toEqual([])
})
