import {basename} from 'node:path'
import {UsageError} from '../../../base/errors.ts'
import {type GroupName, METADATA_GROUP, type NodeId} from '../../../base/ids.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import type {GroupPlace} from '../../../engines/wal/group.ts'
import {groupPlaces} from '../../../engines/wal/node.ts'
import {sizesOf} from '../../../engines/wal/reread.ts'
import {segmentFiles} from '../../../engines/wal/segments.ts'
import {isSnapshotName} from '../../../engines/wal/snapshot.ts'
import {sanitise} from '../../render/sanitise.ts'
import {tildePath} from '../../status-table.ts'
import type {Inspection} from '../inspector.ts'
import {noLog, type Target, targetsOf} from '../targets.ts'

/** One group's log, and the argument that named it. */
export interface WalSource {
  /** Undefined for a path. */
  node?: NodeId
  /** The data directory, folder or file that holds it. */
  root: string
  place: GroupPlace
  /** The argument is a single file, so the rules for whole groups do not apply. */
  single: boolean
}

/** The WALs that `[NODE|PATH]...` names. The default group is the metadata group, or every group with `allGroups`. */
export function walSources(
  args: readonly string[],
  o: {cluster: string; dir: string; group: GroupName | undefined; allGroups?: boolean},
): WalSource[] {
  const usual = o.allGroups ? undefined : METADATA_GROUP
  const group = o.group ?? usual
  const found = targetsOf(args, o).flatMap(target => {
    if (target.node === undefined) return ofPath(target, o.group, usual)
    const sources = ofNode(target.node, target.path, group)
    if (sources.length === 0 && args.length > 0) throw noLog(`${target.name} of ${o.cluster}`, group)
    return sources
  })
  if (found.length === 0) throw noLog(`Cluster ${o.cluster}`, group)
  return found
}

/** For the commands that have no use for a snapshot file. */
export function segmentSources(inspection: Inspection, allGroups: boolean): WalSource[] {
  const sources = walSources(inspection.targets, {...inspection, allGroups})
  const snapshot = sources.find(({single, root}) => single && isSnapshotName(basename(root)))
  if (snapshot) throw new UsageError(`${sanitise(snapshot.root)} is a snapshot. Name a segment or a directory.`)
  return sources
}

/** `n2`, or the whole path: any part of it may be what identifies the node. */
export function labelOf({node, root}: WalSource): string {
  return node === undefined ? tildePath(root) : `n${node}`
}

/** A version for `readSettled`. */
export function versionOf({place, root, single}: WalSource): string {
  return single ? sizesOf(linkedFiles, root) : sizesOf(linkedFiles, place.dir, place.snapshotDir, `${root}/groups.log`)
}

/**
 * Lists the group's segments again, because a running node creates and deletes them. Unchanged if the group is gone.
 */
export function reloadGroup(source: WalSource): WalSource {
  const {dir, group, segments} = source.place
  if (source.single) {
    const [segment] = segments
    const bytes = linkedFiles.stat(segment.path)?.size ?? 0
    return {...source, place: {...source.place, segments: [{...segment, bytes}]}}
  }
  // Listing the whole data directory for each of its groups would be quadratic.
  const now = segmentFiles(linkedFiles, dir, source.place.partition)
  if (now.length > 0 && source.place.listing !== 'unlisted') return {...source, place: {...source.place, segments: now}}
  const place = groupPlaces(linkedFiles, source.root).find(p => p.group === group && p.dir === dir)
  return place ? {...source, place} : source
}

function ofNode(node: NodeId, root: string, group: GroupName | undefined): WalSource[] {
  return groupPlaces(linkedFiles, root)
    .filter(place => group === undefined || place.group === group)
    .map(place => ({node, root, place, single: false}))
}

function ofPath({name, path: root}: Target, group: GroupName | undefined, usual: GroupName | undefined): WalSource[] {
  const single = linkedFiles.stat(root)?.kind === 'file'
  const all = groupPlaces(linkedFiles, root)
  if (single) return all.map(place => ({root, place, single}))
  const wanted = group ?? (all.some(p => p.group === usual) ? usual : undefined)
  const places = wanted === undefined ? all : all.filter(p => p.group === wanted)
  if (places.length === 0)
    throw new UsageError(`No log segments${wanted ? ` of ${sanitise(wanted)}` : ''} in ${sanitise(name)}.`)
  return places.map(place => ({root, place, single}))
}
