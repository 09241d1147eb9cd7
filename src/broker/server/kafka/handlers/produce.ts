import {isInternalTopic} from '../../../../base/ids.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as Produce from '../../../../protocol/kafka/generated/apis/produce.ts'
import type * as requests from '../../../../protocol/kafka/generated/produce-request.ts'
import type * as responses from '../../../../protocol/kafka/generated/produce-response.ts'
import {readBatchHeader, stampAppendTime} from '../../../../protocol/kafka/record-batch.ts'
import type {AppendOptions, Backend, TopicView} from '../../backend.ts'
import {batchPolicy, validateAndAppend} from '../accepted-batch.ts'
import {type Api, api, CLOSE} from '../api.ts'
import type {Verification} from '../transactions/verification.ts'
import {within} from '../within.ts'

/** From this version on, topics are named by id (KIP-516). */
const BY_ID = 13
/** From this version on, zstd batches may be sent (KIP-110). */
const ZSTD = 7
/** From this version on, a write adds its partition to the transaction (KIP-890). */
const ADDS_ITSELF = 12

type PartitionResult = responses.PartitionProduceResponseInit

/** The log starts with the first version for record batches (KIP-98); older message formats are not accepted. */
export const produceApi = (verification: Verification): Api =>
  api(Produce.server, {
    // librdkafka switches gzip, snappy and lz4 off when it does not see versions that it never uses (KAFKA-18659).
    advertisedFirst: 0,
    async respond(request, {backend, version}) {
      const {acks} = request
      const byId = version >= BY_ID
      const appends: Array<{index: number; done: PartitionResult | Promise<PartitionResult>}> = []
      // Every batch is proposed, or queued in its partition, before anything is awaited: so batches keep the order of
      // their requests.
      for (const topic of request.topicData) {
        const view = byId ? backend.metadata.topicById(topic.topicId) : backend.metadata.topic(topic.name)
        for (const data of topic.partitionData)
          appends.push({index: data.index, done: append(backend, verification, view, byId, data, request, version)})
      }
      const outcomes = await within(
        backend,
        acks === 0 ? undefined : request.timeoutMs,
        appends.map(a => a.done),
        n => ({...refusal(appends[n].index, KafkaError.REQUEST_TIMED_OUT), errorMessage: 'not replicated in time'}),
      )
      // There is no response, so closing the connection makes the client look up the leader again.
      if (acks === 0) return outcomes.some(a => a.errorCode !== 0) ? CLOSE : undefined
      let next = 0
      return {
        responses: request.topicData.map(({name, topicId, partitionData}) => ({
          name,
          topicId,
          partitionResponses: partitionData.map(() => outcomes[next++]),
        })),
      }
    },
  })

function refusal(index: number, errorCode: number, errorMessage: string | null = null): PartitionResult {
  return {index, errorCode, errorMessage, baseOffset: -1}
}

function append(
  backend: Backend,
  verification: Verification,
  topic: TopicView | undefined,
  byId: boolean,
  data: requests.PartitionProduceData,
  request: requests.ProduceRequest,
  version: number,
): PartitionResult | Promise<PartitionResult> {
  const {index, records} = data
  const {acks} = request
  const refuse = (code: number, message?: string): PartitionResult => refusal(index, code, message)
  if (acks !== -1 && acks !== 0 && acks !== 1) return refuse(KafkaError.INVALID_REQUIRED_ACKS)
  if (!topic) return refuse(byId ? KafkaError.UNKNOWN_TOPIC_ID : KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  if (isInternalTopic(topic.name))
    return refuse(KafkaError.INVALID_TOPIC, `cannot append to internal topic ${topic.name}`)
  const partition = backend.partition(topic.name, index)
  if (!partition) {
    const known = topic.partitions.some(p => p.partition === index)
    return refuse(known ? KafkaError.NOT_LEADER_OR_FOLLOWER : KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  }
  if (!records || records.length === 0) return refuse(KafkaError.INVALID_RECORD, 'no record batch')
  const policy = batchPolicy(backend.configs.ofTopic(topic, backend.node), backend.settings)
  if (records.length > policy.bytesMax)
    return refuse(KafkaError.MESSAGE_TOO_LARGE, `${records.length} bytes, ${policy.bytesMax} may be in a batch`)
  const bad = partition.refusalOf(records)
  if (bad) return refuse(bad.error, bad.message)
  if (version < ZSTD && readBatchHeader(records).compression === 'zstd')
    return refuse(KafkaError.UNSUPPORTED_COMPRESSION_TYPE, 'zstd needs a newer version of Produce')
  const take = (options?: AppendOptions): PartitionResult | Promise<PartitionResult> =>
    validateAndAppend(backend, partition, records, policy, accepted => {
      if ('error' in accepted) {
        const recordErrors = accepted.invalidRecords?.map(batchIndex => ({batchIndex}))
        return {...refuse(accepted.error, accepted.message), recordErrors}
      }
      if (accepted.length > policy.segmentBytes)
        return refuse(KafkaError.RECORD_LIST_TOO_LARGE, `${accepted.length} bytes exceed segment.bytes`)
      const appendedMs = policy.appendTime ? Math.round(backend.io.clock.wallMs()) : -1
      if (policy.appendTime) stampAppendTime(accepted, appendedMs)
      return partition.append(accepted, acks, options).then(done =>
        'error' in done
          ? refuse(done.error, done.message)
          : {
              index,
              errorCode: 0,
              baseOffset: done.baseOffset,
              logAppendTimeMs: appendedMs,
              logStartOffset: done.logStartOffset,
            },
      )
    })
  const {transactionalId} = request
  if (transactionalId === null) return take()
  const {baseSequence, producerEpoch, producerId, transactional} = readBatchHeader(records)
  const verifyOnly = version < ADDS_ITSELF || !transactional
  // With an epoch per transaction, every transaction starts at sequence 0.
  const firstSequence = verifyOnly ? baseSequence : 0
  const producer = {transactionalId, producerId, producerEpoch, verifyOnly, firstSequence}
  return verification.whenKnown(partition, producer, known => {
    if (!('error' in known)) return take(known)
    // Produce uses the error code from before transactions, which all producers know.
    const fenced = known.error === KafkaError.PRODUCER_FENCED
    return refuse(fenced ? KafkaError.INVALID_PRODUCER_EPOCH : known.error, 'the partition is in no open transaction')
  })
}
