import type {EngineName, EngineOptions} from '../base/contracts/engine.ts'
import {DEFAULT_SETTINGS, type NodeSettings} from '../base/contracts/node-config.ts'
import {ChronikError, UsageError} from '../base/errors.ts'
import {readUserBytes} from '../base/io/node/user-bytes.ts'
import {nearest} from '../base/nearest.ts'
import {oneLine} from '../base/one-line.ts'
import {wholeNumber} from '../base/units.ts'
import type {Configuration} from './api.ts'
import type {FileConfiguration, FileRequest} from './deployment/index.ts'
import type {Layout} from './deployment/reader.ts'
import type {Engine} from './engine.ts'
import {accepts, chooseEngine, resolveEngine, type UserOptions, withRelease} from './index.ts'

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
  /** With a configuration file: the size from the flags, or else from the file. */
  layout?: Layout
  /** In a dry run: the error that a real run would end with, because the broker is not installed. */
  missing?: ChronikError
}

/** `--set`, `--config` and the size, as they were typed. */
export interface TypedSettings extends Layout {
  set?: readonly string[]
  /** Later files override earlier ones. */
  config?: string | readonly string[]
  /** The options of the cluster, if it exists. */
  stored?: EngineOptions
  /** The broker need not be installed. */
  isDryRun?: boolean
}

/**
 * An engine with the user's settings, split into chronik's settings and the broker's own properties. Throws if it is
 * not installed. Without `named`, the configuration file chooses the engine. `label` introduces a pair in error
 * messages.
 */
export async function configuredEngine(
  named: string | undefined,
  options: UserOptions,
  {set: pairs = [], config: paths = [], nodes, controllers, stored, isDryRun}: TypedSettings,
  label = '--set',
): Promise<EngineChoice> {
  const files = [paths].flat().map(path => ({path, bytes: readUserBytes(path, CONFIG_MEGABYTES_MAX)}))
  const file = files.at(0)
  const config = file?.path
  const source = file && new (await import('./deployment/source.ts')).Source(file, process.env, files.slice(1))
  const word = named ?? (source && (await import('./deployment/index.ts')).engineOfSource(source))
  const resolved = await resolveEngine(word, options)
  const {engine} = resolved
  const {configure, readsDeployments} = engine.definition
  if (config !== undefined && !configure && !readsDeployments)
    throw new UsageError(
      `The engine ${engine.name} reads no configuration file. Use --set NAME=VALUE. A file of Kafka or NATS needs no --engine.`,
    )
  if (files.length > 1 && !readsDeployments)
    throw new UsageError(`The engine ${engine.name} reads only one configuration file. Pass --config once.`)
  const set = parsePairs(pairs, label)
  const read =
    source && readsDeployments
      ? await readFile(resolved, options, {source, set, nodes, controllers, stored})
      : undefined
  const all = {...read?.settings, ...set}
  const {
    properties,
    settings: own = {},
    notes = [],
  } = configure?.({set: all, file}) ?? split(all, accepts(engine, 'properties'))
  const settings: Partial<NodeSettings> = Object.fromEntries(
    Object.entries(own).map(([name, value]) => [name, typed(name, value, name in set ? label : `${config}:`)]),
  )
  if (word === undefined) return {settings}
  const released = withRelease(word, read?.release)
  const given = {...options, properties: Object.keys(properties).length > 0 ? properties : undefined}
  const chosen: Omit<EngineChoice, 'settings'> = await chooseEngine(released, given).catch(async (error: unknown) => {
    if (!(error instanceof ChronikError)) throw error
    const cause = `The release is from ${config} (${read?.format}); --engine ${word}@VERSION tests its settings on another.`
    const missing = read?.release ? error.reworded({message: `${error.message} ${oneLine(cause)}`}) : error
    // A wrong --binary or --kafka-home is a mistake in the command.
    if (!isDryRun || error.code !== 'CHRONIK_ENGINE_MISSING' || (options.binary ?? options.kafkaHome)) throw missing
    return {engine: engine.name, engineOptions: (await resolveEngine(released, given)).options, missing}
  })
  const origin = {set: Object.keys(set), file: config, notes: [...(read?.notes ?? []), ...notes], ...read?.origin}
  if (chosen.engineOptions && (file || (configure && pairs.length > 0))) chosen.engineOptions.origin = origin
  return {...chosen, settings, layout: read?.layout}
}

/** Settings as for `--set`, divided into the broker's own and chronik's. */
export function splitSettings(
  engine: Engine,
  set: Readonly<Record<string, string>>,
): {properties: Record<string, string>; settings: Partial<NodeSettings>} {
  const {properties, settings = {}} = engine.definition.configure?.({set}) ?? split(set, true)
  const own = Object.entries(settings).map(([name, value]) => [name, typed(name, value, 'settings:')])
  return {properties, settings: Object.fromEntries(own)}
}

async function readFile(
  {engine, options}: Awaited<ReturnType<typeof resolveEngine>>,
  {binary, kafkaHome}: UserOptions,
  request: Pick<FileRequest, 'source' | 'set' | 'stored' | keyof Layout>,
): Promise<FileConfiguration> {
  const {readDeployment} = await import('./deployment/index.ts')
  const {available} = await engine.availability(options)
  // A location that has no broker is reported as such, whatever the file says.
  if (!available && (binary ?? kafkaHome)) await chooseEngine(engine.name, {binary, kafkaHome})
  const installed = available ? await engine.definition.release?.(options) : undefined
  return readDeployment({
    ...request,
    engine: engine.name,
    rules: engine.contract.rules,
    release: (binary ?? kafkaHome) ? installed : options.release,
    defaultRelease: installed,
  })
}

/** What chronik understood of the configuration file, a line each. */
export function fileSummary({engineOptions}: Pick<EngineChoice, 'engineOptions'>): string[] {
  return engineOptions?.origin?.summary ?? []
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
