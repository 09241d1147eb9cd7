import {UsageError} from '../base/errors.ts'
import {nearest} from '../base/nearest.ts'
import {wholeNumber} from '../base/units.ts'
import type {EngineName, EngineOptions} from '../contracts/engine.ts'
import {DEFAULT_SETTINGS, type NodeSettings} from '../contracts/node-config.ts'
import {readUserBytes} from '../io/node/user-bytes.ts'
import type {Configuration} from './api.ts'
import {accepts, chooseEngine, resolveEngine, type UserOptions} from './index.ts'

const CONFIG_MEGABYTES_MAX = 1

/** For these, -1 means no limit. */
const UNBOUNDED = new Set(['retention.ms', 'retention.bytes'])

/** The settings that take one of a list of values. */
const CHOICES: Readonly<Record<string, readonly string[]>> = {
  timing: ['normal', 'calm'],
  links: ['relay', 'direct'],
  acls: ['off', 'kept', 'enforced'],
  'wal.profile': Object.keys({low: 0, medium: 0, high: 0, ultra: 0} satisfies Record<NodeSettings['wal.profile'], 0>),
}

const listed = (choices: readonly string[]): string =>
  `${choices.slice(0, -1).join(', ')} or ${choices[choices.length - 1]}`

export interface EngineChoice {
  engine?: EngineName
  engineOptions?: EngineOptions
  settings: Partial<NodeSettings>
}

/** `--set` and `--config`, as they were typed. */
export interface TypedSettings {
  set?: readonly string[]
  config?: string
}

/**
 * An engine with the user's settings, split into chronik's settings and the broker's own properties. Throws if it is
 * not installed. `label` introduces a pair in error messages.
 */
export async function configuredEngine(
  word: string | undefined,
  options: UserOptions,
  {set: pairs = [], config}: TypedSettings,
  label = '--set',
): Promise<EngineChoice> {
  const {engine} = await resolveEngine(word, options)
  const configure = engine.definition?.configure
  if (config !== undefined && !configure)
    throw new UsageError(`The engine ${engine.name} reads no configuration file. Use --engine kafka, or --set.`)
  const set = parsePairs(pairs, label)
  const file = config === undefined ? undefined : {path: config, bytes: readUserBytes(config, CONFIG_MEGABYTES_MAX)}
  const {
    properties,
    settings: own = {},
    notes = [],
  } = configure?.({set, file}) ?? split(set, accepts(engine, 'properties'))
  const settings: Partial<NodeSettings> = Object.fromEntries(
    Object.entries(own).map(([name, value]) => [name, typed(name, value, name in set ? label : `${config}:`)]),
  )
  if (word === undefined) return {settings}
  const chosen = await chooseEngine(word, {
    ...options,
    properties: Object.keys(properties).length > 0 ? properties : undefined,
  })
  if (chosen.engineOptions && configure && (file || pairs.length > 0))
    chosen.engineOptions.origin = {set: Object.keys(set), file: config, notes}
  return {...chosen, settings}
}

function parsePairs(pairs: readonly string[], label: string): Record<string, string> {
  const values = new Map<string, string>()
  for (const pair of pairs) {
    const name = /^([A-Za-z][\w.-]{0,200})=/.exec(pair)?.[1]
    if (name === undefined) throw new UsageError(`${label} ${pair}: expected NAME=VALUE`)
    if (values.has(name)) throw new UsageError(`${label} ${name} is given twice`)
    values.set(name, pair.slice(name.length + 1))
  }
  return Object.fromEntries(values)
}

function split(set: Record<string, string>, hasProperties: boolean): Configuration {
  const properties: Record<string, string> = {}
  const settings: Record<string, string> = {}
  for (const [name, value] of Object.entries(set))
    (hasProperties && !Object.hasOwn(DEFAULT_SETTINGS, name) ? properties : settings)[name] = value
  return {properties, settings}
}

function typed(name: string, value: string, label: string): unknown {
  if (!Object.hasOwn(DEFAULT_SETTINGS, name)) {
    const like = nearest(name, Object.keys(DEFAULT_SETTINGS))
    throw new UsageError(
      like
        ? `Unknown setting "${name}". Did you mean: ${label} ${like}=${value}`
        : `Unknown setting "${name}". Available: ${Object.keys(DEFAULT_SETTINGS).join(' ')}`,
    )
  }
  const usual = DEFAULT_SETTINGS[name as keyof NodeSettings]
  const choices = CHOICES[name]
  if (choices) {
    if (!choices.includes(value)) throw new UsageError(`${label} ${name}=${value}: expected ${listed(choices)}`)
    return value
  }
  if (typeof usual === 'boolean') {
    if (value !== 'true' && value !== 'false') throw new UsageError(`${label} ${name}=${value}: expected true or false`)
    return value === 'true'
  }
  // A setting that is off by default may be set to 0 again.
  const least = usual === 0 ? 0 : 1
  try {
    return UNBOUNDED.has(name) && value === '-1' ? -1 : wholeNumber(value, least, 2_147_483_647)
  } catch (error) {
    throw new UsageError(`${label} ${name}: ${(error as Error).message}`)
  }
}
