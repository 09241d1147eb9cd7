import {BROKER} from '../kafka/config-resources.ts'
import {DESCRIBE_CONFIGS} from './admin.ts'
import type {KafkaCluster, TopicSeen} from './metadata.ts'

const SETTING = 'auto.create.topics.enable'
const RESPONSE_TIMEOUT_MS = 2_000
const RETRY_MS = 50
/** Only after this time are the brokers asked for that setting. */
const UNCERTAIN_MS = 5_000

/**
 * Has the brokers create a topic by a Metadata request. Kafka responds alike whether it is still creating the topic or
 * never will, so its setting decides how long to wait. Undefined: there is no such topic.
 */
export async function autoCreate(
  cluster: KafkaCluster,
  name: string,
  withinMs: number,
): Promise<TopicSeen | undefined> {
  const beganMs = cluster.clock.monotonicMs()
  for (let tookMs = 0; tookMs < withinMs; tookMs = cluster.clock.monotonicMs() - beganMs) {
    const [topic] = await cluster.refresh([name], RESPONSE_TIMEOUT_MS, cluster.any(), true).catch(() => [])
    if (topic) return topic
    if (tookMs >= UNCERTAIN_MS && !(await mayCreateTopics(cluster))) break
    await cluster.pause(RETRY_MS)
  }
  return undefined
}

/** The first broker that responds decides. If none does, they may be too slow to have created the topic too. */
async function mayCreateTopics(cluster: KafkaCluster): Promise<boolean> {
  const versions = await cluster.versions(RESPONSE_TIMEOUT_MS).catch(() => undefined)
  if (versions && !versions.has(DESCRIBE_CONFIGS.key)) return false
  for (const [id, address] of cluster.brokers) {
    const resources = [{resourceType: BROKER, resourceName: String(id), configurationKeys: [SETTING]}]
    const request = cluster.to(address).ask(DESCRIBE_CONFIGS, {resources}, RESPONSE_TIMEOUT_MS)
    const response = await request.catch(() => undefined)
    if (response) return response.results[0]?.configs.find(config => config.name === SETTING)?.value === 'true'
  }
  return true
}
