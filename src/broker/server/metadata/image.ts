import {fromUtf8, utf8} from '../../../base/bytes.ts'
import {sha256Hex} from '../../../base/hash.ts'
import type {NodeId} from '../../../base/ids.ts'
import type {Acl} from '../../../protocol/kafka/acl.ts'
import type {Quota} from '../../../protocol/kafka/quota.ts'
import {SCRAM_MECHANISMS} from '../../../protocol/kafka/scram.ts'
import type {MetadataCommand} from '../../../protocol/wal/metadata-command.ts'
import type {Configs, UserCredentials} from '../backend.ts'
import {AclList} from './acl-list.ts'
import {DynamicConfigs, type StoredConfigs} from './dynamic-configs.ts'
import {QuotaList} from './quota-list.ts'

export interface Broker {
  node: NodeId
  directoryId: string
  host: string
  port: number
}

export interface Topic {
  name: string
  /** 16 bytes, hex. */
  id: string
  /** The replicas of each partition; the first one is the preferred leader. */
  replicas: NodeId[][]
  /** The first replicas of each partition, once they have changed: their logs begin with these voters. */
  born?: NodeId[][]
  configs: Record<string, string>
  /** Its folder is not named by its name alone (`topicFolder`). */
  apart?: true
  /** The first replica of each partition leads it from the beginning: all logs begin with that vote. */
  led?: true
  /** How many replicas a partition is to have, where that is no longer as many as at first. */
  sizes?: Array<[partition: number, replicas: number]>
  /** The partitions that are being reassigned, with the replicas that each had before. */
  moving?: Array<[partition: number, before: NodeId[]]>
  /**
   * The replicas that reassignments removed. Their nodes keep the log open: the group needs them until its membership
   * has changed, and a node that gets the replica back must remember its votes.
   */
  former?: Array<[partition: number, node: NodeId]>
}

/** The result of a command, which is the same on every replica. */
export type Applied =
  | {done: true; firstProducerId?: number; topic?: Topic}
  | {done: false; why: 'exists' | 'missing' | 'other directory' | 'retired' | 'collides' | 'changed'}

/**
 * The metadata of the cluster: brokers, topics and blocks of producer ids. It depends on the committed commands alone.
 */
export class MetadataImage {
  readonly brokers = new Map<NodeId, Broker>()
  readonly topics = new Map<string, Topic>()
  readonly topicsById = new Map<string, Topic>()
  /** Ids of deleted topics: their directories may be moved aside. */
  readonly deleted = new Set<string>()
  /** Nodes that left, with the directory they had. They cannot register again before they are admitted. */
  readonly retired = new Map<NodeId, string>()
  readonly acls = new AclList()
  readonly quotas = new QuotaList()
  readonly configs = new DynamicConfigs()
  /** The SCRAM credentials of each user. */
  readonly credentials = new Map<string, UserCredentials>()
  /** Credentials were changed at least once, so the initial users have been created. */
  hasUsers = false
  /** Nodes that were admitted and have not registered yet. */
  readonly #admitted = new Map<NodeId, string>()
  readonly #bornVoters: readonly NodeId[]
  /** The wanted voters of the metadata group, once they differ from the first ones. */
  #voters: NodeId[] | undefined
  /** Undefined in a cluster where every node votes. */
  #observers: readonly NodeId[] | undefined
  #nextProducerId = 1_000

  /** The first members of the metadata group. */
  constructor(voters: readonly NodeId[] = [], observers?: readonly NodeId[]) {
    this.#observers = observers
    this.#bornVoters = voters
  }

  /** The wanted voters of the metadata group. Its leader makes the changes, step by step. */
  get voters(): readonly NodeId[] {
    return this.#voters ?? this.#bornVoters
  }

  /** The nodes that replicate the metadata without a vote. */
  get observers(): readonly NodeId[] {
    return this.#observers ?? []
  }

  /** The known directory of this node; undefined when it never registered. */
  directoryOf(node: NodeId): string | undefined {
    return this.#present(node) ?? this.retired.get(node)
  }

  /** What is set for a topic on this node, by itself or as a default; undefined when there is no such topic. */
  configsOf(name: string, node: NodeId): Configs | undefined {
    const topic = this.topics.get(name)
    return topic && this.configs.ofTopic(topic, node)
  }

