import type {Admin, ITopicConfig} from 'kafkajs'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'

const RETRY_MS = 20
const RETRIABLE: ReadonlySet<string | undefined> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE'])
const NO_RESPONSE: ReadonlySet<string | undefined> = new Set([
  'KafkaJSConnectionClosedError',
  'KafkaJSRequestTimeoutError',
])

/**
 * Creates the topic, waits until each partition has a leader, and returns their number. Undefined if it already
 * existed.
 */
export async function createTopic(admin: Admin, topic: ITopicConfig, withinMs: number): Promise<number | undefined> {
  const name = topic.topic
  let existedBefore: boolean | undefined
  let exists = false
  let why: unknown
  const partitions = await timeoutClock.until(
    async () => {
      try {
        existedBefore ??= (await admin.listTopics()).includes(name)
        // With `waitForLeaders`, kafkajs gives up if the node that it queries does not know the topic yet.
        const create = {topics: [topic], waitForLeaders: false, timeout: withinMs}
        // If the topic exists after a request without a response, that request created it.
        exists ||= !existedBefore && ((await admin.createTopics(create)) || isNoResponse(why))
        if (!exists) return 0
        const [found] = (await admin.fetchTopicMetadata({topics: [name]})).topics
        const leaderless = found.partitions.find(p => p.leader < 0)
        if (!leaderless) return found.partitions.length
        why = noLeader(`${name}/${leaderless.partitionId}`, withinMs)
      } catch (error) {
        if (!isRetriable(error) && !isNoResponse(error)) throw error
        why = error
      }
      return undefined
    },
    {withinMs, everyMs: RETRY_MS},
  )
  if (partitions === undefined) throw why
  return partitions || undefined
}

/**
 * After exhausting its retries, kafkajs puts the broker's error in `cause`. If no broker responded, it throws a
 * TypeError on a null value. While all brokers are fenced, Kafka names the broker -1 as its controller.
 */
function isRetriable(error: unknown): boolean {
  const {type, cause, message, name} = error as Error & {type?: string; cause?: {type?: string}}
  const hasNoBroker = message === 'Broker not connected' || name === 'KafkaJSBrokerNotFound'
  return error instanceof TypeError || hasNoBroker || RETRIABLE.has(type ?? cause?.type)
}

/** The request may still have taken effect. */
function isNoResponse(error: unknown): boolean {
  return NO_RESPONSE.has((error as Error | undefined)?.name)
}

function noLeader(partition: string, withinMs: number): ChronikError {
  return new ChronikError(
    'CHRONIK_NO_LEADER',
    EXIT.labState,
    `${partition} has no leader after ${withinMs / 1_000} s.`,
    {
      next: 'chronik status',
    },
  )
}
