import {expect, it} from 'vitest'
import type {Backend, Partition} from '../../../../src/broker/server/backend.ts'
import type {TransactionCoordinator} from '../../../../src/broker/server/kafka/transactions/coordinator.ts'
import {Verification} from '../../../../src/broker/server/kafka/transactions/verification.ts'
import {KafkaError} from '../../../../src/protocol/kafka/errors.ts'
import {FakeClock, settled} from '../../../helpers/fake-clock.ts'

it('transactions: a batch does not overtake one for which the coordinator has to be asked again', async () => {
  const clock = new FakeClock()
  const errors = [KafkaError.COORDINATOR_LOAD_IN_PROGRESS]
  const coordinator = {coordinatorOf: () => ({node: 1}), includes: () => errors.shift() ?? 0}
  const verification = new Verification(
    {node: 1, io: {clock}} as unknown as Backend,
    coordinator as unknown as TransactionCoordinator,
  )
  const permit = {producerEpoch: 0, firstSequence: 0}
  const partition = {topic: 'orders', partition: 0, permit: () => permit} as unknown as Partition
  const producer = {transactionalId: 'one', producerId: 7, producerEpoch: 0, verifyOnly: true}
  const appended: number[] = []
  const writes = [1, 2].map(batch => verification.whenKnown(partition, producer, () => appended.push(batch)))
  await settled()
  await clock.advance(1_000)
  await Promise.all(writes)
  expect(appended).toEqual([1, 2])
})
