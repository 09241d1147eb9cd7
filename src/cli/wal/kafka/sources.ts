import type {NodeId} from '../../../base/ids.ts'
import {linkedFiles, withoutAliases} from '../../../base/io/node/linked-files.ts'
import {distinct} from '../../../base/lists.ts'
import {logDirPath, readIdentity} from '../../../engines/kafka/disk/log-dir.ts'
import {METADATA_LOG} from '../../../engines/kafka/disk/names.ts'
import {logDirOf} from '../../../engines/kafka/disk/node.ts'
import {type Folder, findFolders} from '../../../engines/kafka/disk/volume.ts'
import type {Inspection} from '../inspector.ts'
import {noLog, targetsOf} from '../targets.ts'
import {distinctNames} from '../text.ts'

/** A directory with Kafka files, and the broker that it belongs to. */
export interface KafkaSource {
  folder: Folder
  /** Undefined for a path. */
  node?: NodeId
  /** The ID in `meta.properties`. */
  broker?: number
  /** `n2`, or the log directory and its broker ID. */
  label: string
}

/** The folders that the user named. `ofNode`: which logs of a node are meant if no topic is given. */
export function kafkaSources(inspection: Inspection, ofNode: 'all' | 'metadata'): KafkaSource[] {
  const asked = inspection.group?.replace(/\/(\d+)$/, '-$1')
  const defaultLog = ofNode === 'metadata' ? METADATA_LOG : undefined
  const found = targetsOf(inspection.targets, inspection).flatMap(({name, node, path}) => {
    const wanted = asked ?? (node === undefined ? undefined : defaultLog)
    const all = eachOnce(findFolders(linkedFiles, node === undefined ? path : (logDirOf(linkedFiles, path) ?? path)))
    const folders = all.filter(folder => wanted === undefined || folder.name === wanted)
    if (folders.length === 0 && inspection.targets.length > 0) throw noLog(name, wanted)
    return folders.map(folder => ({folder, node}))
  })
  if (found.length === 0) throw noLog(`Cluster ${inspection.cluster}`, asked ?? defaultLog)
  const nameOf = distinctNames(found.filter(({node}) => node === undefined).map(({folder}) => logDirPath(folder)))
  return found.map(({folder, node}) => {
    const logDir = logDirPath(folder)
    const broker = readIdentity(linkedFiles, logDir).brokerId
    const name = node === undefined ? nameOf(logDir) : `n${node}`
    return {folder, node, broker, label: broker === undefined || broker === node ? name : `${name} (broker ${broker})`}
  })
}

/** A link beside a log directory leads to the same folders again. */
function eachOnce(folders: readonly Folder[]): Folder[] {
  const logDirs = new Set(withoutAliases(distinct(folders.map(logDirPath))))
  return folders.filter(folder => logDirs.has(logDirPath(folder)))
}
