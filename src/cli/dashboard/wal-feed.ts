import {messageOf} from '../../base/errors.ts'
import {type GroupName, METADATA_GROUP} from '../../base/ids.ts'
import {type ClusterPlace, readCluster} from '../../cluster/supervisor/registry.ts'
import {clusterReader} from '../../engines/find-reader.ts'
import {contractOf} from '../../engines/index.ts'
import type {Feed} from '../tui/host.ts'
import type {RowContent} from '../tui/model.ts'
import {nodeDirs} from '../wal/targets.ts'
import {logFeed} from './log-feed.ts'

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
  const reader = await clusterReader(spec)
  if (!reader) return once({text: ` not available: ${contractOf(spec).lacks?.['disk-reader']}`, tone: 'dim'})
  const wanted = group === METADATA_GROUP ? reader.metadataGroup : group
  return logFeed(
    () => nodeDirs(place.dir),
    dir => reader.logsOfNode(dir, wanted).at(0),
  )
}

function once(row: RowContent): Feed {
  const rows = [row]
  return () => rows.splice(0)
}
