import {expect, it} from 'vitest'
import type {Backend} from '../../../../src/broker/server/backend.ts'
import type {GroupCoordinator} from '../../../../src/broker/server/kafka/coordinator/coordinator.ts'
import {Markers} from '../../../../src/broker/server/kafka/transactions/markers.ts'
import {quiet} from '../../../helpers/one-group.ts'

it('markers: a partition that this node has not heard of yet is left to write, however long it takes to learn', async () => {
  let isKnown = false
  const metadata = {
    topic: () => (isKnown ? {partitions: [{leader: 2}]} : undefined),
    brokers: () => [],
    caughtUp: async () => {
      await quiet()
      isKnown = true
      return true
    },
  }
  const markers = new Markers({node: 1, metadata} as unknown as Backend, {} as GroupCoordinator)
  const marker = {producerId: 7, producerEpoch: 0, committed: true, coordinatorEpoch: 0}
  expect(await markers.write(['orders/0'], marker)).toEqual({left: ['orders/0'], unsure: false})
})
