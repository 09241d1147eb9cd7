// A partition's behaviour with a full disk or a missing replica.
import type {NodeId} from '../../../base/ids.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {CALLS} from '../../../workloads/conformance/calls.ts'
import {ConformanceFailure} from '../../../workloads/conformance/client.ts'
import {RESERVE_BYTES, RESERVE_FILE} from '../../wal/reserve.ts'
import {type Drill, ELECTION_MS, produce, TIMED_OUT_MS} from './drill.ts'

export const FULL_DISK: Drill = {
  name: 'a node whose disk is full gives its leadership away, and still votes',
  async play(on) {
    const {leader: full, followers} = await on.roles()
    const {disk, incarnation} = on.cluster.machine(full)
    await on.until(`n${full} has its reserve`, () => disk.file(RESERVE_FILE)?.length === RESERVE_BYTES, 2_000)
    await on.write(full)
    await on.asleep([full, ...followers])
    disk.freeSpace = 0
    await produce(on.client, on.topic, full, 0)
    await on.until('a follower takes over', () => followers.some(node => on.replica(node).serving), ELECTION_MS)
    const {leader} = await on.roles()
    const [last] = followers.filter(node => node !== leader)
    await on.write(leader)
    await on.until(`n${full} follows n${leader}`, () => on.replica(full).leader === leader, ELECTION_MS)
    await on.pause(10)
    await on.nodes.kill(leader)
    await on.until(
      `n${last} is elected with the vote of n${full}`,
      () => on.replica(last).role === 'leader',
      TIMED_OUT_MS,
    )
    disk.freeSpace = Number.POSITIVE_INFINITY
    await on.start(full, leader)
    await on.until(`n${full} takes writes again`, () => incarnation?.view?.isDiskFull() === false, 500)
  },
}

const TIMEOUT_MS = 50

export const MISSING_REPLICA: Drill = {
  name: 'a partition that needs three replicas in sync takes no write with two',
  configs: {'min.insync.replicas': 3},
  async play(on) {
    const {client: checkingClient, cluster, topic} = on
    const {leader, followers} = await on.roles()
    const [dead, other] = followers
    const inSync = async (): Promise<NodeId[]> => {
      const {topics} = await checkingClient.ask(
        CALLS.Metadata,
        {topics: [{name: topic}]},
        checkingClient.to(leader),
        TIMED_OUT_MS,
      )
      return topics[0].partitions[0].isrNodes.sort()
    }
    await on.write(leader)
    await on.pause(5)
    const caughtUpMs = on.replica(leader).caughtUpMs(dead)
    await on.nodes.kill(dead)
    const askedMs = on.nowMs
    checkingClient.expectEqual(
      'a write that one replica lacks',
      await produce(checkingClient, topic, leader, TIMEOUT_MS),
      KafkaError.REQUEST_TIMED_OUT,
    )
    on.atMost('ms until it is refused', Math.round(on.nowMs - askedMs), TIMEOUT_MS + 5)
    if (on.replica(leader).caughtUpMs(dead) < caughtUpMs)
      throw new ConformanceFailure(`n${leader} forgets when n${dead} was in sync`)
    await on.pause(cluster.machine(leader).config.settings['replica.lag.time.max.ms'])
    checkingClient.expectEqual('the replicas in sync', await inSync(), [leader, other].sort())
    checkingClient.expectEqual(
      'a write with two in sync',
      await produce(checkingClient, topic, leader, TIMEOUT_MS),
      KafkaError.NOT_ENOUGH_REPLICAS,
    )
    await on.start(dead)
    await checkingClient.expectEventually('the replicas in sync again', inSync, [leader, ...followers].sort())
    await on.write(leader)
  },
}
