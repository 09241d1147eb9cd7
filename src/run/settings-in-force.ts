import type {Lacks} from '../base/contracts/capabilities.ts'
import type {EngineRules, FileOrigin, SafeSetting} from '../base/contracts/engine.ts'
import {brokersOf} from '../base/contracts/layout.ts'
import {DEFAULT_SETTINGS, type NodeSettings} from '../base/contracts/node-config.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {majorityOf} from '../base/majority.ts'
import {REDACTED, redacted} from '../base/secrets.ts'
import {accessTo} from '../cluster/supervisor/access.ts'
import {nodeConfigs} from '../cluster/supervisor/files/plan.ts'
import {readSpec} from '../cluster/supervisor/files/spec.ts'
import {readBrokerSettings, settingNotes} from '../engines/broker-settings.ts'
import {derivedSettings} from '../engines/defined/derived-settings.ts'
import {nodeOf} from '../engines/defined/node.ts'
import {accepts, engineOf, releaseOf} from '../engines/index.ts'
import type {ClusterReport, GivenSettings} from '../lab/results.ts'
import type {BrokerConfig} from '../protocol/client/broker-configs.ts'

const REPLICAS = 'default.replication.factor'
const USUAL_REPLICAS = DEFAULT_SETTINGS[REPLICAS]

const REPLICATION: SafeSetting = {
  name: REPLICAS,
  safe: USUAL_REPLICAS,
  protects: 'records',
  risk: 'one failed node can stop writes or lose records',
}

export type UnsafeSetting = SafeSetting & {value: string}

export interface SettingsInForce {
  /** From the broker if it describes them, otherwise as they were given. Secrets are redacted. */
  values: Record<string, string>
  /** For the report: without those of chronik's settings that the broker never sees. */
  given: GivenSettings
  release?: string
  /** The replication factor of the workload's topics. */
  replicas: number
  inSyncMin: number
  unsafe: UnsafeSetting[]
  notes: string[]
  origin?: Partial<FileOrigin>
}

export async function settingsInForce(snapshot: ClusterSnapshot, rules: EngineRules): Promise<SettingsInForce> {
  const spec = readSpec(snapshot.dir)
  const configs = rules.describesConfigs ? await readBrokerSettings(snapshot, accessTo(snapshot)) : undefined
  const found = configs
    ? described(configs, rules)
    : {...changed(snapshot.settings), ...spec?.engineOptions?.properties}
  const values = sortedAndRedacted(found)
  const brokers = brokersOf(snapshot).length
  const replicas = Number(values[REPLICAS] ?? USUAL_REPLICAS)
  // A small cluster gets its size as the default, which is no choice of the user's. It may grow.
  const firstSize = snapshot.controllers ? brokers : (spec?.voters?.length ?? brokers)
  const isBySize = replicas === firstSize && replicas < USUAL_REPLICAS
  const known = [...(rules.safeSettings ?? []), ...(isBySize ? [] : [REPLICATION])]
  const unread =
    rules.describesConfigs && !configs ? ["The broker's settings could not be read, so they are not checked."] : []
  const given = configs ? {settings: values} : await givenSettings(snapshot, {isRunning: true})
  // Any broker gets it when the workload creates a topic.
  if (REPLICAS in values && !isBySize) given.settings = {...given.settings, [REPLICAS]: values[REPLICAS]}
  return {
    values,
    given,
    release: spec && (await releaseOf(spec).catch(() => spec.engineOptions?.release)),
    replicas: isBySize ? USUAL_REPLICAS : replicas,
    inSyncMin: Number(values['min.insync.replicas'] ?? snapshot.settings['min.insync.replicas']),
    unsafe: unsafeSettings(known, values, brokers),
    notes: [...settingNotes(configs, spec?.engineOptions), ...unread],
    origin: spec?.engineOptions?.origin,
  }
}

/** The settings of a cluster of the crash search, which has not been started. `first`: those of the lab's own. */
export async function searchSettings(snapshot: ClusterSnapshot, first: GivenSettings): Promise<GivenSettings> {
  const {settings: own = {}, derived} = await givenSettings(snapshot, {isRunning: false})
  const searchOnly = Object.keys(own).filter(name => own[name] !== first.settings?.[name])
  // A broker that describes its settings has listed those that were derived for the first cluster.
  const others = Object.entries(first.settings ?? {}).filter(
    ([name]) => !derived?.some(line => line.startsWith(`${name}=`)),
  )
  return withoutEmpty({settings: sortedAndRedacted({...Object.fromEntries(others), ...own}), derived, searchOnly})
}

