// A JetStream store: `jetstream/ACCOUNT/streams/NAME` holds a stream, and `jetstream/$SYS/_js_/NAME` a Raft group.
import {basename, dirname, join, resolve} from 'node:path'
import {isWithin} from '../../../base/io/node/linked-files.ts'
import {directoriesIn, filesIn} from '../../../base/io/node/live-files.ts'
import {once} from '../../../base/once.ts'
import type {DiskLog, DiskProblem, DiskState, LogAddress} from '../../api.ts'
import {NO_CACHE} from '../../disk/read-cache.ts'
import {type Peers, VERIFY_WHOLE} from '../../remedies/steps.ts'
import {ACCOUNT, META_GROUP, partitionOf} from '../names.ts'
import {readBackup} from './backup.ts'
import {type FileFilter, messagesOf} from './blocks.ts'
import {type Assignment, assignmentsInCommand, assignmentsInSnapshot} from './commands.ts'
import {nextStartOf} from './diagnosis.ts'
import {groupFiles} from './group-files.ts'
import {type NatsDamage, nextStepsOf, type Stream} from './next-steps.ts'
import {serverOn} from './process.ts'
import {entriesAndMarkers, entriesOf, entryListOf, snapshotsOf, termAndVote} from './raft-group.ts'
import {type FileItem, trustedConfig} from './side-files.ts'
import {StoreScan} from './store-scan.ts'
import {recordListOf, type StreamConfig} from './stream.ts'
import {type Replication, streamFiles} from './stream-files.ts'

const INSIDE_STORE =
  /^(.*)\/[^/]+\/(?:streams|_js_)(?:\/[^/]+(?:\/[^/]+\.(?:idx|inf|sum)|\/(?:msgs|snapshots|obs)(?:\/.+)?)?)?$/

const UNUSED = [
  // NATS removes what interrupted writes, deletions, purges and restores have left.
  /\.tmp$/,
  /\/streams\/\.[^/]+\//,
  /\/(__msgs__|\.snap-staging)\//,
  // It writes the configuration of a Raft group, but never reads it.
  /\/_js_\/[^/]+\/meta\.(inf|sum)$/,
]

/** A stream or a Raft group. */
interface Store {
  scan: StoreScan
  log: DiskLog
  files(): FileItem[]
}

/** `path`: the `store_dir`, its `jetstream` directory, one stream, group or file in it, or a stream's backup. */
export function readStore(path: string, cache = NO_CACHE): DiskState {
  const scope = resolve(path)
  const isWanted: FileFilter = file => `${file}/`.startsWith(`${scope}/`) || scope.startsWith(`${file}/`)
  const root = cache.ofNames('is parent', () => directoriesIn(scope).includes('jetstream'))
    ? join(scope, 'jetstream')
    : (INSIDE_STORE.exec(scope)?.[1] ?? scope)
  const groups = cache.ofNames('groups', () => storesIn(root, '_js_'))
  const streams = cache.ofNames('streams', () => storesIn(root, 'streams'))
  if (groups.length + streams.length === 0) return readBackup(scope) ?? {partitions: []}
  const isClustered = groups.length > 0
  const meta = groups.find(({name}) => name === META_GROUP)
  const names = groups.map(({name}) => name)
  const assigned = meta ? cache.ofPath(meta.dir, names.join('/'), () => assignmentsOf(meta.dir, new Set(names))) : []
  // A stream that is created again gets a new group. Its time of creation differs between replicas.
  const ids = new Map(assigned.map(({account = ACCOUNT, stream, group}) => [`${account}/${stream}`, group]))
  const addresses = new Map(assigned.map(({account, stream, group}) => [group, partitionOf(stream, account)]))
  const replicationOf = (account: string, name: string, dir: string): Replication => {
    const group = groups.find(one => one.name === ids.get(`${account}/${name}`))?.dir
    return {isClustered, group, peers: isClustered ? peersOf(dir, group) : 'none'}
  }
  const stores: Store[] = []
  const open = (dir: string, read: (scan: StoreScan) => [DiskLog, Iterable<FileItem>]): Store => {
    const scan = new StoreScan(dir, isWanted)
    const [log, files] = read(scan)
    stores.push({scan, log, files: once(() => [...files].filter(({file}) => isWanted(file)))})
    return stores.at(-1) as Store
  }
  const openGroup = (dir: string): Store => open(dir, scan => [raftLog(scan), groupFiles(scan)])
  const partitions = new Map<string, {address: LogAddress; parts: Store[]}>()
  const add = (address: LogAddress, store: Store): void => {
    const key = `${address.topic}/${address.partition}`
    partitions.set(key, {address, parts: [...(partitions.get(key)?.parts ?? []), store]})
  }
  for (const {account, name, dir} of streams.filter(({dir}) => isWanted(dir)))
    add(
      partitionOf(name, account),
      open(dir, scan => [
        {records: recordListOf(scan), hasChecksums: true, id: ids.get(`${account}/${name}`)},
        streamFiles(scan, replicationOf(account, name, dir)),
      ]),
    )
  for (const {name, dir} of groups)
    if (name !== META_GROUP && isWanted(dir)) add(addresses.get(name) ?? partitionOf(name), openGroup(dir))
  const isWhole = `${root}/`.startsWith(`${scope}/`)
  const problems = once(() => new Map(stores.map(store => [store.scan, problemsOf(store)])))
  const allStreams = (): Stream[] =>
    streams.map(({account, name, dir}) => {
      const {group, peers} = replicationOf(account, name, dir)
      return {account, name, group, peers, scan: stores.find(({scan}) => scan.dir === dir)?.scan as StoreScan}
    })
  return {
    ...(meta && isWanted(meta.dir) && joined([openGroup(meta.dir)])),
    partitions: [...partitions.values()].map(({address, parts}) => ({...address, ...joined(parts)})),
    isUnused: file => !isWithin(file, root) || UNUSED.some(pattern => pattern.test(file)),
    get nextStart() {
      const next = nextStartOf([...problems().values()].flat())
      return isWhole || next.action === 'refuses-to-start' ? next : undefined
    },
    get nextSteps() {
      if (!isWhole)
        return [...problems().values()].flat().some(one => one.problem !== 'undecoded') ? [VERIFY_WHOLE] : []
      const all = allStreams()
      const damages = [...problems()].flatMap(([{dir}, own]) => own.map(problem => damageOf(problem, dir, all)))
      const unreplicated = all.filter(({peers}) => peers !== 'some').map(({name}) => name)
      const replicated = all.filter(({peers}) => peers !== 'none').map(({name}) => name)
      return nextStepsOf(damages, {dir: scope, broker: serverOn(root), isClustered, unreplicated, replicated})
    },
  }
}

