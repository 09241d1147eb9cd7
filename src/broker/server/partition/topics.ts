import {pMapSettled} from 'p-map'
import {fromUtf8, utf8} from '../../../base/bytes.ts'
import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import {REBUILD_FILE} from '../../../base/contracts/rebuild.ts'
import {isDiskFull} from '../../../base/errors.ts'
import {groupName, isTopicName, keepsValues, type NodeId, topicFolder, topicInFolder} from '../../../base/ids.ts'
import {pause} from '../../../base/io/pause.ts'
import type {Io} from '../../../base/io/ports.ts'
import {isUnreadable, UNREADABLE} from '../../wal/read-error.ts'
import {readFile} from '../../wal/segment-reader.ts'
import type {WalDamage} from '../../wal/types.ts'
import type {Groups} from '../group/groups.ts'
import type {MetadataImage, Topic} from '../metadata/image.ts'
import type {BrokerParts} from '../parts.ts'
import {compacts} from './compaction-rule.ts'
import {type PartitionHost, PartitionReplica} from './partition.ts'

/** Enough replicas to share directory syncs. A thousand half-opened ones would only burden the garbage collector. */
const OPENING_MAX = 48

/** How soon a full disk is tried again. */
const FULL_RETRY_MS = 200
/** The suffix of a deleted topic's directory. */
const ASIDE = /\.deleted-[^/]+$/

interface OpenTopic {
  id: string
  folder: string
  replicas: Map<number, PartitionReplica>
  /** The partitions that a reassignment removed from this node. */
  former: ReadonlySet<number>
}

/**
 * Reconciles the replicas on this node's disk with the metadata. It compares the disk with the whole image rather than
 * with single commands, and makes one change at a time. A directory whose topic id differs from the image's is neither
 * opened nor removed. It is renamed aside only once the deletion of that id is committed.
 */
export class Topics {
  readonly #io: Io
  readonly #config: NodeConfig
  readonly #groups: Groups
  readonly #image: MetadataImage
  readonly #host: PartitionHost
  readonly #parts: Pick<BrokerParts, 'partition' | 'metadata'>
  #looked = false
  /** By topic name. The id is separate because there may be no replicas, when all are refused for their damage. */
  readonly #open = new Map<string, OpenTopic>()
  /** Topics by id all of whose replicas on this node are open or refused; the value says which replicas these are. */
  readonly #complete = new Map<string, string>()
  /** Directories that were moved aside by earlier processes. */
  #aside: string[] | undefined
  /** Folders of topics that earlier processes left, as long as this one has neither opened nor moved them. */
  #inherited: Set<string> | undefined
  /** The number of deleted topics when those directories were last checked. */
  #deletedSeen = 0
  #full = false
  #running = false
  #again = false
  #stopped = false

  constructor(
    io: Io,
    config: NodeConfig,
    groups: Groups,
    image: MetadataImage,
    host: PartitionHost,
    parts: Pick<BrokerParts, 'partition' | 'metadata'>,
  ) {
    this.#parts = parts
    this.#io = io
    this.#config = config
    this.#groups = groups
    this.#image = image
    this.#host = host
  }

