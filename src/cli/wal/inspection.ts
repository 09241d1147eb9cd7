// What the user asked to inspect, and the logs that this stands for.
import {join} from 'node:path'
import type {GroupName} from '../../base/ids.ts'
import type {DecodedLog, DiskReader, Replica} from '../../engines/disk/reader.ts'
import type {Absent} from '../../engines/disk/results.ts'
import {distinctNames} from '../../engines/disk/text.ts'
import {noLog, type Target} from './targets.ts'

export interface Inspection {
  reader: DiskReader
  targets: readonly Target[]
  /** Nodes that the arguments include, but that have no files to read. */
  absent?: readonly Absent[]
  /** From `--topic` and `--partition`. */
  group?: GroupName
  asJson: boolean
  colour?: boolean
  out(text: string): void
  json(value: unknown): void
  /** Adds the flag that selects this cluster to a suggested command. The nodes of a stored run get none. */
  hint?(command: string): string | undefined
}

type Choice = Pick<Inspection, 'reader' | 'targets' | 'group'>

/**
 * The logs of the targets. Without a topic, `default` takes the metadata log of a node, and usually all logs of a path.
 * Throws if no target has a log, or if one that the user has typed has none.
 */
export function replicasOf({reader, targets, group}: Choice, scope: 'all' | 'default'): Replica[] {
  const found = targets.flatMap(target => {
    const {name, node, path, isTyped} = target
    const only = group ?? (scope === 'default' && node !== undefined ? reader.metadataGroup : undefined)
    const all = logsOf(reader, target, only)
    if (all.length === 0 && isTyped) throw noLog(name, only)
    const mayPrefer = scope === 'default' && reader.prefersMetadata
    const preferred = mayPrefer ? all.filter(log => log.group === reader.metadataGroup) : []
    return (preferred.length > 0 ? preferred : all).map(log => ({log, label: name, node, path}))
  })
  if (found.length === 0) throw noLog(targets[0].name, group)
  return withOwners(found)
}

export function logsOf(
  reader: DiskReader,
  {node, path}: Pick<Target, 'node' | 'path'>,
  only?: GroupName,
): DecodedLog[] {
  return node === undefined ? reader.logsAt(path, only) : reader.logsOfNode(path, only)
}

/** The log as it is now. Undefined if the node has removed it. */
export function reopened(reader: DiskReader, replica: Replica): DecodedLog | undefined {
  return replica.log.reopen?.() ?? logsOf(reader, replica, replica.log.group).at(0)
}

/** The absolute path of one of a replica's files. */
export function pathOf({path}: Pick<Replica, 'path'>, file: string): string {
  return join(path, file)
}

export function logName({folderName, group}: DecodedLog): string {
  return folderName ?? group
}

/** Names each log after the node that it belongs to, where one path can hold several. */
function withOwners(replicas: readonly Replica[]): Replica[] {
  const ofPaths = replicas.filter(({node}) => node === undefined)
  const nameOf = distinctNames(ofPaths.flatMap(({log}) => log.owner?.dir ?? []))
  return replicas.map(replica => {
    const {
      node,
      log: {owner},
    } = replica
    if (!owner) return replica
    const name = node === undefined ? nameOf(owner.dir) : replica.label
    return {...replica, label: owner.id === undefined || owner.id === node ? name : `${name} (broker ${owner.id})`}
  })
}
