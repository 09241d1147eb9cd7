import {describe, expect, it} from 'vitest'
import {judgeConformanceRuns, unplannedElection} from '../../src/checks/conformance.ts'
import {KafkaError} from '../../src/protocol/kafka/errors.ts'
import {Sessions} from '../../src/workloads/conformance/sessions.ts'
import {change, fault} from '../checks/evidence.ts'

const visit = (wrong?: string, explained?: string) => ({right: 7, wrong, explained})

describe('the attempts at a test case', () => {
  const disturbed = visit('error 6', 'an election')

  it('pass when one is right and every wrong response before it is explained', () => {
    expect(judgeConformanceRuns([visit()])).toMatchObject({result: 'pass', seen: '7 responses'})
    expect(judgeConformanceRuns([disturbed, visit()])).toMatchObject({
      result: 'pass',
      seen: '7 responses, at attempt 2; before that error 6 (an election)',
    })
  })

  it('fail for one unexplained wrong response, even if another attempt is right', () => {
    expect(judgeConformanceRuns([disturbed, visit('error 25'), visit()])).toMatchObject({
      result: 'fail',
      seen: 'error 25',
    })
  })

  it('are unknown when all were disturbed', () => {
    expect(judgeConformanceRuns([disturbed, disturbed, disturbed]).result).toBe('unknown')
  })
})

describe('an election explains a wrong response', () => {
  const timedOut = {role: 'pre-candidate', term: 1, atMs: 20} as const
  const explains = (
    node: number,
    next: object,
    {group = 'mine/0', faults = [] as Array<ReturnType<typeof fault>>} = {},
  ) => {
    const changes = [change(1, {group, role: 'leader', term: 1, atMs: 1}), change(node, {group, ...next})]
    return unplannedElection({changes, faults}, 'mine', 10) !== undefined
  }

  it('when a follower timed out, or the leader lost its quorum', () => {
    expect([explains(2, timedOut), explains(1, {...timedOut, role: 'follower'})]).toEqual([true, true])
  })

  it('not when the test case caused it, or when it was earlier or in another topic', () => {
    expect(explains(2, timedOut, {faults: [fault({atMs: 15, ended: ['new1']})]})).toBe(false)
    expect(explains(2, {role: 'candidate', term: 2, atMs: 20})).toBe(false)
    expect(explains(2, {...timedOut, atMs: 5})).toBe(false)
    expect(explains(2, timedOut, {group: 'other/0'})).toBe(false)
  })
})

it.each([
  [1_000, KafkaError.UNKNOWN_MEMBER_ID, true],
  [999, KafkaError.UNKNOWN_MEMBER_ID, false],
  [1_000, KafkaError.INVALID_REQUEST, false],
])('a session of 1 s, silent for %i ms and then given error %i, has expired: %s', (nowMs, errorCode, expired) => {
  const sessions = new Sessions()
  sessions.responded({memberId: '', sessionTimeoutMs: 1_000}, {memberId: 'm', errorCode: 0}, {sentMs: 0, nowMs: 1})
  sessions.responded({memberId: 'm'}, {errorCode}, {sentMs: nowMs - 1, nowMs})
  expect(sessions.expired !== undefined).toBe(expired)
})
