import {messageOf} from '../../base/errors.ts'
import {type GroupName, METADATA_GROUP} from '../../base/ids.ts'
import {nodeFiles} from '../../base/io/node/read-only-files.ts'
import {type ClusterPlace, readCluster} from '../../cluster/supervisor/registry.ts'
import {formatOfNode} from '../../engines/disk-format.ts'
import {ownDiskReader} from '../../engines/find-reader.ts'
import {contractOf} from '../../engines/index.ts'
import type {Feed} from '../tui/host.ts'
import type {RowContent} from '../tui/model.ts'
import {nodeDirs} from '../wal/targets.ts'
import {decodedItems, kafkaBatches} from './log-items.ts'
import {raftFeed} from './raft-feed.ts'
import {rereadFeed} from './reread-feed.ts'

/** The WAL pane's rows for a group, on any engine. It is empty until the engine's reader has loaded. */
export function walFeed(place: ClusterPlace, group: GroupName): Feed {
  let feed: Feed | undefined
  void open(place, group)
    .catch(error => once({text: ` ${messageOf(error)}`, tone: 'bad'}))
    .then(opened => {
      feed = opened
    })
  return isShown => feed?.(isShown) ?? []
}

async function open(place: ClusterPlace, group: GroupName): Promise<Feed> {
  const {spec} = readCluster(place)
  if (!spec) return () => []
  const whyNot = contractOf(spec).lacks?.['disk-reader']
  if (whyNot) return once({text: ` not available: ${whyNot}`, tone: 'dim'})
  const dirs = (): ReturnType<typeof nodeDirs> => nodeDirs(place.dir)
  const partition = group === METADATA_GROUP ? undefined : group
  const reader = await ownDiskReader(spec)
  if (reader) return rereadFeed(dirs, (dir, from) => decodedItems(reader, dir, partition, from))
  // The format is known once a node has files.
  let feed: Feed | undefined
  return isShown => {
    const format = feed ? undefined : [...dirs().values()].map(dir => formatOfNode(nodeFiles, dir)).find(Boolean)
    if (format)
      feed = format === 'kafka' ? rereadFeed(dirs, dir => kafkaBatches(dir, partition)) : raftFeed(place, group)
    return feed?.(isShown) ?? []
  }
}

function once(row: RowContent): Feed {
  const rows = [row]
  return () => rows.splice(0)
}
