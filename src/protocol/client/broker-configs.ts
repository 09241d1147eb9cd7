import type {Address} from '../../base/io/ports.ts'
import {BROKER} from '../kafka/config-resources.ts'
import {DESCRIBE_CONFIGS} from './admin.ts'
import {type ClientPorts, NoResponse} from './connection.ts'
import {KafkaCluster} from './metadata.ts'

/** Kafka's ConfigSource.DEFAULT_CONFIG and ConfigType.UNKNOWN. */
const DEFAULT_SOURCE = 5
const UNKNOWN_TYPE = 0
const REQUEST_MS = 10_000

export interface BrokerConfig {
  name: string
  /** Null: it has no value, or the broker withholds it. */
  value: string | null
  isDefault: boolean
  /** False: it is in the broker's file, but the broker defines no such setting. */
  isKnown: boolean
}

/** The settings in force on the first broker that describes them, dynamic ones included. Undefined: none does. */
export async function brokerConfigs(
  ports: ClientPorts,
  bootstrap: readonly Address[],
): Promise<BrokerConfig[] | undefined> {
  const cluster = new KafkaCluster(ports, bootstrap, 'chronik')
  const noResponse = (error: unknown): undefined => {
    if (!(error instanceof NoResponse)) throw error
  }
  try {
    await cluster.refreshFromAll([], REQUEST_MS).catch(noResponse)
    for (const [id, address] of cluster.brokers) {
      const resources = [{resourceType: BROKER, resourceName: String(id), configurationKeys: null}]
      const response = await cluster.to(address).ask(DESCRIBE_CONFIGS, {resources}, REQUEST_MS).catch(noResponse)
      const configs = response?.results[0]?.configs ?? []
      if (configs.length === 0) continue
      // Responses before version 3 have no types.
      const hasTypes = configs.some(config => config.configType !== UNKNOWN_TYPE)
      return configs.map(({name, value, configSource, configType}) => ({
        name,
        value,
        isDefault: configSource === DEFAULT_SOURCE,
        isKnown: !hasTypes || configType !== UNKNOWN_TYPE,
      }))
    }
    return undefined
  } finally {
    cluster.close()
  }
}
