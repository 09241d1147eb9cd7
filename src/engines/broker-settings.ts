// Reads the settings back from a running broker, so that none is accepted and then ignored.

import type {EngineOptions} from '../base/contracts/engine.ts'
import {brokersOf} from '../base/contracts/layout.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {UsageError} from '../base/errors.ts'
import {type Access, clientPorts} from '../base/io/node/client-ports.ts'
import {nearest} from '../base/nearest.ts'
import {type BrokerConfig, brokerConfigs} from '../protocol/client/broker-configs.ts'

/** Kafka passes keys that it does not define on to its listeners and plugins. */
const OF_LISTENER = /^listener\.name\./
const LOADS_PLUGIN = /\.(class|class\.name|reporters|providers)$/

export function readBrokerSettings(snapshot: ClusterSnapshot, access: Access): Promise<BrokerConfig[] | undefined> {
  const addresses = brokersOf(snapshot).flatMap(node => (node.state === 'up' ? [node.kafka] : []))
  return brokerConfigs(clientPorts(access), addresses)
}

function unknownKeys(configs: readonly BrokerConfig[], {properties = {}}: EngineOptions): string[] {
  return configs.flatMap(({name, isKnown}) => (!isKnown && name in properties && !OF_LISTENER.test(name) ? name : []))
}

/** Throws if the broker does not know a key from `--set`. */
export function requireKnown(configs: readonly BrokerConfig[], options: EngineOptions): void {
  const typed = options.origin?.set ?? []
  const name = unknownKeys(configs, options).find(key => typed.includes(key))
  if (name === undefined || typed.some(key => LOADS_PLUGIN.test(key))) return
  const like = nearest(
    name,
    configs.flatMap(config => (config.isKnown ? config.name : [])),
  )
  throw new UsageError(`This release of the broker has no setting ${name}.${like ? ` Did you mean ${like}?` : ''}`)
}

/** A message for each of the user's settings that needs one. */
export function settingNotes(configs: readonly BrokerConfig[] | undefined, options: EngineOptions = {}): string[] {
  if (!options.origin) return []
  const unknown = unknownKeys(configs ?? [], options).sort()
  const note = `This release of the broker does not define these keys: ${unknown.join(', ')}.`
  return [...options.origin.notes, ...(unknown.length > 0 ? [note] : [])]
}
