import {EventEmitter} from 'node:events'
import type {ConsumerConfig, Kafka} from 'kafkajs'
import {expect, it, vi} from 'vitest'
import {GroupOffsets} from '../../src/protocol/client/group-offsets.ts'
import type {KafkaCluster} from '../../src/protocol/client/metadata.ts'
import {GroupMember} from '../../src/workloads/clients/group-member.ts'

/** Starts a member whose clients join at once. `crash` makes the newest one crash as kafkajs does. */
function started() {
  const leave = vi.spyOn(GroupOffsets.prototype, 'leave').mockResolvedValue({left: true})
  const clients: Array<{events: EventEmitter; config: ConsumerConfig}> = []
  const consumer = (config: ConsumerConfig) => {
    const events = new EventEmitter()
    const memberId = `member-${clients.push({events, config})}`
    const run = async () => events.emit('consumer.group_join', {payload: {memberId}})
    return Object.assign(events, {connect() {}, subscribe() {}, pause() {}, run})
  }
  const options = {topic: 't', groupId: 'g', fromBeginning: true, record: () => true}
  const member = new GroupMember(async () => ({consumer}) as unknown as Kafka, {} as KafkaCluster, options)
  async function crash(error: Error, isRetriable: boolean): Promise<boolean | undefined> {
    const {events, config} = await vi.waitUntil(() => clients.at(-1), 30_000)
    const restart = isRetriable && (await config.retry?.restartOnFailure?.(error))
    events.emit('consumer.crash', {payload: {error, restart}})
    return restart
  }
  return {member, ended: member.run(), clients, leave, crash}
}

it('after a retriable crash, it removes its former member and joins with a new client', async () => {
  const {member, ended, clients, leave, crash} = started()
  expect(await crash(new Error('no leader'), true)).toBe(false)
  await vi.waitUntil(() => clients.length === 2, 30_000)
  expect(leave.mock.calls).toEqual([['member-1']])
  member.stop()
  await ended
  expect(leave.mock.calls).toEqual([['member-1'], ['member-2']])
})

it('any other crash ends it with that error', async () => {
  const {ended, clients, crash} = started()
  const error = new Error('not authorized')
  await Promise.all([expect(ended).rejects.toBe(error), crash(error, false)])
  expect(clients).toHaveLength(1)
})
