import type {Admin, ITopicConfig} from 'kafkajs'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {given} from '../../io/node/given-time.ts'

const AGAIN_MS = 20
const NOT_YET: ReadonlySet<string | undefined> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE'])
const UNANSWERED: ReadonlySet<string | undefined> = new Set([
  'KafkaJSConnectionClosedError',
  'KafkaJSRequestTimeoutError',
])

/**
 * Creates the topic, and waits until each of its partitions has a leader: so many it has. Undefined: it was there
 * before.
 */
export async function createTopic(admin: Admin, topic: ITopicConfig, withinMs: number): Promise<number | undefined> {
  const name = topic.topic
  let wasThere: boolean | undefined
  let isThere = false
  let why: unknown
  const partitions = await given.until(
    async () => {
      try {
        wasThere ??= (await admin.listTopics()).includes(name)
        // kafkajs, told to wait for leaders, gives up when the node that it asks has not heard of the topic yet.
        const create = {topics: [topic], waitForLeaders: false, timeout: withinMs}
        // One that is there after a request that nobody answered was made by that.
        isThere ||= !wasThere && ((await admin.createTopics(create)) || isUnanswered(why))
        if (!isThere) return 0
        const [found] = (await admin.fetchTopicMetadata({topics: [name]})).topics
        const leaderless = found.partitions.find(p => p.leader < 0)
        if (!leaderless) return found.partitions.length
        why = noLeader(`${name}/${leaderless.partitionId}`, withinMs)
      } catch (error) {
        if (!isNotYet(error) && !isUnanswered(error)) throw error
        why = error
      }
      return undefined
    },
    {withinMs, everyMs: AGAIN_MS},
  )
  if (partitions === undefined) throw why
  return partitions || undefined
}

/**
 * kafkajs hides the broker's word in the cause when it has tried again in vain, and trips over its own null when no
 * broker gave it an answer.
 */
function isNotYet(error: unknown): boolean {
  const {type, cause, message} = error as Error & {type?: string; cause?: {type?: string}}
  return error instanceof TypeError || message === 'Broker not connected' || NOT_YET.has(type ?? cause?.type)
}

/** It may have been done all the same. */
function isUnanswered(error: unknown): boolean {
  return UNANSWERED.has((error as Error | undefined)?.name)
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
