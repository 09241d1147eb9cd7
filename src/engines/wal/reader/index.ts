// The reader of the WAL that docs/internals/formats.md describes.
import {type GroupName, METADATA_GROUP} from '../../../base/ids.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {nodeFiles} from '../../../base/io/node/read-only-files.ts'
import type {EvidenceReader} from '../../disk/evidence-reader.ts'
import {formatOf} from '../../disk/format.ts'
import type {DiskReader} from '../../disk/reader.ts'
import {readWalNodeAndRecords, walRecordsByLog} from '../client-records.ts'
import {deletedTopicIds, groupPlaces, readWalNode} from '../node.ts'
import {type WalLog, walLog} from './log.ts'

export const walReader: DiskReader<WalLog> & {evidence: EvidenceReader} = {
  metadataGroup: METADATA_GROUP,
  recognises: path => formatOf(linkedFiles, path) === 'chronik-wal',
  isNode: path => linkedFiles.stat(`${path}/wal`)?.kind === 'directory' && walReader.recognises(path),
  logsOfNode: logsAt,
  logsAt,
  prefersMetadata: true,
  checkFiles: async (replicas, hint) => (await import('./check-files.ts')).checkFiles(replicas, hint),
  comparer: async () => ({compare: (await import('./compare.ts')).compareReplicas}),
  evidence: {
    logs: (nodeDir, only) => readWalNode(nodeFiles, nodeDir, {only}),
    logsAndRecords: (nodeDir, above, codecs) => ({
      ...readWalNodeAndRecords(nodeFiles, nodeDir, undefined, above, codecs),
      putAside: deletedTopicIds(nodeFiles, nodeDir),
    }),
    recordsByLog: (nodeDir, codecs) => walRecordsByLog(nodeFiles, nodeDir, codecs),
  },
}

function logsAt(root: string, only?: GroupName): WalLog[] {
  const single = linkedFiles.stat(root)?.kind === 'file'
  // The user has chosen a single file, whatever its group is.
  const places = groupPlaces(linkedFiles, root, single ? undefined : only)
  return places.map(place => walLog({root, place, single}))
}
