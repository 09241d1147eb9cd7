import {keepsValues, type NodeId} from '../../../base/ids.ts'
import type {Configurable} from '../../../protocol/wal/metadata-command.ts'
import type {Configs, DynamicConfigsView} from '../backend.ts'
import {TOPIC_CONFIGS} from '../kafka/configs/definitions.ts'

export type StoredConfigs = [of: Configurable, name: string, configs: Configs]

const byKey = ([a]: [string, unknown], [b]: [string, unknown]): number => (a < b ? -1 : 1)

/** What clients have configured for brokers (KIP-226) and for groups (KIP-848). */
export class DynamicConfigs implements DynamicConfigsView {
  readonly #of: Record<Configurable, Map<string, Configs>> = {broker: new Map(), group: new Map()}

  /** In a canonical order. */
  get all(): StoredConfigs[] {
    return (['broker', 'group'] as const).flatMap(of =>
      this.names(of).map((name): StoredConfigs => [of, name, this.get(of, name)]),
    )
  }

  names(of: Configurable): string[] {
    return [...this.#of[of].keys()].sort()
  }

  get(of: Configurable, name: string): Configs {
    return this.#of[of].get(name) ?? {}
  }

  set(of: Configurable, name: string, configs: Configs): void {
    const entries = Object.entries(configs).sort(byKey)
    if (entries.length === 0) this.#of[of].delete(name)
    else this.#of[of].set(name, Object.fromEntries(entries))
  }

  /** What was set for this broker, or else for all brokers. */
  ofBroker(node: NodeId): Configs {
    return {...this.get('broker', ''), ...this.get('broker', String(node))}
  }

  ofTopic({name, configs}: {name: string; configs: Configs}, node: NodeId): Configs {
    if (this.#of.broker.size === 0 || keepsValues(name)) return configs
    const ofBroker = this.ofBroker(node)
    const inForce = {...configs}
    for (const config in TOPIC_CONFIGS) {
      const {brokerName} = TOPIC_CONFIGS[config]
      if (brokerName && brokerName in ofBroker) inForce[config] ??= ofBroker[brokerName]
    }
    return inForce
  }

  restore(stored: readonly StoredConfigs[]): void {
    for (const known of Object.values(this.#of)) known.clear()
    for (const one of stored) this.set(...one)
  }
}
