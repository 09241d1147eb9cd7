import {describe, expect, it} from 'vitest'
import {skippingOf} from '../../src/run/run-clock.ts'
import {hasClock} from '../helpers/clock.ts'

const SUITE = {path: '/labs/recovery.mjs'}
const USER_LAB = {path: '/home/a/lab.ts', foreign: true}
const engineFile = (skipsIdleTime?: boolean) => ({
  file: {path: '/home/a/mine.ts', contract: {sharedClock: true, skipsIdleTime}},
})

it.each([
  ['a cluster that a person has started', {cluster: {}, request: {}}],
  ['a service', {app: {}, request: {}}],
  ['a run without shortcuts', {request: {noShortcuts: true}, engineOptions: engineFile(true)}],
])('%s keeps real time, and that needs no explanation', (_, run) => {
  expect(skippingOf(run as never)).toEqual({skips: false})
})

describe('with an engine file', () => {
  it.each([
    [undefined, SUITE, undefined, {skips: false, undecidedFiles: ['mine.ts']}],
    [true, SUITE, undefined, {skips: true, isOptedIn: true}],
    [false, SUITE, undefined, {skips: false}],
    [undefined, USER_LAB, undefined, {skips: false, undecidedFiles: ['mine.ts', 'lab.ts']}],
    [undefined, USER_LAB, true, {skips: false, undecidedFiles: ['mine.ts']}],
    [true, USER_LAB, undefined, {skips: false, undecidedFiles: ['lab.ts']}],
    [true, USER_LAB, true, {skips: true, isOptedIn: true}],
    [undefined, USER_LAB, false, {skips: false}],
  ])('that says %s, and %o that says %s', (ofEngine, lab, skipsIdleTime, expected) => {
    const run = {request: {}, lab, engineOptions: engineFile(ofEngine)}
    expect(skippingOf(run as never, {skipsIdleTime})).toEqual(expected)
  })
})

describe.runIf(hasClock)('with a built-in engine', () => {
  it.each([
    [{lab: SUITE}, {}, {skips: true}],
    [{lab: SUITE, request: {workload: ['mine.ts']}}, {}, {skips: false}],
    [{lab: USER_LAB}, {}, {skips: false, undecidedFiles: ['lab.ts']}],
    [{lab: USER_LAB}, {skipsIdleTime: true}, {skips: true, isOptedIn: true}],
    [{lab: USER_LAB}, undefined, {skips: true}],
  ])('%o with the options %o', (run, options, expected) => {
    expect(skippingOf({request: {}, ...run} as never, options)).toEqual(expected)
  })
})