async function givenSettings(snapshot: ClusterSnapshot, {isRunning}: {isRunning: boolean}): Promise<GivenSettings> {
  const {dir, attached} = snapshot
  const spec = readSpec(dir)
  const options = spec?.engineOptions ?? {}
  const settings = sortedAndRedacted(options.properties ?? {})
  if (!spec || attached || Object.keys(changed(snapshot.settings)).length === 0) return {settings}
  const engine = await engineOf(spec)
  if (accepts(engine, 'settings'))
    return {settings: sortedAndRedacted({...changed(snapshot.settings), ...options.properties})}
  const {definition} = engine
  // A user's `command` may prepare a start, for example by removing a lock file, which would harm a running node.
  const launch = isRunning && options.file ? {...definition, command: undefined} : definition
  const config = nodeConfigs(dir, spec, dir).find(({node}) => !spec.controllers?.includes(node))
  const node = config && nodeOf(definition, config, {dir, options})
  // An engine may refuse the defaults, such as three replicas on one node.
  return {settings, derived: node && (await derivedSettings(launch, node, DEFAULT_SETTINGS).catch(() => undefined))}
}

function sortedAndRedacted(values: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values)
      .sort()
      .map(([name, value]) => [name, redacted(name, value)]),
  )
}

function withoutEmpty(given: GivenSettings): GivenSettings {
  return Object.fromEntries(Object.entries(given).filter(([, part = []]) => Object.keys(part).length > 0))
}

/** A number is a minimum count of replicas, which a cluster of one or two brokers is not held to. */
export function unsafeSettings(
  known: readonly SafeSetting[],
  values: Record<string, string>,
  brokers: number,
): UnsafeSetting[] {
  return known.flatMap(setting => {
    const value = values[setting.name]
    if (value === undefined) return []
    const {safe} = setting
    const isUnsafe = typeof safe === 'number' ? brokers >= USUAL_REPLICAS && Number(value) < safe : value !== safe
    return isUnsafe ? {...setting, value} : []
  })
}

/** Those that are not at their default, and those that decide what the broker promises. */
function described(configs: readonly BrokerConfig[], {safeSettings = []}: EngineRules): Record<string, string> {
  const shown = configs.filter(c => c.isKnown && (!c.isDefault || safeSettings.some(({name}) => name === c.name)))
  return Object.fromEntries(shown.map(({name, value}) => [name, value ?? REDACTED]))
}

function changed(settings: NodeSettings): Record<string, string> {
  const entries = Object.entries(settings).filter(
    ([name, value]) => value !== DEFAULT_SETTINGS[name as keyof NodeSettings],
  )
  return Object.fromEntries(entries.map(([name, value]) => [name, String(value)]))
}

export function settingsReport({given, release, unsafe, notes, origin}: SettingsInForce): Partial<ClusterReport> {
  const risks = unsafe.map(({name, value, risk, safe}) => {
    const edit = origin?.spelled?.[`${name}=${safe}`]
    return `${name}=${value}: ${risk}.${edit ? ` Set ${edit}` : ''}`
  })
  const warnings = [...(origin?.warnings ?? []), ...risks]
  return {
    release,
    ...withoutEmpty(given),
    warnings: warnings.length > 0 ? warnings : undefined,
    notes: notes.length > 0 ? notes : undefined,
  }
}

/** Suites must not expect writes without a broker if the settings rule that out. */
export function lacksOfSettings(
  {replicas, inSyncMin}: Pick<SettingsInForce, 'replicas' | 'inSyncMin'>,
  {acksFromIsr}: EngineRules,
): Lacks {
  if (replicas > Math.max(inSyncMin, acksFromIsr ? 1 : majorityOf(replicas))) return {}
  const reason = `a write needs every replica: ${REPLICAS}=${replicas}, min.insync.replicas=${inSyncMin}`
  return {failover: reason, 'broker-failover': reason}
}
