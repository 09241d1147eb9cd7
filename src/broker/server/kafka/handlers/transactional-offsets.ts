import {OFFSETS_TOPIC} from '../../../../base/ids.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as TxnOffsetCommit from '../../../../protocol/kafka/generated/apis/txn-offset-commit.ts'
import {type Api, api} from '../api.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'
import {partitionOf} from '../coordinator/shards.ts'
import type {Verification} from '../transactions/verification.ts'

/** From this version on, the offsets add their group to the transaction (KIP-890). */
const ADDS_ITSELF = 5
/** Later versions name topics by their ids. */
const LAST_VERSION = 5

/** Offsets that a consumer group commits as a part of a producer's transaction. */
export function txnOffsetCommit(groups: GroupCoordinator, verification: Verification): Api {
  return api(TxnOffsetCommit.server, {
    last: LAST_VERSION,
    async respond(request, {backend, version}) {
      const {groupId, producerEpoch, producerId, transactionalId} = request
      const offsets = request.topics.flatMap(t =>
        t.partitions.map(p => ({
          topic: t.name,
          partition: p.partitionIndex,
          offset: p.committedOffset,
          leaderEpoch: p.committedLeaderEpoch,
          metadata: p.committedMetadata ?? '',
        })),
      )
      const all = (error: number): number[] => offsets.map(() => error)
      const wrong = await groups.mayCommit(request, offsets, true)
      const log = backend.partition(OFFSETS_TOPIC, partitionOf(groupId))
      const producer = {transactionalId, producerId, producerEpoch, verifyOnly: version < ADDS_ITSELF}
      const errors =
        wrong || !log
          ? all(wrong || KafkaError.NOT_COORDINATOR)
          : await verification.whenKnown(log, producer, known =>
              'error' in known
                ? all(
                    known.error === KafkaError.NOT_ENOUGH_REPLICAS ? KafkaError.COORDINATOR_NOT_AVAILABLE : known.error,
                  )
                : groups.commit(groupId, offsets, {producerId, producerEpoch, permit: known.permit}),
            )
      let next = 0
      return {
        topics: request.topics.map(t => ({
          name: t.name,
          partitions: t.partitions.map(p => ({partitionIndex: p.partitionIndex, errorCode: errors[next++]})),
        })),
      }
    },
  })
}
