// What `cluster up --dry-run` prints.
import {join} from 'node:path'
import {brokersOf, rolesOf} from '../../base/contracts/layout.ts'
import {DEFAULT_SETTINGS, type NodeSettings} from '../../base/contracts/node-config.ts'
import {redacted} from '../../base/secrets.ts'
import {derivedSettings} from '../../engines/defined/derived-settings.ts'
import {nodeOf} from '../../engines/defined/node.ts'
import {accepts, contractOf, engineOf} from '../../engines/index.ts'
import {clientHostOf} from './files/client-host.ts'
import {nodeConfigs} from './files/plan.ts'
import type {ClusterSpec} from './files/spec.ts'

type SettingName = keyof NodeSettings

const REPLICAS = 'default.replication.factor'

export async function planLines(plan: ClusterSpec, dir: string): Promise<string[]> {
  const client = contractOf(plan).lacks?.['kafka-protocol'] ? 'client' : 'kafka'
  const {notes = [], warnings = []} = plan.engineOptions?.origin ?? {}
  const nodes = plan.nodes.map(n => {
    const listeners = rolesOf(plan, n.id).map(role =>
      role === 'broker' ? `${client} ${clientHostOf(plan).advertised}:${n.kafkaPort}` : `raft 127.0.0.1:${n.raftPort}`,
    )
    return [`n${n.id}`, ...listeners, join(dir, `node${n.id}`)].join('  ')
  })
  const settings = Object.entries(await settingsOf(plan, dir))
  return [
    ...nodes,
    ...settings.map(([name, value]) => `set ${name}=${redacted(name, String(value))}`),
    ...notes,
    ...warnings,
  ]
}

/** What the engine gets, without each node's identity and addresses. */
async function settingsOf(plan: ClusterSpec, dir: string): Promise<object> {
  const {engineOptions: options = {}, settings} = plan
  const engine = await engineOf(plan)
  if (accepts(engine, 'settings')) return {...settings, ...options.properties}
  const {definition} = engine
  const config = nodeConfigs(dir, plan, dir).find(({node}) => !plan.controllers?.includes(node))
  if (!config) return options.properties ?? {}
  const node = nodeOf(definition, config, {dir, options})
  const only = (names: SettingName[]): object => Object.fromEntries(names.map(name => [name, settings[name]]))
  const changed = (Object.keys(settings) as SettingName[]).filter(name => settings[name] !== DEFAULT_SETTINGS[name])
  if (definition.sharedSettings)
    return {...only(changed.filter(name => name === 'timing' || name === 'links')), ...definition.sharedSettings(node)}
  const hasEffect = async (name: SettingName): Promise<boolean> => {
    // chronik applies these itself. The `command` of an engine file may write files, so it is not called.
    if (name === 'links' || (name === REPLICAS && settings[name] !== brokersOf(plan).length) || options.file)
      return true
    const without = {...settings, [name]: DEFAULT_SETTINGS[name]}
    // An engine may refuse the default, such as three replicas on one node.
    return (await derivedSettings(definition, node, without).catch(() => [name])).length > 0
  }
  const effects = await Promise.all(changed.map(hasEffect))
  return {...only(changed.filter((_, at) => effects[at])), ...options.properties}
}
