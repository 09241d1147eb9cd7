import type {NodeSettings} from '../../../../base/contracts/node-config.ts'
import {keepsValues} from '../../../../base/ids.ts'
import type {Backend, Configs} from '../../backend.ts'
import {changedValues, startValue} from './broker-configs.ts'
import {TOPIC_CONFIGS, valueError} from './definitions.ts'
import {ConfigSource, type DescribedConfig, describedConfig, valueIn} from './described.ts'

/** Why a configuration cannot be set, or undefined. */
export function topicConfigError(name: string, value: string | null): string | undefined {
  if (!Object.hasOwn(TOPIC_CONFIGS, name)) return `unknown topic configuration ${name.slice(0, 100)}`
  return valueError(TOPIC_CONFIGS, name, value)
}

/** Why a topic cannot have these values together, or undefined. */
export function topicConflict(configs: Configs): string | undefined {
  const {'min.compaction.lag.ms': min, 'max.compaction.lag.ms': max} = configs
  return Number(min) > Number(max) ? `min.compaction.lag.ms (${min}) exceeds max.compaction.lag.ms (${max})` : undefined
}

/** How many bytes a record batch of the topic may have. */
export function maxMessageBytes(configs: Configs, settings: NodeSettings): number {
  return Number(configs['max.message.bytes'] ?? settings['message.max.bytes'])
}

/** All configurations of a topic on this broker, by name. */
export function topicConfigs(backend: Backend, topic: {name: string; configs: Configs}): DescribedConfig[] {
  return Object.entries(TOPIC_CONFIGS).map(([name, definition]) => {
    const {brokerName} = definition
    const synonyms = valueIn(topic.configs, name, ConfigSource.TOPIC)
    if (brokerName) {
      if (!keepsValues(topic.name)) synonyms.push(...changedValues(backend, String(backend.node), brokerName))
      synonyms.push(startValue(backend.settings, brokerName, definition))
    }
    return describedConfig(name, definition, synonyms)
  })
}
