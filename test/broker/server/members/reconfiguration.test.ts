import {expect, it} from 'vitest'
import type {Group} from '../../../../src/broker/server/group/group.ts'
import {Reconfiguration} from '../../../../src/broker/server/members/reconfiguration.ts'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import {type ConfChangeV2, NO_CONF_STATE} from '../../../../src/protocol/wal/eraftpb.ts'
import {FakeClock} from '../../../helpers/fake-clock.ts'
import {Cores} from '../../../helpers/raft-cores.ts'
import {FLAGS_OFF} from '../metadata/flags-off.ts'

it('reconfiguration: a leader that is to go hands over once a term; finding nobody to take over does not count', () => {
  const image = new MetadataImage([1, 2, 3])
  image.apply({
    id: 'a',
    do: 'create-topic',
    ...FLAGS_OFF,
    topic: 'orders',
    topicId: 'i',
    replicas: [[2, 3]],
    configs: {},
  })
  const answering = new Set<number>()
  const done: string[] = []
  const group = {
    name: 'orders/0',
    raft: {role: 'leader', leader: 1, term: 4, commit: 0, progress: new Map()},
    configuration: {...NO_CONF_STATE, voters: [1, 2]},
    change: () => done.push('changes the members'),
    handOverTo: (node: number) => answering.has(node) && done.push(`hands over to ${node}`) > 0,
  } as unknown as Group
  const reconfiguration = new Reconfiguration(
    new FakeClock(),
    image,
    () => [group],
    () => Promise.resolve(),
  )
  reconfiguration.checkAll()
  answering.add(2)
  reconfiguration.checkAll()
  reconfiguration.checkAll()
  expect(done).toEqual(['changes the members', 'hands over to 2', 'changes the members'])
})

it('reconfiguration: a joint configuration is left after a failed transfer, although nothing more is written', async () => {
  const image = new MetadataImage([1, 2, 3])
  image.apply({
    id: 'a',
    do: 'create-topic',
    ...FLAGS_OFF,
    topic: 'orders',
    topicId: 'i',
    replicas: [[1, 2]],
    configs: {},
  })
  const cores = new Cores([1, 2, 3])
  const {raft} = cores.elect(1)
  const group = {
    name: 'orders/0',
    raft,
    get configuration() {
      return raft.status().confState
    },
    change: (change: ConfChangeV2) => raft.mayChange && raft.proposeConfChange(change),
  } as unknown as Group
  const clock = new FakeClock()
  new Reconfiguration(
    clock,
    image,
    () => [group],
    () => Promise.resolve(),
  ).checkAll()
  cores.down.add(3)
  raft.transferLeader(3)
  cores.settle()
  expect(group.configuration).toMatchObject({voters: [1, 2], votersOutgoing: [1, 2, 3]})
  const joint = raft.lastIndex
  for (let tick = 0; tick < 20; tick++) {
    await clock.advance(20)
    cores.tick(1)
  }
  expect(group.configuration).toMatchObject({voters: [1, 2], votersOutgoing: []})
  expect(raft.lastIndex).toBe(joint + 1)
})
