import {beforeEach, describe, expect, it} from 'vitest'
import type {SupervisorReply} from '../../../src/base/contracts/supervisor-protocol.ts'
import {PROGRESS_WAITS_MS, Replies} from '../../../src/cluster/supervisor/replies.ts'
import {drained, ManualClock} from '../../helpers/memory-disk.ts'

const FOLLOWER = {
  node: 1,
  incarnation: 'a',
  group: 't/0',
  role: 'follower',
  term: 1,
  vote: 2,
  leader: 2,
  serving: false,
}
const change = (more: object): SupervisorReply => ({group: {...FOLLOWER, ...more}}) as SupervisorReply
const text = (...replies: SupervisorReply[]): string => replies.map(reply => `${JSON.stringify(reply)}\n`).join('')

describe('the lines for a client of the supervisor', () => {
  const grown = change({commit: 2})
  let clock: ManualClock
  let replies: Replies
  let writes: string[]

  beforeEach(async () => {
    writes = []
    clock = new ManualClock()
    replies = new Replies(lines => writes.push(lines), clock)
    replies.send(change({commit: 1}))
    await drained()
    writes = []
    replies.send(grown)
  })

  it('logs that grow are told together, a moment later', async () => {
    replies.send(change({commit: 3}))
    await drained()
    expect(writes).toEqual([])
    clock.advance(PROGRESS_WAITS_MS)
    expect(writes).toEqual([text(grown, change({commit: 3}))])
  })

  it('an answer leaves at once, and overtakes nothing', () => {
    replies.send({id: 1, ok: {}})
    expect(writes).toEqual([text(grown, {id: 1, ok: {}})])
    expect(clock.waiting).toBe(0)
  })

  it.each([
    {role: 'candidate'},
    {term: 2},
    {vote: 3},
    {leader: 0},
    {serving: true},
    {members: {voters: [1]}},
    {node: 2},
    {incarnation: 'b'},
  ])('%o waits for no timer', async news => {
    replies.send(change(news))
    await drained()
    expect(writes).toEqual([text(grown, change(news))])
  })
})