  /**
   * Only for the topic that has this name now: replicas that another topic left under the name do not count, even
   * before they are moved aside.
   */
  replica(topic: string, partition: number): PartitionReplica | undefined {
    const open = this.#open.get(topic)
    if (!open || open.id !== this.#image.topics.get(topic)?.id) return undefined
    return open.replicas.get(partition)
  }

  /** Excludes those that a reassignment removed. */
  *replicas(): Iterable<PartitionReplica> {
    for (const {replicas} of this.#open.values())
      for (const replica of replicas.values()) if (!replica.group.isFormer) yield replica
  }

  #markFormer(): void {
    for (const [name, open] of this.#open) {
      open.former = this.#image.formerOn(this.#config.node, name)
      for (const [partition, {group}] of open.replicas) group.isFormer = open.former.has(partition)
    }
  }

  stop(): void {
    this.#stopped = true
  }

  /** Call when the image has changed. */
  reconcile(): void {
    this.#markFormer()
    if (this.#running) {
      this.#again = true
      return
    }
    this.#running = true
    void this.#work()
  }

  async #work(): Promise<void> {
    try {
      while (!(await this.#reconcileUntilFull())) {
        if (this.#stopped) return
        await pause(this.#io.clock, FULL_RETRY_MS)
      }
    } catch (error) {
      this.#io.log('ERROR', `disk failed: ${(error as Error).message}; this node ends`)
      this.#io.exit(74)
    } finally {
      this.#running = false
    }
  }

  /**
   * Returns false if the disk became full. The remaining work is retried when there is free space, because the metadata
   * will not trigger it again.
   */
  async #reconcileUntilFull(): Promise<boolean> {
    try {
      do {
        this.#again = false
        await this.#handleUnknownTopics()
        for (const [name, {id}] of this.#open) {
          if (this.#stopped) return true
          if (this.#image.topics.get(name)?.id !== id) await this.#putAside(name)
        }
        await this.#putInheritedAside()
        for (const topic of this.#image.topics.values()) {
          if (this.#stopped) return true
          // The topic was deleted and created again: the old one is still open, and none of its replicas belongs to the
          // new one.
          const before = this.#open.get(topic.name)
          if (before && before.id !== topic.id) await this.#putAside(topic.name)
          if (this.#complete.get(topic.id) !== placesOf(this.#mine(topic))) await this.#openTopic(topic)
        }
      } while (this.#again)
      if (this.#full) this.#io.log('INFO', 'the disk has room again: replicas are being made')
      this.#full = false
      return true
    } catch (error) {
      if (!isDiskFull(error)) throw error
      if (!this.#full) this.#io.log('ERROR', `the disk is full: no replica can be made (${(error as Error).message})`)
      this.#full = true
      return false
    }
  }

  /** Directories that the first image of this process does not know. */
  async #handleUnknownTopics(): Promise<void> {
    const {unknownTopics: strangers} = this.#parts.metadata
    if (this.#looked || !strangers) return
    this.#looked = true
    const names = await this.#io.disk.list('wal')
    const unknown = names.filter(folder => {
      const name = topicInFolder(folder)
      return isTopicName(name) && name !== '__meta' && !this.#image.topics.has(name)
    })
    await strangers(
      this.#io.disk,
      unknown.map(name => `wal/${name}`),
    )
  }

  #mine({replicas, born, former = []}: Topic): Array<{partition: number; replicas: NodeId[]}> {
    const {node, directoryId} = this.#config
    // A new disk first gets metadata from before it was admitted. The replicas in it were those of the old disk.
    if (directoryId !== undefined && (this.#image.directoryOf(node) ?? directoryId) !== directoryId) return []
    const kept = new Set(former.flatMap(([partition, on]) => (on === node ? [partition] : [])))
    return replicas.flatMap((now, partition) =>
      now.includes(node) || kept.has(partition) ? [{partition, replicas: born?.[partition] ?? now}] : [],
    )
  }

  /**
   * Opens the partitions of a topic that this node has. `replicas` are the first ones of each, with which its log
   * begins; later changes are in the log.
   */
  async #openTopic(topic: Topic): Promise<void> {
    const mine = this.#mine(topic)
    const places = placesOf(mine)
    // A snapshot may contain a topic whose deletion comes later in the log, and was already executed by an earlier
    // process of this node.
    if (mine.length === 0 || (await this.#isAside(topic))) {
      this.#complete.set(topic.id, places)
      return
    }
    const folder = topicFolder(topic)
    const dir = `wal/${folder}`
    await this.#putDeletedTwinAside(folder)
    const found = await this.#onDisk(topic, mine)
    if (typeof found === 'object') {
      for (const {partition} of mine)
        if (!this.#isOpenOrRefused(topic, partition)) this.#groups.refuse(groupName(topic.name, partition), found)
      this.#complete.set(topic.id, places)
      return
    }
    const id = found
    // None of its replicas was checked yet, so everything that is refused was refused because of the old directory.
    const looked = this.#open.get(topic.name)?.id === topic.id
    this.#groups.forgetRefusals(topic.name, looked ? `${dir}/topic.json` : undefined)
    if (id !== undefined && id !== topic.id) {
      // The topic was deleted while this node was away, or before it had finished the removal.
      await this.#groups.forget(topic.name)
      await this.#rename(folder, id)
    }
    if (id !== topic.id) {
      await this.#io.disk.makeDir(dir)
      await this.#nameDurably(dir, topic)
    } else if (!mine.some(at => this.#groups.listed(groupName(topic.name, at.partition)))) {
      // No replica was created here yet. What was read may be in the page cache only, and no group may survive without
      // the name of its topic.
      await this.#nameDurably(dir)
    }
    const replicas = this.#open.get(topic.name)?.replicas ?? new Map<number, PartitionReplica>()
    const opened = {id: topic.id, folder, replicas, former: this.#image.formerOn(this.#config.node, topic.name)}
    this.#open.set(topic.name, opened)
    const missing = mine.filter(at => !this.#isOpenOrRefused(topic, at.partition))
    // Waits for all, even if one fails: that one is tried again, and must not run twice at the same time.
    const open = async (at: (typeof missing)[number]): Promise<void> => {
      if (!this.#stopped) await this.#openPartition(topic, at, opened)
    }
    for (const result of await pMapSettled(missing, open, {concurrency: OPENING_MAX}))
      if (result.status === 'rejected') throw result.reason
    this.#complete.set(topic.id, places)
  }

  /** Writes `topic.json`, or keeps its content. Afterwards the file and its directory survive a power loss. */
  async #nameDurably(dir: string, topic?: Topic): Promise<void> {
    const {disk} = this.#io
    const file = await disk.open(`${dir}/topic.json`, topic ? 'create' : 'append')
    try {
      if (topic) await file.append([utf8(`${JSON.stringify({formatVersion: 1, topic: topic.name, id: topic.id})}\n`)])
      await file.sync()
    } finally {
      await file.close()
    }
    await disk.syncDir(dir)
    await disk.syncDir('wal')
  }

  /** It is open, or refused for its damage. */
  #isOpenOrRefused({id, name}: Topic, partition: number): boolean {
    const open = this.#open.get(name)
    if (open?.id === id && open.replicas.has(partition)) return true
    return this.#groups.refused.some(r => r.group === groupName(name, partition))
  }

  async #openPartition(topic: Topic, at: {partition: number; replicas: NodeId[]}, opened: OpenTopic): Promise<void> {
    const {node, settings} = this.#config
    const {partition, replicas} = at
    // Read at each use, because it may be changed at any time.
    const image = this.#image
    const replica = new PartitionReplica(
      {topic: topic.name, topicId: topic.id, partition, replicas, node},
      this.#host,
      {
        get minInsyncReplicas() {
          const configured = Number(
            image.configsOf(topic.name, node)?.['min.insync.replicas'] ?? settings['min.insync.replicas'],
          )
          // A reassignment may have increased the replica count before any new replica exists.
          const ordered = image.topics.get(topic.name)?.sizes?.find(([p]) => p === partition)?.[1]
          const size = Math.min(replicas.length, ordered ?? replicas.length)
          return Math.min(configured, size < 3 ? 1 : size)
        },
        replicaLagTimeMaxMs: settings['replica.lag.time.max.ms'],
        rules: this.#parts.partition,
      },
    )
    const group = await this.#groups.open({
      name: groupName(topic.name, partition),
      topic: topic.name,
      topicId: topic.id,
      partition,
      dir: `wal/${topicFolder(topic)}/${partition}`,
      snapshotDir: `wal/${topicFolder(topic)}/${partition}/snapshots`,
      voters: replicas,
      first: topic.led && {vote: replicas[0], leads: topic.born === undefined},
      machine: replica,
      compacted: keepsValues(topic.name),
      segmentLimits: () => {
        const configs = image.configsOf(topic.name, node) ?? {}
        const ms = Number(configs['segment.ms'] ?? settings['segment.ms'])
        // Records that are due for compaction must be in a closed segment by then.
        const lagMs = configs['max.compaction.lag.ms']
        return {
          bytes: Number(configs['segment.bytes'] ?? settings['segment.bytes']),
          ms: lagMs !== undefined && compacts(configs) ? Math.min(Number(lagMs), ms) : ms,
        }
      },
    })
    if (!group) return
    opened.replicas.set(partition, replica)
    group.isFormer = opened.former.has(partition)
    // In a new partition the first replica, the preferred leader, campaigns at once, unless it leads by now.
    if (group.log.report.born && replicas[0] === node && group.raft.role !== 'leader') group.campaign()
  }

  async #putAside(name: string): Promise<void> {
    const open = this.#open.get(name)
    if (!open) return
    const {folder, id, replicas} = open
    this.#open.delete(name)
    this.#complete.delete(id)
    for (const {topic, partition} of replicas.values()) await this.#groups.close(groupName(topic, partition))
    await this.#groups.forget(name)
    await this.#rename(folder, id)
  }

  /** A topic that was deleted while this node was away may never be in the image that this process sees. */
  async #putInheritedAside(): Promise<void> {
    const {size} = this.#image.deleted
    if (size === this.#deletedSeen) return
    this.#inherited ??= new Set(
      (await this.#io.disk.list('wal')).filter(folder => !ASIDE.test(folder) && folder !== '__meta'),
    )
    for (const folder of this.#inherited) {
      const name = topicInFolder(folder)
      if (this.#open.get(name)?.folder !== folder) {
        const id = await this.#deletedIdIn(folder)
        if (id === undefined) continue
        // Where a later topic of that name has another folder, the groups that are listed are its own.
        const folders = await this.#io.disk.list('wal')
        if (!folders.some(other => other !== folder && topicInFolder(other) === name)) await this.#groups.forget(name)
        await this.#rename(folder, id)
      }
      this.#inherited.delete(folder)
    }
    this.#deletedSeen = size
  }

  async #isAside(topic: Topic): Promise<boolean> {
    this.#aside ??= (await this.#io.disk.list('wal')).filter(there => ASIDE.test(there))
    return this.#aside.includes(asideName(topicFolder(topic), topic.id))
  }

  /**
   * Handles a topic that was deleted while this node was down, and whose name differs from the new one's only in case.
   * On a case-insensitive file system, its directory would be mistaken for the new topic's.
   */
  async #putDeletedTwinAside(folder: string): Promise<void> {
    const folded = folder.toLowerCase()
    for (const twin of await this.#io.disk.list('wal')) {
      if (twin === folder || twin.toLowerCase() !== folded) continue
      const id = await this.#deletedIdIn(twin)
      if (id === undefined) continue
      await this.#groups.forget(topicInFolder(twin))
      await this.#rename(twin, id)
    }
  }

  /** The id of the topic in this folder, if that topic is known to be deleted. */
  async #deletedIdIn(folder: string): Promise<string | undefined> {
    const id = await this.#idIn(`wal/${folder}/topic.json`, topicInFolder(folder)).catch(() => undefined)
    return id !== undefined && this.#image.deleted.has(id) ? id : undefined
  }

  async #rename(folder: string, id: string): Promise<void> {
    const aside = `wal/${asideName(folder, id)}`
    const there = await this.#io.disk.list('wal')
    if (!there.includes(folder)) return
    await this.#io.disk.rename(`wal/${folder}`, aside)
    await this.#io.disk.syncDir('wal')
  }

  /**
   * The topic id in the directory of this name; undefined when there is none yet. Damage when that id is neither this
   * topic's nor a deleted one's, or cannot be read: the directory may belong to another topic that had this name.
   */
  async #onDisk(topic: Topic, mine: ReadonlyArray<{partition: number}>): Promise<string | undefined | WalDamage> {
    const {disk} = this.#io
    const dir = `wal/${topicFolder(topic)}`
    const path = `${dir}/topic.json`
    const damage = (why: string): WalDamage => ({file: path, at: 0, why})
    const names = await disk.list(dir)
    const there = names.includes('topic.json')
    let id: string | undefined
    try {
      if (there) id = await this.#idIn(path, topic.name)
    } catch (error) {
      if (isUnreadable(error)) return {file: path, at: error.at, why: UNREADABLE}
      throw error
    }
    if (id === topic.id || (id !== undefined && this.#image.deleted.has(id))) return id
    if (id !== undefined) return damage(`it is of topic id ${id}, the metadata says ${topic.id}`)
    if (await this.#hasLog(topic, mine))
      return damage(there ? 'it names no topic' : 'it is gone, and groups.log lists a log of this topic')
    if (!there) return undefined
    // A crash between its creation and its sync: no replica was created in this directory yet.
    if (names.length > 1) return damage('it names no topic')
    await disk.remove(path)
    return undefined
  }

  async #idIn(path: string, topic: string): Promise<string | undefined> {
    const bytes = await readFile(this.#io.disk, path, 4_096)
    try {
      const stored = JSON.parse(fromUtf8(bytes)) as {topic?: unknown; id?: unknown}
      return stored.topic === topic && typeof stored.id === 'string' ? stored.id : undefined
    } catch {
      return undefined
    }
  }

  /** Was a replica created here after the topic's name was on the disk? One that is to be rebuilt does not count. */
  async #hasLog(topic: Topic, mine: ReadonlyArray<{partition: number}>): Promise<boolean> {
    for (const {partition} of mine) {
      if (!this.#groups.listed(groupName(topic.name, partition))) continue
      if (!(await this.#io.disk.list(`wal/${topicFolder(topic)}/${partition}`)).includes(REBUILD_FILE)) return true
    }
    return false
  }
}

/** A file name has at most 255 bytes. */
function asideName(folder: string, id: string): string {
  return `${folder.slice(0, 214)}.deleted-${id}`
}

const placesOf = (mine: ReadonlyArray<{partition: number}>): string => mine.map(at => at.partition).join()
