import {DEFAULT_SETTINGS, type NodeSettings} from '../../../../base/contracts/node-config.ts'
import type {Backend} from '../../backend.ts'
import {CLEANER_BACKOFF_MS} from '../../partition/compaction-rule.ts'
import {
  ConfigType,
  type Definition,
  type Definitions,
  int,
  LONGEST,
  long,
  noEffect,
  TOPIC_CONFIGS,
} from './definitions.ts'
import {ConfigSource, type ConfigValue, type DescribedConfig, describedConfig, valueIn} from './described.ts'

const threads = (byDefault: number, what: string): Definition => ({
  ...int(1),
  byDefault: String(byDefault),
  documentation: noEffect(`How many threads ${what}.`),
})
const rate = (what: string): Definition => ({
  ...long(0),
  byDefault: LONGEST,
  documentation: noEffect(`Bytes a second for ${what}.`),
})

/** The dynamic broker configs: topic defaults, and those that tools and operators commonly set. */
export const BROKER_CONFIGS: Definitions = {
  ...Object.fromEntries(Object.values(TOPIC_CONFIGS).flatMap(d => (d.brokerName ? [[d.brokerName, d]] : []))),
  'background.threads': threads(10, 'work in the background'),
  'log.cleaner.threads': threads(1, 'compact logs'),
  'num.io.threads': threads(8, 'handle requests'),
  'num.network.threads': threads(3, 'serve connections'),
  'num.replica.fetchers': threads(1, 'fetch from each leader'),
  'log.cleaner.backoff.ms': {
    ...long(0),
    byDefault: String(CLEANER_BACKOFF_MS),
    documentation: 'How long the cleaner rests between two looks for logs to compact.',
  },
  'leader.replication.throttled.rate': rate('throttled replicas, on their leader'),
  'follower.replication.throttled.rate': rate('throttled replicas, on a follower'),
  'replica.alter.log.dirs.io.max.bytes.per.second': rate('logs that move to another folder'),
}

/**
 * Listener and security configs are rejected: callers would rely on them, and their secrets must not reach the metadata
 * log.
 */
const LISTENER_CONFIGS = /^(ssl\.|listener|advertised\.)|password|secret|jaas|mechanism/

/** Is it read-only while the broker runs? */
export function isFixed(backend: Backend, name: string): boolean {
  return (
    !Object.hasOwn(BROKER_CONFIGS, name) && (Object.hasOwn(fixedValues(backend), name) || LISTENER_CONFIGS.test(name))
  )
}

function fixedValues({metadata, node, protocol, settings}: Backend): Record<string, string | number | boolean> {
  const own = metadata.brokers().find(b => b.node === node)
  const address = own ? `${protocol}://${own.host}:${own.port}` : ''
  return {...settings, 'broker.id': node, 'node.id': node, listeners: address, 'advertised.listeners': address}
}

/** What was set for this broker, then what was set for all. `broker`: its number; empty for all. */
export function changedValues({configs}: Backend, broker: string, name: string): ConfigValue[] {
  return [
    ...(broker === '' ? [] : valueIn(configs.get('broker', broker), name, ConfigSource.BROKER)),
    ...valueIn(configs.get('broker', ''), name, ConfigSource.ALL_BROKERS),
  ]
}

/** What the broker was started with. */
export function startValue(settings: NodeSettings, name: string, {byDefault, setting}: Definition): ConfigValue {
  const chosen = setting !== undefined && settings[setting] !== DEFAULT_SETTINGS[setting]
  const value = setting ? String(settings[setting]) : byDefault
  return {name, value, source: chosen ? ConfigSource.STATIC_BROKER : ConfigSource.DEFAULT}
}

const SETTING_TYPES: Partial<Record<string, number>> = {boolean: ConfigType.BOOLEAN, number: ConfigType.LONG}
const UNKNOWN = {type: ConfigType.UNKNOWN, byDefault: '', documentation: ''}

/** All configs of a broker, by name. As in Kafka, the value of an unknown name is hidden. */
export function brokerConfigs(backend: Backend, broker: string): DescribedConfig[] {
  const {configs, settings} = backend
  const all = new Map<string, DescribedConfig>()
  for (const name of Object.keys({...configs.get('broker', ''), ...configs.get('broker', broker)})) {
    const hidden = changedValues(backend, broker, name).map(changed => ({...changed, value: null}))
    all.set(name, describedConfig(name, UNKNOWN, hidden))
  }
  for (const [name, fixed] of Object.entries(fixedValues(backend))) {
    const type = SETTING_TYPES[typeof fixed] ?? ConfigType.STRING
    const value = {name, value: String(fixed), source: ConfigSource.STATIC_BROKER}
    all.set(name, {...value, type, documentation: '', readOnly: true, synonyms: [value]})
  }
  for (const [name, definition] of Object.entries(BROKER_CONFIGS)) {
    const synonyms = [...changedValues(backend, broker, name), startValue(settings, name, definition)]
    all.set(name, describedConfig(name, definition, synonyms))
  }
  return [...all.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
}
