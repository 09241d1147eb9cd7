import {UsageError} from '../base/errors.ts'
import {nearest} from '../base/nearest.ts'
import {wholeNumber} from '../base/units.ts'
import type {EngineName, EngineOptions} from '../contracts/engine.ts'
import {DEFAULT_SETTINGS, type NodeSettings} from '../contracts/node-config.ts'
import {accepts, chooseEngine, resolveEngine, type UserOptions} from './index.ts'

/** Where -1 is no bound. */
const UNBOUNDED = new Set(['retention.ms', 'retention.bytes'])

/** What is a word, and which. */
const WORDS: Readonly<Record<string, readonly string[]>> = {
  timing: ['normal', 'calm'],
  links: ['relay', 'direct'],
  acls: ['off', 'kept', 'enforced'],
  'wal.profile': Object.keys({low: 0, medium: 0, high: 0, ultra: 0} satisfies Record<NodeSettings['wal.profile'], 0>),
}

const listed = (words: readonly string[]): string => `${words.slice(0, -1).join(', ')} or ${words[words.length - 1]}`

export interface EngineChoice {
  engine?: EngineName
  engineOptions?: EngineOptions
  settings: Partial<NodeSettings>
}

/**
 * An engine with the user's NAME=VALUE pairs, split into chronik's settings and the broker's own properties. Throws if
 * it is not installed. `label` introduces a pair in error messages.
 */
export async function configuredEngine(
  word: string | undefined,
  options: UserOptions,
  pairs: readonly string[],
  label = '--set',
): Promise<EngineChoice> {
  const {engine} = await resolveEngine(word, options)
  const own = accepts(engine, 'properties') ? unknownSettings(pairs) : {}
  const settings = settingsOf(
    pairs.filter(pair => !Object.hasOwn(own, pair.slice(0, pair.indexOf('=')))),
    label,
  )
  if (word === undefined) return {settings}
  const properties = Object.keys(own).length > 0 ? own : undefined
  return {...(await chooseEngine(word, {...options, properties})), settings}
}

/**
 * `--set K=V`…: defaults of the engine and of topics. Unknown names and values are refused before anything is created.
 */
function settingsOf(pairs: readonly string[], label: string): Partial<NodeSettings> {
  const settings = new Map<string, unknown>()
  for (const pair of pairs) {
    const cut = pair.indexOf('=')
    if (cut <= 0) throw new UsageError(`${label} ${pair}: expected NAME=VALUE`)
    const name = pair.slice(0, cut)
    if (settings.has(name)) throw new UsageError(`${label} ${name} is given twice`)
    settings.set(name, typed(name, pair.slice(cut + 1), label))
  }
  return Object.fromEntries(settings) as Partial<NodeSettings>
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
  const words = WORDS[name]
  if (words) {
    if (!words.includes(value)) throw new UsageError(`${label} ${name}=${value}: expected ${listed(words)}`)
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

/** Those of the pairs that are no setting of chronik, by their names: an engine may have them. */
function unknownSettings(pairs: readonly string[]): Record<string, string> {
  const found: Record<string, string> = {}
  for (const pair of pairs) {
    const cut = pair.indexOf('=')
    const name = pair.slice(0, Math.max(cut, 0))
    if (cut > 0 && !Object.hasOwn(DEFAULT_SETTINGS, name) && /^[a-z][\w.]{1,100}$/.test(name))
      found[name] = pair.slice(cut + 1)
  }
  return found
}
