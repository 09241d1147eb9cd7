import {expect, it} from 'vitest'
import {LeaderChanges} from '../../../src/lab/rapid/leader-changes.ts'

function changesAt(times: number[], lackedWrites = false): LeaderChanges {
  const changes = new LeaderChanges()
  for (const atMs of times) changes.add({atMs, lackedWrites})
  return changes
}

const FIVE = [10, 20, 30, 40, 50]
const [BEFORE_RESTART, OTHERWISE] = [{isBeforeRestart: true}, {isBeforeRestart: false}]

it('a leader change in the unread end of a recording does not count', () => {
  const changes = changesAt(FIVE)
  expect([changes.seen, changes.readIn([{toMs: 25, unreadMs: 20}] as never)]).toEqual([5, 3])
  expect(changes.readIn([{toMs: 45, unreadMs: 0}] as never)).toBe(5)
})

it('five leader changes without a commit need a recovery, and three do before a restart', () => {
  const changes = changesAt(FIVE)
  expect([5, 15].map(ms => changes.needsRecovery(ms, OTHERWISE))).toEqual([true, false])
  expect([25, 35].map(ms => changes.needsRecovery(ms, BEFORE_RESTART))).toEqual([true, false])
  changes.recovered(55)
  expect(changes.needsRecovery(5, BEFORE_RESTART)).toBe(false)
})

it('a pattern that keeps the writes from the leaders is interrupted only by a restart', () => {
  const changes = changesAt(FIVE, true)
  expect([OTHERWISE, BEFORE_RESTART].map(when => changes.needsRecovery(5, when))).toEqual([false, true])
})
