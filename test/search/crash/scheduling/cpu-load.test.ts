import {expect, it} from 'vitest'
import {loadBetween} from '../../../../src/search/crash/scheduling/cpu-load.ts'

const ZERO = {atMs: 0, idleMs: 0, ranMs: 0, waitedMs: 0}

it.each([
  ['a core is idle, although the threads wait for each other', {idleMs: 900, ranMs: 1_100, waitedMs: 800}, 'idle'],
  ['other programs use the rest', {idleMs: 100, ranMs: 600, waitedMs: 200}, 'busy'],
  ['the idle cores are beyond the quota', {idleMs: 6_000, ranMs: 1_900, waitedMs: 200}, 'busy'],
  ['the processes mostly wait for a CPU', {idleMs: 0, ranMs: 2_000, waitedMs: 900}, 'overloaded'],
])('judges two CPUs if %s', (_, times, load) => {
  expect(loadBetween(ZERO, {atMs: 1_000, ...times}, 2)).toBe(load)
})
