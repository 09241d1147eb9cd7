import {expect, it} from 'vitest'
import * as all from '../../src/checks/definitions/all.ts'
import {CHECKS, findCheck} from '../../src/checks/definitions/index.ts'
import {nameOfStoredCheck} from '../../src/checks/short-ids.ts'

it('names the variable of each check after the check', () => {
  const kebabCase = (variable: string) => variable.replace(/[A-Z]/g, letter => `-${letter.toLowerCase()}`)
  expect(Object.keys(all).map(kebabCase).sort()).toEqual([...CHECKS.keys()])
})

it.each([
  ['H1', 'no-lost-write'],
  ['H10', 'real-time-order'],
  ['E', 'lab-assertion'],
  ['H', 'history'],
  ['W-kv', 'workload-kv'],
  ['no-lost-write', 'no-lost-write'],
  ['workload-W-1', 'workload-W-1'],
])('reads the stored id %s as %s', (id, name) => {
  expect(nameOfStoredCheck(id)).toBe(name)
})

it('finds a check by its name or its short id, and finds nothing else', () => {
  expect(['no-unexpected-exit', 'P5'].map(name => findCheck(name)?.name)).toEqual([
    'no-unexpected-exit',
    'no-unexpected-exit',
  ])
  expect(['D88', 'E', 'toString', 'nobody-died-alone'].flatMap(name => findCheck(name) ?? [])).toEqual([])
})
