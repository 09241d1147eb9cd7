import {posix} from 'node:path'
import {
  DEFAULT_METADATA_GROUP,
  type DeclaredCapability,
  type DurabilityRules,
  type EngineContract,
  type EngineRules,
} from '../../base/contracts/engine.ts'
import {WORKLOAD_NAMES} from '../../base/contracts/workload-names.ts'
import type {Durability} from '../api.ts'
import {type Definition, hasOwnClient} from './definition.ts'
import {dataFolderOf} from './node.ts'

/** A broker that chronik does not know gets no exception: acks=all means fsynced on a majority. */
export const DEFAULT_RULES: EngineRules = {
  cutsAndFetchesAgain: false,
  highWatermarkMayLag: false,
  loadAcks: 'all',
  leaderWithinMs: 30_000,
}

const NO_MEMBERSHIP = 'the engine has no `membership`'

/** Derives the contract from the fields that a definition has. */
export function contractFor(definition: Definition): EngineContract {
  const {durability, damage, maxNodes} = definition
  const {cannot, ...quirks} = definition.quirks ?? {}
  return {
    metadataGroup: definition.metadataGroup ?? DEFAULT_METADATA_GROUP,
    acknowledged: describeDurability(durability),
    cannot: {...unsupportedFaults(definition), ...cannot},
    offers: declaredBy(definition),
    crashPoints: definition.crashPoints?.points,
    lacks: lackedBy(definition),
    damage: damage?.map(pattern => posix.join(dataFolderOf(definition), pattern)),
    maintenanceSettings: definition.maintenanceSettings,
    hasGeneratedCalls: definition.generatedCalls && true,
    maxNodes,
    minNodes: definition.minNodes,
    separateControllers: definition.separateControllers,
    lightweight: definition.lightweight,
    sharedClock: sharedClockOf(definition),
    skipsIdleTime: definition.skipsIdleTime,
    ...quirks,
    rules: {
      ...DEFAULT_RULES,
      // Raft does not require that an isolated leader steps down.
      leadsWithoutQuorum: true,
      catchesUpByIsr: !hasOwnClient(definition) || definition.partitions !== undefined,
      ...durabilityRules(durability),
      ...definition.rules,
    },
  }
}

function sharedClockOf({intercept}: Definition): true | {whyNot: string} {
  if (intercept === false) return {whyNot: 'the engine sets `intercept: false`'}
  return (process.platform === 'linux' && process.arch === 'x64') || {whyNot: "chronik's clock needs Linux on x64"}
}

function unsupportedFaults(definition: Definition): EngineContract['cannot'] {
  const {crashPoints, membership, plants, reconfiguration, repair, setClock, simulatedDisk, transferLeadership} =
    definition
  const clock = sharedClockOf(definition)
  return {
    ...(!simulatedDisk && {disk: 'the file operations of this broker are intercepted only with --disk lossy'}),
    ...(!setClock && clock !== true && {clock: `${clock.whyNot}, and the engine has no \`setClock\``}),
    ...(!crashPoints && {'crash-points': 'the engine has no `crashPoints`'}),
    ...(!plants && {plants: 'the engine has no `plants`'}),
    ...(!repair && {repair: 'the engine has no `repair`'}),
    ...(!membership && !reconfiguration && {members: NO_MEMBERSHIP}),
    ...(!transferLeadership && {transfer: 'the engine has no `transferLeadership`'}),
  }
}

function declaredBy({disk, reconfiguration, repair, reports = [], simulatedDisk}: Definition): DeclaredCapability[] {
  const declared: DeclaredCapability[] = [...reports]
  if (simulatedDisk) declared.push('simulated-disk')
  if (reconfiguration) declared.push('reconfiguration')
  if (disk === 'chronik-wal' && repair) declared.push('wal-format')
  return declared
}

function durabilityRules(durability: Durability): DurabilityRules {
  const {acknowledged, replicas, metadata, fsyncsVotesSince, fsyncSetting, safeSettings} = durability
  return {
    acksBeforeFsync: acknowledged === 'in-page-cache',
    createsBeforeFsync: metadata === 'in-page-cache' || undefined,
    fsyncsVotesSince,
    acksFromIsr: replicas === 'isr' || undefined,
    syncsOnlyWith: fsyncSetting,
    safeSettings,
  }
}

function describeDurability({acknowledged, replicas, fsyncSetting: setting}: Durability): string {
  const where = acknowledged === 'fsynced' ? 'fsynced to the disks' : 'in the page caches'
  const fsync = setting ? `; with ${setting.name}=${setting.value} fsynced there first` : ''
  return `${where} of ${replicas === 'isr' ? 'the in-sync replicas' : 'a majority of the replicas'}${fsync}`
}

function lackedBy(definition: Definition): EngineContract['lacks'] {
  const {state, isLeader, partitions, monitor, disk, damage, client, workloads, unsupported} = definition
  const isOwn = hasOwnClient(definition)
  const hasLog = !isOwn || client !== undefined
  const withoutClient = isOwn ? WORKLOAD_NAMES.filter(name => !workloads?.[name]) : []
  const noState = state || monitor ? undefined : 'the engine has no `state`'
  const noLog = hasLog ? undefined : 'the engine has no `client` for a log with offsets'
  const noDisk = disk ? undefined : 'the engine has no `disk`'
  const all: EngineContract['lacks'] = {
    ...unsupported,
    removal: workloads?.removal ? undefined : unsupported?.['delete-records'],
    administration: isOwn ? undefined : (unsupported?.['delete-topics'] ?? unsupported?.groups),
    ...Object.fromEntries(withoutClient.map(name => [name, `the engine has no \`workloads.${name}\``])),
    'raft-state': noState,
    // The traffic shows a leader only if there is one Raft group.
    leader: isLeader || (isOwn && !partitions) ? undefined : noState && 'the engine has no `state` or `isLeader`',
    'partition-leaders': isOwn && !partitions ? 'the engine has no `partitions`' : undefined,
    'recovered-state': noState,
    'disk-reader': noDisk,
    // Whether a reader gives these is known only once it has run.
    'disk-entries': noDisk,
    'disk-records': noDisk ?? noLog,
    'disk-details': noDisk ?? 'the disk reader does not show segments and encoded payloads',
    damage: damage ? undefined : 'the engine has no `damage`',
    'kafka-protocol': isOwn ? "the engine has a client of its own, in place of Kafka's protocol" : undefined,
    offsets: noLog,
    'repeatable-reads':
      hasLog || workloads?.kv
        ? undefined
        : 'a read consumes the messages of a queue, and the engine has no `client` or `workloads.kv`',
  }
  return Object.fromEntries(Object.entries(all).filter(([, reason]) => reason !== undefined))
}
