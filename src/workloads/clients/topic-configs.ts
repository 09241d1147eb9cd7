import {DESCRIBE_CONFIGS} from '../../protocol/client/admin.ts'
import type {KafkaConnection} from '../../protocol/client/connection.ts'
import {nameOf} from '../../protocol/client/producer.ts'
import {TOPIC} from '../../protocol/kafka/config-resources.ts'

const DYNAMIC_TOPIC_CONFIG = 1

/** Those of these settings that are set on the topic itself, as one broker knows them. */
export async function topicConfigs(
  broker: KafkaConnection,
  topic: string,
  names: string[],
  withinMs: number,
): Promise<Map<string, string | null>> {
  const resources = [{resourceType: TOPIC, resourceName: topic, configurationKeys: names}]
  const [{errorCode, configs}] = (await broker.ask(DESCRIBE_CONFIGS, {resources}, withinMs)).results
  if (errorCode !== 0) throw new Error(nameOf(errorCode))
  const own = configs.filter(config => config.configSource === DYNAMIC_TOPIC_CONFIG)
  return new Map(own.map(({name, value}) => [name, value]))
}
