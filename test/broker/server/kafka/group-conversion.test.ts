import {expect, it} from 'vitest'
import {encodeAssignment} from '../../../../src/broker/server/kafka/coordinator/classic/consumer-protocol.ts'
import type {ClassicGroup} from '../../../../src/broker/server/kafka/coordinator/classic/group.ts'
import {Draft, GroupState} from '../../../../src/broker/server/kafka/coordinator/consumer/state.ts'
import {upgrade} from '../../../../src/broker/server/kafka/coordinator/mixed/conversion.ts'
import {FakeBackend} from '../../../helpers/fake-backend.ts'
import {subscription} from '../../../helpers/group-members.ts'

it.each([
  ['Stable', 'reads only what it was assigned', [0]],
  ['Reconciling', 'still reads a partition that it has lost', [0, 1]],
])('a classic group is %s in the consumer protocol when its member %s', (state, _, owned) => {
  const backend = new FakeBackend()
  backend.topic('orders', 2)
  const member = {
    memberId: 'old',
    protocols: [{name: 'range', metadata: subscription(owned)}],
    assignment: encodeAssignment([{topic: 'orders', partitions: [0]}]),
  }
  const classic = {protocolType: 'consumer', generation: 3, stableMembers: () => [member]} as unknown as ClassicGroup
  const draft = new Draft(new GroupState())
  expect(upgrade(draft, classic, backend.metadata)).toBeUndefined()
  expect(draft.state.stateName).toBe(state)
})
