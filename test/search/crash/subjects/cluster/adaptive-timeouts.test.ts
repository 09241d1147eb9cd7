import {describe, expect, it} from 'vitest'
import type {Verdict} from '../../../../../src/checks/verdict.ts'
import {AdaptiveTimeouts} from '../../../../../src/search/crash/subjects/cluster/adaptive-timeouts.ts'
import {afterFinalRead, retryMsOf} from '../../../../../src/search/crash/subjects/cluster/final-read-limit.ts'
import type {Session} from '../../../../../src/search/crash/subjects/cluster/session.ts'

const FULL_MS = 60_000

it('shortens a wait only after one has succeeded, to a multiple of the longest', () => {
  const timeouts = new AdaptiveTimeouts(5_000)
  const limits = [10, 4_000, 10, 50_000, 0].map(tookMs => {
    const limitMs = timeouts.shortMs('request', FULL_MS)
    timeouts.succeeded('request', tookMs)
    return limitMs
  })
  expect(limits).toEqual([FULL_MS, 5_000, 12_000, 12_000, FULL_MS])
})

it('calls an error permanent if it has lasted, and no retry has ever helped', () => {
  const timeouts = new AdaptiveTimeouts(0)
  for (const error of ['cannot open 16389', 'HTTP 500', 'no leader']) timeouts.expired(error)
  timeouts.succeeded('request', 1, ['no leader'])
  const errors = ['cannot open 16390', 'HTTP 500', 'HTTP 503', 'no leader']
  expect(errors.map(error => timeouts.isPermanent(error))).toEqual([true, true, false, false])
})

describe('a final read', () => {
  function sessionOf({losesPower = true, isUnsynced = true, usesShortTimeout = true} = {}): Session {
    const timeouts = new AdaptiveTimeouts(0)
    for (const wait of ['request', 'final read of kv'] as const) timeouts.succeeded(wait, 1_000)
    const origin = {timeline: {}, losses: new Map(losesPower ? [[1, new Map()]] : [])}
    const about = {promise: isUnsynced ? {unsynced: {}} : {}}
    return {cluster: {timeouts}, timeline: {origin}, options: {about, usesShortTimeout}, limitMs: FULL_MS} as never
  }

  it.each([
    [{}, 3_000],
    [{losesPower: false}, FULL_MS],
    [{isUnsynced: false}, FULL_MS],
    [{usesShortTimeout: false}, FULL_MS],
  ])('with %j retries for %i ms', (options, retryMs) => {
    expect(retryMsOf(sessionOf(options), 'kv')).toBe(retryMs)
  })

  it('fails after a shortened wait only in a way that a whole wait has confirmed', () => {
    const session = sessionOf({losesPower: false})
    const resultOf = (kind: string, retryMs: number, tookMs = retryMs) =>
      afterFinalRead(session, 'kv', {result: 'fail', anomalies: [{kind}]} as Verdict, {retryMs, tookMs}).result
    expect([resultOf('lost', 3_000, 10), resultOf('lost', 3_000)]).toEqual(['fail', 'unknown'])
    expect(resultOf('lost', FULL_MS)).toBe('fail')
    expect(retryMsOf(session, 'kv')).toBe(3_000)
    expect([resultOf('lost', 3_000), resultOf('unavailable', 3_000)]).toEqual(['fail', 'unknown'])
  })
})
