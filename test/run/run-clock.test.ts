import {expect, it} from 'vitest'
import {skipsIdleTime} from '../../src/run/run-clock.ts'

it.each([
  ['a cluster that a person has started', {cluster: {}, request: {}}],
  ['a service', {app: {}, request: {}}],
  ['a run without shortcuts', {request: {noShortcuts: true}}],
])('%s keeps real time, and that needs no explanation', (_, run) => {
  expect(skipsIdleTime(run as never)).toEqual({skips: false})
})