/** For a stream in a cluster. One without other replicas has no Raft group. */
function peersOf(stream: string, group: string | undefined): Peers {
  if (group !== undefined) return 'some'
  const replicas = trustedConfig<StreamConfig>(stream, basename(stream))?.num_replicas
  if (replicas === undefined) return 'unknown'
  return replicas > 1 ? 'some' : 'none'
}

/** `dir`: the stream or the Raft group that has the problem. */
function damageOf(problem: DiskProblem, dir: string, streams: readonly Stream[]): NatsDamage {
  const stream = streams.find(({scan, group}) => dir === scan.dir || dir === group)
  if (!stream) return {...problem, dir, log: dir, of: basename(dir) === META_GROUP ? 'metadata' : 'group'}
  if (problem.file.startsWith(join(dir, 'obs/')))
    return {...problem, dir: dirname(problem.file), stream, of: 'consumer'}
  const of = dir === stream.group ? 'stream group' : dirname(problem.file) === dir ? 'stream' : 'messages'
  return {...problem, dir, stream, of, log: stream.scan.dir}
}

function raftLog(scan: StoreScan): DiskLog {
  const {dir, isWanted} = scan
  return {
    hardState: termAndVote(dir, isWanted),
    entries: entryListOf(scan),
    hasChecksums: true,
    entriesFrom: position => entriesAndMarkers(dir, isWanted, position),
    snapshots: snapshotsOf(dir, isWanted),
  }
}

function joined(parts: readonly Store[]): DiskLog {
  const files = {[Symbol.iterator]: () => parts.flatMap(part => part.files()).values()}
  return Object.assign({files}, ...parts.map(part => part.log))
}

function problemsOf({scan, files}: Store): DiskProblem[] {
  const items = [...scan.summary.problems, ...snapshotsOf(scan.dir, scan.isWanted), ...files()]
  return items.filter(item => 'problem' in item)
}

function storesIn(root: string, kind: string): Array<{account: string; name: string; dir: string}> {
  return directoriesIn(root).flatMap(account =>
    directoriesIn(join(root, account, kind))
      // A stream that is being deleted is first renamed to a hidden directory.
      .filter(name => !name.startsWith('.') && isStore(join(root, account, kind, name)))
      .map(name => ({account, name, dir: join(root, account, kind, name)})),
  )
}

/** A group in memory has no blocks, and no configuration either. */
function isStore(dir: string): boolean {
  return directoriesIn(dir).includes('msgs') || filesIn(dir).includes('meta.inf')
}

/** The metadata says which stream a group belongs to. If a name was used again, its newest existing group counts. */
function assignmentsOf(meta: string, existing: ReadonlySet<string>): Assignment[] {
  const newest = new Map<string, Assignment>()
  const take = (assignments: readonly Assignment[]): void => {
    for (const assignment of assignments) {
      const key = `${assignment.account}/${assignment.stream}`
      if (existing.has(assignment.group) || !existing.has(newest.get(key)?.group ?? '')) newest.set(key, assignment)
    }
  }
  for (const snapshot of snapshotsOf(meta, () => true))
    if ('content' in snapshot) take(assignmentsInSnapshot(snapshot.content))
  for (const entry of entriesOf(
    meta,
    messagesOf(meta, () => true),
  ))
    if ('commands' in entry) take(entry.commands.flatMap(assignmentsInCommand))
  return [...newest.values()]
}
