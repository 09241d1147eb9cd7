// The temporary clusters of a run.
import {mkdirSync} from 'node:fs'
import {dirname} from 'node:path'
import type {NodeSettings} from '../base/contracts/node-config.ts'
import {ChronikError, EXIT, systemCode, UsageError} from '../base/errors.ts'
import {makeFolder} from '../base/io/node/make-folder.ts'
import type {ClusterPlace} from '../cluster/supervisor/registry.ts'
import {startLimitMs} from '../cluster/supervisor/start-limit.ts'
import {scratch, type UpRequest} from '../cluster/supervisor/up.ts'
import {accepts, contractOf, engineOf} from '../engines/index.ts'
import {withoutSettings} from '../engines/setting-names.ts'
import {splitSettings} from '../engines/settings.ts'
import type {Lab} from '../lab/api.ts'
import type {NewCluster} from '../lab/new-cluster.ts'
import type {ClusterVariant} from '../search/crash/subjects/cluster/routed-subject.ts'
import type {HostedRun} from './resolved-run.ts'
import {scratchSize} from './suites.ts'

/** Frequent rolls and snapshots. */
const TRACED_SETTINGS: Partial<NodeSettings> = {
  'segment.bytes': 65_536,
  'snapshot.interval.entries': 8,
}

/** The run as if the lab's `brokerSettings` had been given with `--set`, before the user's own. */
export async function withBrokerSettings(run: HostedRun, lab: Lab): Promise<HostedRun> {
  const {brokerSettings = {}} = lab.about.cluster ?? {}
  if (run.cluster || Object.keys(brokerSettings).length === 0) return run
  const engine = await engineOf(run)
  const given = run.engineOptions?.properties
  const {properties, settings} = splitSettings(engine, withoutSettings(brokerSettings, given))
  const [first] = Object.keys(properties)
  if (first !== undefined && !accepts(engine, 'properties'))
    throw new UsageError(`cluster.brokerSettings: the engine ${engine.name} has no setting ${first}.`)
  const engineOptions = {...run.engineOptions, properties: {...properties, ...given}}
  // This throws for a setting that the engine refuses.
  await engine.availability(engineOptions)
  return {...run, engineOptions, settings: {...settings, ...run.settings}}
}

/** `properties`: broker settings that the user's override. */
export function scratchRequest(
  run: HostedRun,
  lab: Lab,
  powerLoss: boolean,
  properties = lab.about.needs?.includes('conformance') ? contractOf(run).rules.conformsWith : undefined,
): Omit<UpRequest, 'place'> {
  const {nodes, controllers} = scratchSize(lab.about, contractOf(run), run.request)
  const {engine, engineOptions: given = {}} = run
  const engineOptions = properties ? {...given, properties: {...properties, ...given.properties}} : given
  return {
    nodes,
    controllers,
    withinMs: startLimitMs({nodes: nodes + controllers, typedMs: run.withinMs}),
    ...(engine ? {engine, engineOptions} : {}),
    ...(run.request.plant ? {plant: run.request.plant} : {}),
    ...(powerLoss ? {disk: 'lossy' as const} : {}),
    settings: {...lab.about.cluster?.settings, ...run.settings},
    seed: run.request.seed,
    wait: true,
  }
}

/** Creates the directory of a cluster that may be kept. It must be new, because it is deleted with that cluster. */
export function claimPlace(place: ClusterPlace): Pick<ClusterPlace, 'name' | 'dir'> {
  makeFolder(dirname(place.dir))
  try {
    mkdirSync(place.dir, {mode: 0o700})
  } catch (error) {
    throw systemCode(error) === 'EEXIST' ? nameInUse(place) : error
  }
  return {name: place.name, dir: place.dir}
}

export function nameInUse({name}: ClusterPlace): ChronikError {
  return new ChronikError(
    'CHRONIK_EXISTS',
    EXIT.labState,
    `Cluster ${name} exists. Choose another name, or remove it.`,
    {
      next: `chronik cluster purge -c ${name}`,
    },
  )
}

/** A cluster for `crashStates`: formatted, and not started. */
export function tracedCluster(
  run: HostedRun,
  lab: Lab,
  variant: ClusterVariant | undefined,
  signal: AbortSignal,
): Promise<NewCluster> {
  const {maintenanceSettings = {}, rules} = contractOf(run)
  const {name, brokerName = ''} = rules.syncsOnlyWith ?? {}
  // The user may have given the fsync setting by its other name.
  const isGiven = (key: string): boolean => key === name && brokerName in (run.engineOptions?.properties ?? {})
  const defaults = Object.entries(variant === 'own timing' ? {} : maintenanceSettings).filter(([key]) => !isGiven(key))
  const request = scratchRequest(run, lab, true, defaults.length > 0 ? Object.fromEntries(defaults) : undefined)
  const links = variant === 'proxies' ? 'relay' : 'direct'
  const size = variant === 'single node' && {nodes: 1, controllers: 0}
  return scratch(
    {...request, ...size, settings: {...TRACED_SETTINGS, links, ...request.settings}, traced: true, signal},
    run.who,
  )
}
