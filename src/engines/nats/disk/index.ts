// A JetStream store: `jetstream/ACCOUNT/streams/NAME` holds a stream, and `jetstream/$SYS/_js_/NAME` a Raft group.
import {join, resolve} from 'node:path'
import {directoriesIn} from '../../../io/node/live-files.ts'
import type {DiskLog, DiskState, LogAddress} from '../../api.ts'
import {META_GROUP, partitionOf} from '../names.ts'
import type {FileFilter} from './blocks.ts'
import {type Assignment, assignmentsInCommand, assignmentsInSnapshot} from './commands.ts'
import {entriesAndMarkers, entriesOf, snapshotsOf, termAndVote} from './raft-group.ts'
import {recordsOf} from './stream.ts'

const INSIDE_STORE = /^(.*)\/[^/]+\/(?:streams|_js_)(?:\/[^/]+(?:\/tav\.idx|\/(?:msgs|snapshots)(?:\/[^/]+)?)?)?$/

/** `path`: the `store_dir`, its `jetstream` directory, or one stream, group or file in it. */
export function readStore(path: string): DiskState {
  const scope = resolve(path)
  const isWanted: FileFilter = file => `${file}/`.startsWith(`${scope}/`) || scope.startsWith(`${file}/`)
  const root = directoriesIn(scope).includes('jetstream')
    ? join(scope, 'jetstream')
    : (INSIDE_STORE.exec(scope)?.[1] ?? scope)
  const raftLog = (dir: string): DiskLog => ({
    hardState: termAndVote(dir, isWanted),
    entries: entriesOf(dir, isWanted),
    entriesFrom: position => entriesAndMarkers(dir, isWanted, position),
    snapshots: snapshotsOf(dir, isWanted),
  })
  const groups = storesIn(root, '_js_')
  const meta = groups.find(({name}) => name === META_GROUP)
  const partitions = new Map<string, LogAddress & DiskLog>()
  const add = (address: LogAddress, log: DiskLog): void => {
    const key = `${address.topic}/${address.partition}`
    partitions.set(key, {...partitions.get(key), ...address, ...log})
  }
  for (const {account, name, dir} of storesIn(root, 'streams'))
    if (isWanted(dir)) add(partitionOf(name, account), {records: recordsOf(dir, isWanted)})
  const streams = meta && streamsByGroup(meta.dir)
  for (const {name, dir} of groups)
    if (name !== META_GROUP && isWanted(dir)) add(streams?.get(name) ?? partitionOf(name), raftLog(dir))
  return {...(meta && isWanted(meta.dir) && raftLog(meta.dir)), partitions: [...partitions.values()]}
}

function storesIn(root: string, kind: string): Array<{account: string; name: string; dir: string}> {
  return directoriesIn(root).flatMap(account =>
    directoriesIn(join(root, account, kind))
      // A stream that is being deleted is first renamed to a hidden directory.
      .filter(name => !name.startsWith('.') && directoriesIn(join(root, account, kind, name)).includes('msgs'))
      .map(name => ({account, name, dir: join(root, account, kind, name)})),
  )
}

/** Only the metadata says which stream a group belongs to. If a name was used again, its newest group counts. */
function streamsByGroup(meta: string): Map<string, LogAddress> {
  const newest = new Map<string, Assignment>()
  const take = (assignments: readonly Assignment[]): void => {
    for (const assignment of assignments) newest.set(`${assignment.account}/${assignment.stream}`, assignment)
  }
  for (const snapshot of snapshotsOf(meta, () => true))
    if ('content' in snapshot) take(assignmentsInSnapshot(snapshot.content))
  for (const entry of entriesOf(meta, () => true))
    if ('commands' in entry) take(entry.commands.flatMap(assignmentsInCommand))
  return new Map([...newest.values()].map(({account, stream, group}) => [group, partitionOf(stream, account)]))
}
