import {ChronikError, EXIT} from '../base/errors.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {makeTopic, removeTopic} from '../protocol/client/admin.ts'
import type {KafkaCluster} from '../protocol/client/metadata.ts'
import {nameOf} from '../protocol/client/producer.ts'

export interface TopicOptions {
  /** Default: 1. */
  partitions?: number
  /** The replication factor. Default: the number of nodes, at most 3. */
  replicas?: number
  /** Topic configs, such as `{'retention.ms': '1000'}`. */
  configs?: Record<string, string | number | boolean>
}

const WITHIN_MS = 30_000
const RESPONSE_TIMEOUT_MS = 3_000
const RETRY_MS = 20

/** Creates the topic, and waits until each of its partitions has a leader. */
export async function createTopic(cluster: KafkaCluster, name: string, o: TopicOptions = {}): Promise<void> {
  const {partitions = 1, replicas = -1} = o
  const configs = Object.entries(o.configs ?? {}).map(([key, value]) => ({name: key, value: String(value)}))
  const wanted = {name, numPartitions: partitions, replicationFactor: replicas, configs}
  const {errorCode, errorMessage} = await makeTopic(cluster, wanted, WITHIN_MS)
  if (errorCode !== 0) throw refused(name, errorMessage ?? nameOf(errorCode))
  const led = await timeoutClock.until(
    async () => {
      const [topic] = await cluster.refresh([name], RESPONSE_TIMEOUT_MS).catch(() => [])
      return topic?.partitions.length === partitions && topic.partitions.every(p => p.leader >= 0)
    },
    {withinMs: WITHIN_MS, everyMs: RETRY_MS},
  )
  if (!led) throw refused(name, 'timed out waiting for partition leaders')
}

export async function deleteTopic(cluster: KafkaCluster, name: string): Promise<void> {
  const {errorCode, errorMessage} = await removeTopic(cluster, name, WITHIN_MS)
  if (errorCode !== 0) throw refused(name, errorMessage ?? nameOf(errorCode))
}

function refused(name: string, why: string): ChronikError {
  return new ChronikError('CHRONIK_TOPIC', EXIT.labState, `topic ${name}: ${why}`)
}
