import type {Configs} from '../../backend.ts'
import type {Definition} from './definitions.ts'

/** Where a value comes from, by the numbers of Kafka's protocol. */
export const ConfigSource = {TOPIC: 1, BROKER: 2, ALL_BROKERS: 3, STATIC_BROKER: 4, DEFAULT: 5, GROUP: 8} as const

export interface ConfigValue {
  name: string
  /** Null: it may be a secret. */
  value: string | null
  source: number
}

/** A configuration as DescribeConfigs shows it. */
export interface DescribedConfig extends ConfigValue {
  type: number
  documentation: string
  readOnly?: true
  /** Every value set for it, in order of precedence. */
  synonyms: ConfigValue[]
}

/** The value of this name, if there is one. */
export function valueIn(configs: Configs, name: string, source: number): ConfigValue[] {
  return Object.hasOwn(configs, name) ? [{name, value: configs[name], source}] : []
}

/** The first of `synonyms` applies, or else the default. */
export function describedConfig(
  name: string,
  definition: Omit<Definition, 'accepts'>,
  synonyms: ConfigValue[],
): DescribedConfig {
  const {byDefault, documentation, type} = definition
  const {source, value} = synonyms[0] ?? {value: byDefault, source: ConfigSource.DEFAULT}
  return {name, value, source, type, documentation, synonyms}
}
