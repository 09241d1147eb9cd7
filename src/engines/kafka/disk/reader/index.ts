// The reader of Apache Kafka's log directories.
import {join} from 'node:path'
import type {GroupName} from '../../../../base/ids.ts'
import {linkedFiles, withoutAliases} from '../../../../base/io/node/linked-files.ts'
import {distinct} from '../../../../base/lists.ts'
import type {EvidenceReader} from '../../../disk/evidence-reader.ts'
import {formatOf} from '../../../disk/format.ts'
import type {DiskReader} from '../../../disk/reader.ts'
import {CLUSTER_METADATA} from '../../contract.ts'
import {logDirPath, readIdentity} from '../log-dir.ts'
import {isKafkaNode, logDirOf} from '../node.ts'
import {type Folder, findFolders, listFolder} from '../volume.ts'
import {kafkaEvidence} from './evidence.ts'
import {type KafkaLog, kafkaLog} from './log.ts'

export const kafkaReader: DiskReader<KafkaLog> & {evidence: EvidenceReader} = {
  metadataGroup: CLUSTER_METADATA,
  recognises: path => formatOf(linkedFiles, path) === 'kafka',
  isNode: path => isKafkaNode(linkedFiles, path),
  logsOfNode(nodeDir, only) {
    const logDir = logDirOf(linkedFiles, nodeDir) ?? nodeDir
    if (only === undefined) return logsIn(nodeDir, findFolders(linkedFiles, logDir))
    // A broker may have thousands of partitions, so the usual folder is tried first.
    const usual = listFolder(linkedFiles, join(logDir, folderNameOf(only)))
    return logsIn(nodeDir, usual.kind === 'partition' ? [usual] : findFolders(linkedFiles, logDir), only)
  },
  logsAt: (path, only) => logsIn(path, findFolders(linkedFiles, path), only),
  // It also finds partitions that were copied without their log directory.
  readsFoldersOfNodes: true,
  checkFiles: async replicas => (await import('./check-files.ts')).checkFiles(replicas),
  comparer: async all => (await import('./compare.ts')).comparer(all),
  evidence: kafkaEvidence,
}

function logsIn(root: string, folders: readonly Folder[], only?: GroupName): KafkaLog[] {
  // A link beside a log directory leads to the same folders again.
  const logDirs = withoutAliases(distinct(folders.map(logDirPath)))
  const owners = new Map(logDirs.map(dir => [dir, {dir, id: readIdentity(linkedFiles, dir).brokerId}]))
  return folders.flatMap(folder => {
    const owner = owners.get(logDirPath(folder))
    return owner && (only === undefined || folder.name === folderNameOf(only)) ? kafkaLog(root, folder, owner) : []
  })
}

function folderNameOf(group: GroupName): string {
  return group.replace(/\/(\d+)$/, '-$1')
}