  /** The partitions of a topic that a finished reassignment has removed from this node. */
  formerOn(node: NodeId, topic: string): Set<number> {
    const {former = [], moving = []} = this.topics.get(topic) ?? {}
    const partitions = new Set(former.flatMap(([partition, on]) => (on === node ? [partition] : [])))
    for (const [partition, before] of moving) if (before.includes(node)) partitions.delete(partition)
    return partitions
  }

  #present(node: NodeId): string | undefined {
    return this.brokers.get(node)?.directoryId ?? this.#admitted.get(node)
  }

  apply(command: MetadataCommand): Applied {
    switch (command.do) {
      case 'register-broker': {
        const {node, directoryId, host, port} = command
        if (this.retired.has(node)) return {done: false, why: 'retired'}
        const known = this.directoryOf(node)
        if (known !== undefined && known !== directoryId) return {done: false, why: 'other directory'}
        this.#admitted.delete(node)
        this.brokers.set(node, {node, directoryId, host, port})
        return {done: true}
      }
      case 'admit-broker': {
        const {node, directoryId} = command
        const present = this.#present(node)
        if (present === directoryId && this.brokers.has(node)) return {done: true}
        if (present !== undefined && present !== directoryId) return {done: false, why: 'other directory'}
        if (this.retired.get(node) === directoryId) return {done: false, why: 'retired'}
        this.retired.delete(node)
        this.#admitted.set(node, directoryId)
        const observes = this.#observers !== undefined && !this.#bornVoters.includes(node)
        if (observes) this.#observers = including(this.observers, node)
        this.#voters = observes ? [...this.voters] : including(this.voters, node)
        this.#moveReplicas((replicas, size) =>
          replicas.length < size && !replicas.includes(node) ? [...replicas, node] : replicas,
        )
        return {done: true}
      }
      case 'retire-broker': {
        const {node, directoryId} = command
        const present = this.#present(node)
        if (directoryId !== undefined && present !== undefined && present !== directoryId)
          return {done: false, why: 'other directory'}
        const known = this.directoryOf(node)
        const left = this.voters.filter(v => v !== node)
        const isMember = this.voters.includes(node) || this.observers.includes(node)
        if ((known === undefined && !isMember) || left.length === 0) return {done: false, why: 'missing'}
        // A node that never registered has no known directory; if it is being admitted now, that comes too late.
        this.retired.set(node, directoryId ?? known ?? '')
        this.brokers.delete(node)
        this.#admitted.delete(node)
        this.#voters = left
        this.#observers &&= this.#observers.filter(other => other !== node)
        const load = this.#load()
        this.#moveReplicas(replicas => {
          if (!replicas.includes(node)) return replicas
          // A node that returns gets its replicas back, copied from the others. A replica that only it had is assigned
          // to another node.
          const successor = command.returns && replicas.length > 1 ? undefined : leastLoaded(load, replicas)
          if (successor === undefined) return replicas.filter(r => r !== node)
          load.set(successor, (load.get(successor) ?? 0) + 1)
          return replicas.map(r => (r === node ? successor : r))
        })
        return {done: true}
      }
      case 'create-topic': {
        if (this.topics.has(command.topic)) return {done: false, why: 'exists'}
        // The command was proposed twice, and the topic was deleted in between.
        if (this.deleted.has(command.topicId)) return {done: false, why: 'missing'}
        if (this.#oneHasLeft(command, command.replicas.flat())) return {done: false, why: 'changed'}
        const replicas = command.replicas.map(nodes => this.#staying(nodes))
        if (command.alike && this.collidingWith(command.topic)) return {done: false, why: 'collides'}
        const topic: Topic = {name: command.topic, id: command.topicId, replicas, configs: command.configs}
        if (command.alike && this.#differsInCase(command.topic)) topic.apart = true
        if (command.led) topic.led = true
        this.topics.set(topic.name, topic)
        this.topicsById.set(topic.id, topic)
        return {done: true, topic}
      }
      case 'delete-topic': {
        const topic = this.topics.get(command.topic)
        if (!topic || topic.id !== command.topicId) return {done: false, why: 'missing'}
        this.topics.delete(topic.name)
        this.topicsById.delete(topic.id)
        this.deleted.add(topic.id)
        return {done: true, topic}
      }
      case 'add-partitions': {
        const topic = this.#named(command)
        if (!topic) return {done: false, why: 'missing'}
        if (topic.replicas.length !== command.from) return {done: false, why: 'changed'}
        if (this.#oneHasLeft(command, command.replicas.flat())) return {done: false, why: 'changed'}
        const added = command.replicas.map(nodes => this.#staying(nodes))
        const replicas = [...topic.replicas, ...added]
        return this.#changed({...topic, replicas, born: topic.born && [...topic.born, ...added]})
      }
      case 'configure-topic': {
        const topic = this.#named(command)
        if (!topic) return {done: false, why: 'missing'}
        if (!sameConfigs(topic.configs, command.was)) return {done: false, why: 'changed'}
        topic.configs = command.configs
        return {done: true, topic}
      }
      case 'configure':
        if (!sameConfigs(this.configs.get(command.of, command.name), command.was)) return {done: false, why: 'changed'}
        this.configs.set(command.of, command.name, command.configs)
        return {done: true}
      case 'reassign': {
        const {partition, was} = command
        const topic = this.#named(command)
        const replicas = topic?.replicas[partition]
        if (!topic || !replicas) return {done: false, why: 'missing'}
        if (replicas.join() !== was.join()) return {done: false, why: 'changed'}
        if (this.#oneHasLeft(command, command.replicas)) return {done: false, why: 'changed'}
        topic.born ??= topic.replicas.map(r => [...r])
        topic.replicas[partition] = this.#staying(command.replicas)
        topic.former = [...(topic.former ?? []), ...replicas.map((node): [number, NodeId] => [partition, node])]
        this.#pruneFormer(topic)
        const sizes = (topic.sizes ?? []).filter(([p]) => p !== partition)
        topic.sizes = [...sizes, [partition, command.replicas.length] as [number, number]].sort(([a], [b]) => a - b)
        // After a second reassignment, a cancellation still returns to the original replicas.
        const moving = topic.moving ?? []
        if (!moving.some(([p]) => p === partition)) moving.push([partition, replicas])
        topic.moving = moving.sort(([a], [b]) => a - b)
        return {done: true, topic}
      }
      case 'end-reassignment': {
        const {partition} = command
        const topic = this.#named(command)
        if (!topic?.moving) return {done: false, why: 'missing'}
        if (topic.replicas[partition]?.join() !== command.replicas.join()) return {done: false, why: 'changed'}
        const left = topic.moving.filter(([p]) => p !== partition)
        topic.moving = left.length > 0 ? left : undefined
        return {done: true, topic}
      }
      case 'producer-ids': {
        const firstProducerId = this.#nextProducerId
        this.#nextProducerId += command.count
        return {done: true, firstProducerId}
      }
      case 'change-acls':
        this.acls.change(command.remove, command.add)
        return {done: true}
      case 'change-quotas':
        this.quotas.change(command.changes)
        return {done: true}
      case 'change-credentials': {
        if (command.first && this.hasUsers) return {done: false, why: 'exists'}
        this.hasUsers = true
        for (const {user, mechanism, credential} of command.changes) {
          const {[mechanism]: _, ...others} = this.credentials.get(user) ?? {}
          const left: UserCredentials = credential ? {...others, [mechanism]: credential} : others
          if (Object.keys(left).length > 0) this.credentials.set(user, left)
          else this.credentials.delete(user)
        }
        return {done: true}
      }
    }
  }

  #named({topic: name, topicId}: {topic: string; topicId: string}): Topic | undefined {
    const topic = this.topics.get(name)
    return topic?.id === topicId ? topic : undefined
  }

  /** Replaces the topic's object, so that its new partitions are awaited like those of a new topic. */
  #changed(topic: Topic): Applied {
    this.topics.set(topic.name, topic)
    this.topicsById.set(topic.id, topic)
    return {done: true, topic}
  }

  /** The proposer may not have known that a node is leaving. A partition on such nodes only would never be served. */
  #oneHasLeft({unlessLeft}: {unlessLeft: boolean}, replicas: readonly NodeId[]): boolean {
    return unlessLeft && replicas.some(node => this.retired.has(node))
  }

  /** For commands without `unlessLeft`. */
  #staying(nodes: NodeId[]): NodeId[] {
    const stay = nodes.filter(node => !this.retired.has(node))
    return stay.length > 0 ? stay : nodes
  }

  /** A topic whose name collides in Kafka's metrics, where `.` becomes `_`. */
  collidingWith(name: string): string | undefined {
    const plain = name.replaceAll('.', '_')
    for (const other of this.topics.keys()) if (other !== name && other.replaceAll('.', '_') === plain) return other
    return undefined
  }

  #differsInCase(name: string): boolean {
    const folded = name.toLowerCase()
    for (const other of this.topics.keys()) if (other !== name && other.toLowerCase() === folded) return true
    return false
  }

  /** Gives every partition the replicas that `move` returns. A partition that would have none keeps those it has. */
  #moveReplicas(move: (replicas: NodeId[], size: number) => NodeId[]): void {
    // Sorted by name, because each move affects the next one, and an image from a snapshot has another order.
    for (const topic of [...this.topics.values()].sort(byName)) {
      for (const [partition, replicas] of topic.replicas.entries()) {
        const size =
          topic.sizes?.find(([p]) => p === partition)?.[1] ?? (topic.born ?? topic.replicas)[partition].length
        const moved = move(replicas, size)
        if (moved === replicas || moved.length === 0) continue
        topic.born ??= topic.replicas.map(r => [...r])
        topic.replicas[partition] = moved
      }
      this.#pruneFormer(topic)
    }
  }

  /** A node is no former replica when it has the replica again, or has left the cluster. */
  #pruneFormer(topic: Topic): void {
    const left = topic.former?.filter(([p, node]) => !topic.replicas[p].includes(node) && !this.retired.has(node))
    topic.former = left?.length ? left : undefined
  }

  /** How many replicas each registered broker has. */
  #load(): Map<NodeId, number> {
    const load = new Map<NodeId, number>([...this.brokers.keys()].sort((a, b) => a - b).map(node => [node, 0]))
    for (const {replicas} of this.topics.values())
      for (const node of replicas.flat()) if (load.has(node)) load.set(node, (load.get(node) ?? 0) + 1)
    return load
  }

  /** The whole image as UTF-8 JSON: the same on every node that applied the same entries. */
  canonical(): Uint8Array {
    const quotas = this.quotas.all
    const dynamic = this.configs.all
    const state: ImageState = {
      formatVersion: this.#formatVersion(),
      brokers: [...this.brokers.values()].sort((a, b) => a.node - b.node),
      topics: [...this.topics.values()]
        .sort(byName)
        .map(({apart, born, configs, former, id, led, moving, name, replicas, sizes}) => ({
          name,
          id,
          replicas,
          born,
          configs: sorted(configs),
          apart,
          led,
          moving,
          sizes,
          former,
        })),
      deleted: [...this.deleted].sort(),
      nextProducerId: this.#nextProducerId,
      voters: this.#voters,
      observers: this.#observers,
      admitted: this.#voters && pairs(this.#admitted),
      retired: this.#voters && pairs(this.retired),
      acls: this.acls.all.length > 0 ? this.acls.all : undefined,
      credentials: this.hasUsers ? [...this.credentials].sort(byKey).map(inOrder) : undefined,
      quotas: quotas.length > 0 ? quotas : undefined,
      configs: dynamic.length > 0 ? dynamic : undefined,
    }
    return utf8(JSON.stringify(state))
  }

  /** The lowest format version that can represent this image. */
  #formatVersion(): ImageState['formatVersion'] {
    if (this.#observers) return 6
    if ([...this.topics.values()].some(topic => topic.former)) return 5
    if (this.configs.all.length > 0) return 4
    if (this.quotas.all.length > 0) return 3
    return this.hasUsers || this.acls.all.length > 0 ? 2 : 1
  }

  /** SHA-256 over the canonical form, hex. */
  hash(): string {
    return sha256Hex(this.canonical())
  }

  /** Restores an image from the bytes of `canonical`. Throws when they are not one; then nothing has changed. */
  restore(bytes: Uint8Array): void {
    const state = JSON.parse(fromUtf8(bytes)) as ImageState
    if (![1, 2, 3, 4, 5, 6].includes(state?.formatVersion))
      throw new Error(`a metadata state of format version ${state?.formatVersion}`)
    const {brokers, deleted, nextProducerId, topics} = state
    if (![brokers, topics, deleted].every(Array.isArray) || !Number.isSafeInteger(nextProducerId))
      throw new Error('no metadata state')
    const {voters, observers, admitted = [], retired = [], acls = [], credentials, quotas = [], configs = []} = state
    if (
      ![voters ?? [], observers ?? [], admitted, retired, acls, credentials ?? [], quotas, configs].every(Array.isArray)
    )
      throw new Error('no metadata state')
    for (const known of [this.brokers, this.topics, this.topicsById, this.deleted]) known.clear()
    for (const known of [this.#admitted, this.retired, this.credentials]) known.clear()
    this.acls.clear()
    this.acls.change([], acls)
    this.quotas.restore(quotas)
    this.configs.restore(configs)
    this.hasUsers = credentials !== undefined
    for (const [user, known] of credentials ?? []) this.credentials.set(user, known)
    this.#voters = voters
    this.#observers = observers
    for (const [node, directoryId] of admitted) this.#admitted.set(node, directoryId)
    for (const [node, directoryId] of retired) this.retired.set(node, directoryId)
    for (const broker of brokers) this.brokers.set(broker.node, broker)
    for (const topic of topics) {
      this.topics.set(topic.name, topic)
      this.topicsById.set(topic.id, topic)
    }
    for (const id of deleted) this.deleted.add(id)
    this.#nextProducerId = nextProducerId
  }
}

interface ImageState {
  /** Above 1, the image has later fields that a reader must not ignore. */
  formatVersion: 1 | 2 | 3 | 4 | 5 | 6
  brokers: Broker[]
  topics: Topic[]
  deleted: string[]
  nextProducerId: number
  /** Present after the first change of the members. */
  voters?: NodeId[]
  admitted?: Array<[NodeId, string]>
  retired?: Array<[NodeId, string]>
  /** Present in a cluster that began with some. */
  observers?: readonly NodeId[]
  /** Present when there are some. */
  acls?: readonly Acl[]
  /** Present once credentials were changed. */
  credentials?: Array<[user: string, known: UserCredentials]>
  /** Present when there are some. */
  quotas?: readonly Quota[]
  /** Of brokers and groups; present when there are some. */
  configs?: readonly StoredConfigs[]
}

function including(nodes: readonly NodeId[], node: NodeId): NodeId[] {
  return [...new Set([...nodes, node])].sort((a, b) => a - b)
}

function pairs(map: ReadonlyMap<NodeId, string>): Array<[NodeId, string]> {
  return [...map].sort(([a], [b]) => a - b)
}

/** The node with the fewest replicas that is not in `than`; of two, the one with the lower number. */
function leastLoaded(load: ReadonlyMap<NodeId, number>, than: readonly NodeId[]): NodeId | undefined {
  let found: NodeId | undefined
  let fewest = Number.POSITIVE_INFINITY
  for (const [node, count] of load)
    if (count < fewest && !than.includes(node)) {
      found = node
      fewest = count
    }
  return found
}

const byKey = ([a]: [string, unknown], [b]: [string, unknown]): number => (a < b ? -1 : 1)

/** A user's credentials in a canonical order. */
function inOrder([user, known]: [string, UserCredentials]): [string, UserCredentials] {
  return [user, Object.fromEntries(SCRAM_MECHANISMS.flatMap(m => (known[m] ? [[m, known[m]]] : [])))]
}

const byName = (a: Topic, b: Topic): number => (a.name < b.name ? -1 : 1)

function sameConfigs(a: Configs, b: Configs): boolean {
  return JSON.stringify(sorted(a)) === JSON.stringify(sorted(b))
}

function sorted(configs: Record<string, string>): Record<string, string> {
  return Object.fromEntries(Object.entries(configs).sort(([a], [b]) => (a < b ? -1 : 1)))
}
