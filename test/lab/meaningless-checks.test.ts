import {expect, it} from 'vitest'
import type {Lacks} from '../../src/base/contracts/capabilities.ts'
import type {CheckName} from '../../src/checks/definitions/index.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {about, Book} from '../checks/evidence.ts'
import {fakeRun} from './fake-run.ts'

const STORE: Lacks = {offsets: 'no log', 'kafka-protocol': 'its own client', 'raft-state': 'no state'}
const ALL = {0: 'a', 1: 'b', 2: 'c'}

async function listed(names: CheckName[], lacks: Lacks, firstRead: Record<number, string> = ALL) {
  const book = new EvidenceBook(() => 0)
  const {operations} = new Book().sent('a', 0).sent('b', 1).sent('c', 2).read(0, firstRead).drained(ALL, 3)
  book.evidence.history.push(...operations)
  const run = fakeRun({book, about: () => ({...about, lacks})})
  const returned = await run.check(...names)
  expect(returned.map(({check}) => check)).toEqual(names)
  return run.verdicts.map(({check, result}) => `${check}: ${result}`)
}

it('a store is not told of the checks of logs, but of those that it could get', async () => {
  expect(await listed(['nothing-skipped', 'no-lost-write', 'group-offsets-kept', 'term-monotonic'], STORE)).toEqual([
    'no-lost-write: pass',
    'term-monotonic: not applicable',
  ])
})

it('a log is told of every check', async () => {
  const lacks = {'kafka-protocol': 'its own client'}
  expect(await listed(['no-lost-write', 'group-offsets-kept'], lacks)).toHaveLength(2)
})

it('they are listed if nothing else applies', async () => {
  expect(await listed(['nothing-skipped'], STORE)).toEqual(['nothing-skipped: not applicable'])
})

it('their failures are listed', async () => {
  expect(await listed(['no-lost-write', 'nothing-skipped'], STORE, {0: 'a', 2: 'c'})).toContain('nothing-skipped: fail')
})
