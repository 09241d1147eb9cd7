import {BROKER, GROUP, TOPIC} from '../../../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {Backend, Configs, Refusal} from '../../backend.ts'
import {BROKER_CONFIGS, brokerConfigs, isFixed} from './broker-configs.ts'
import {type Definitions, TOPIC_CONFIGS} from './definitions.ts'
import type {DescribedConfig} from './described.ts'
import {GROUP_CONFIGS, groupConfigs, groupConflict} from './group-configs.ts'
import {topicConfigs, topicConflict} from './topic-configs.ts'

/** Limits unknown configs, which a broker stores and every metadata snapshot contains. */
const BROKER_CHARS_MAX = 65_536

/** A configurable topic, broker or group. */
export interface Resource {
  definitions: Definitions
  /** Its explicit overrides. */
  own: Configs
  shown(): DescribedConfig[]
  /** Why a name without a definition cannot be set; undefined: it is kept. */
  refuses(name: string): Refusal | undefined
  /** Why these configs conflict, or undefined. */
  conflict?(configs: Configs): string | undefined
  configure(change: (configs: Configs) => Configs): Promise<Refusal>
}

const invalid = (message: string): Refusal => ({error: KafkaError.INVALID_REQUEST, message})
const unknown = (of: string, name: string): Refusal => ({
  error: KafkaError.INVALID_CONFIG,
  message: `unknown ${of} configuration ${name.slice(0, 100)}`,
})

/** The resource that a request names, or why it does not exist. */
export function resourceOf(backend: Backend, type: number, name: string): Resource | Refusal {
  if (type === TOPIC) return topicResource(backend, name)
  if (type === BROKER) return brokerResource(backend, name)
  if (type === GROUP) return groupResource(backend, name)
  return invalid(`no resources of type ${type}`)
}

function topicResource(backend: Backend, name: string): Resource | Refusal {
  const topic = backend.metadata.topic(name)
  if (!topic) return {error: KafkaError.UNKNOWN_TOPIC_OR_PARTITION, message: `no topic ${name.slice(0, 249)}`}
  return {
    definitions: TOPIC_CONFIGS,
    own: topic.configs,
    shown: () => topicConfigs(backend, topic),
    refuses: config => unknown('topic', config),
    conflict: topicConflict,
    configure: change => backend.configureTopic(name, change),
  }
}

function brokerResource(backend: Backend, name: string): Resource | Refusal {
  if (name !== '' && !backend.metadata.brokers().some(b => String(b.node) === name))
    return invalid(`no broker ${name.slice(0, 100)}`)
  return {
    definitions: BROKER_CONFIGS,
    own: backend.configs.get('broker', name),
    shown: () => brokerConfigs(backend, name),
    refuses: config =>
      isFixed(backend, config) ? invalid(`${config.slice(0, 100)} cannot be changed while a broker runs`) : undefined,
    conflict: configs =>
      JSON.stringify(configs).length > BROKER_CHARS_MAX
        ? `the configurations of a broker have ${BROKER_CHARS_MAX} letters at most`
        : undefined,
    configure: change => backend.configure('broker', name, change),
  }
}

function groupResource(backend: Backend, name: string): Resource | Refusal {
  if (name === '') return invalid('a group needs a name')
  const own = backend.configs.get('group', name)
  return {
    definitions: GROUP_CONFIGS,
    own,
    shown: () => groupConfigs(own),
    refuses: config => unknown('group', config),
    conflict: groupConflict,
    configure: change => backend.configure('group', name, change),
  }
}
