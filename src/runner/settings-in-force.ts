import {majorityOf} from '../base/majority.ts'
import {REDACTED, redacted} from '../base/secrets.ts'
import type {BrokerConfig} from '../client/broker-configs.ts'
import type {Lacks} from '../contracts/capabilities.ts'
import type {EngineRules, FileOrigin, SafeSetting} from '../contracts/engine.ts'
import {brokersOf} from '../contracts/layout.ts'
import {DEFAULT_SETTINGS, type NodeSettings} from '../contracts/node-config.ts'
import type {ClusterSnapshot} from '../contracts/supervisor-protocol.ts'
import {readBrokerSettings, settingNotes} from '../engines/broker-settings.ts'
import {releaseOf} from '../engines/index.ts'
import type {ClusterReport} from '../report/results.ts'
import {accessTo} from '../supervisor/access.ts'
import {readSpec} from '../supervisor/files/spec.ts'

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
  const values = Object.fromEntries(
    Object.entries(found)
      .sort()
      .map(([name, value]) => [name, redacted(name, value)]),
  )
  const brokers = brokersOf(snapshot).length
  const replicas = Number(values[REPLICAS] ?? USUAL_REPLICAS)
  // A small cluster gets its size as the default, which is no choice of the user's. It may grow.
  const firstSize = snapshot.controllers ? brokers : (spec?.voters?.length ?? brokers)
  const isBySize = replicas === firstSize && replicas < USUAL_REPLICAS
  const known = [...(rules.safeSettings ?? []), ...(isBySize ? [] : [REPLICATION])]
  const unread =
    rules.describesConfigs && !configs ? ["The broker's settings could not be read, so they are not checked."] : []
  return {
    values,
    release: spec && (await releaseOf(spec).catch(() => spec.engineOptions?.release)),
    replicas: isBySize ? USUAL_REPLICAS : replicas,
    inSyncMin: Number(values['min.insync.replicas'] ?? snapshot.settings['min.insync.replicas']),
    unsafe: unsafeSettings(known, values, brokers),
    notes: [...settingNotes(configs, spec?.engineOptions), ...unread],
    origin: spec?.engineOptions?.origin,
  }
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

export function settingsReport({values, release, unsafe, notes, origin}: SettingsInForce): Partial<ClusterReport> {
  const risks = unsafe.map(({name, value, risk, safe}) => {
    const edit = origin?.spelled?.[`${name}=${safe}`]
    return `${name}=${value}: ${risk}.${edit ? ` Set ${edit}` : ''}`
  })
  const warnings = [...(origin?.warnings ?? []), ...risks]
  return {
    release,
    settings: Object.keys(values).length > 0 ? values : undefined,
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
