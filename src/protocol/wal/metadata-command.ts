import {fromUtf8, utf8} from '../../base/bytes.ts'
import type {NodeId} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import type {Acl} from '../kafka/acl.ts'
import type {QuotaChange} from '../kafka/quota.ts'
import {SCRAM_MECHANISMS, type ScramCredential, type ScramMechanism} from '../kafka/scram.ts'

/** Tags in Entry.context that say what an entry's data is. Without one it is a no-op, or another program's. */
export const CONTEXT_BATCH = Uint8Array.of(1)
export const CONTEXT_LOG_START = Uint8Array.of(2)
export const CONTEXT_METADATA = Uint8Array.of(3)
export const CONTEXT_COMPACTION = Uint8Array.of(4)

/** The resource types, other than topics, that have configurations. */
export type Configurable = 'broker' | 'group'

interface Placing {
  /** The command is rejected if one of its `replicas` has left the cluster. Otherwise those replicas are left out. */
  unlessLeft: boolean
}

/**
 * A command of the metadata group: UTF-8 JSON, keys in the order below, no spaces. The proposer recognizes its command
 * by `id` (16 random hex digits). Every decision (ids, assignments, id blocks) is in the command, so that all nodes
 * that apply it get the same result.
 */
export type MetadataCommand = {id: string} & (
  | {do: 'register-broker'; node: NodeId; directoryId: string; host: string; port: number}
  /**
   * Admits a node with this directory as a voter of this group, and as a replica of partitions that lack one. A retired
   * directory is rejected.
   */
  | {do: 'admit-broker'; node: NodeId; directoryId: string}
  /**
   * Removes a node from every group; if a directory is given, only while the node has it. Other nodes take over its
   * replicas where possible, unless it `returns` with another disk. The lab retries this command, so the directory
   * keeps a late retry from removing the new disk.
   */
  | {do: 'retire-broker'; node: NodeId; returns: boolean; directoryId?: string}
  /**
   * `alike`: also checks for names that differ only in case, or in `.` and `_`. `led`: the first replica of each
   * partition starts as its leader, without an election.
   */
  | (Placing & {
      do: 'create-topic'
      topic: string
      topicId: string
      replicas: NodeId[][]
      configs: Record<string, string>
      alike: boolean
      led: boolean
    })
  | {do: 'delete-topic'; topic: string; topicId: string}
  /** Only when the topic has `from` partitions, so that a repeated command adds nothing. */
  | (Placing & {do: 'add-partitions'; topic: string; topicId: string; from: number; replicas: NodeId[][]})
  /** Only when the topic's configurations are still `was`, so that no other change is undone. */
  | {
      do: 'configure-topic'
      topic: string
      topicId: string
      was: Record<string, string>
      configs: Record<string, string>
    }
  /** The same for a group, for a broker by its number, or for all brokers by the empty name. */
  | {do: 'configure'; of: Configurable; name: string; was: Record<string, string>; configs: Record<string, string>}
  /** Reassigns a partition, but only if its replicas are still `was`. */
  | (Placing & {do: 'reassign'; topic: string; topicId: string; partition: number; was: NodeId[]; replicas: NodeId[]})
  /** The members of the partition's Raft group now match its assignment. */
  | {do: 'end-reassignment'; topic: string; topicId: string; partition: number; replicas: NodeId[]}
  | {do: 'producer-ids'; node: NodeId; count: number}
  /** A change without a credential removes it. `first`: applies only if there was no earlier command of this kind. */
  | {
      do: 'change-credentials'
      changes: Array<{user: string; mechanism: ScramMechanism; credential?: ScramCredential}>
      first?: true
    }
  /** Removals are applied before additions. */
  | {do: 'change-acls'; add: Acl[]; remove: Acl[]}
  | {do: 'change-quotas'; changes: QuotaChange[]}
)

export function encodeMetadataCommand(command: MetadataCommand): Uint8Array {
  return utf8(JSON.stringify(command))
}

type Fields = Record<string, unknown>
const text = (v: unknown): boolean => typeof v === 'string'
const whole = (v: unknown): boolean => Number.isSafeInteger(v) && (v as number) >= 0
const texts = (v: unknown): boolean =>
  typeof v === 'object' && v !== null && !Array.isArray(v) && Object.values(v).every(text)
const nodes = (v: unknown): boolean => Array.isArray(v) && v.every(whole)
const nodeLists = (v: unknown): boolean => Array.isArray(v) && v.every(nodes)
const all = (v: unknown, rule: (one: Fields) => boolean): boolean =>
  Array.isArray(v) && v.every(one => typeof one === 'object' && one !== null && rule(one as Fields))
const credential = (v: unknown): boolean =>
  v === undefined || all([v], c => whole(c.iterations) && text(c.salt) && text(c.storedKey) && text(c.serverKey))
const acl = (c: Fields): boolean =>
  [c.resourceName, c.principal, c.host].every(text) &&
  [c.resourceType, c.patternType, c.operation, c.permission].every(whole)
const ofTopic = (c: Fields): boolean => text(c.topic) && text(c.topicId)

/** The fields that each command needs. */
const HAS_REQUIRED_FIELDS: Record<MetadataCommand['do'], (c: Fields) => boolean> = {
  'register-broker': c => whole(c.node) && text(c.directoryId) && text(c.host) && whole(c.port),
  'admit-broker': c => whole(c.node) && text(c.directoryId),
  'retire-broker': c =>
    whole(c.node) && typeof c.returns === 'boolean' && (c.directoryId === undefined || text(c.directoryId)),
  'create-topic': c => ofTopic(c) && nodeLists(c.replicas) && texts(c.configs),
  'delete-topic': ofTopic,
  'add-partitions': c => ofTopic(c) && whole(c.from) && nodeLists(c.replicas),
  'configure-topic': c => ofTopic(c) && texts(c.was) && texts(c.configs),
  configure: c => (c.of === 'broker' || c.of === 'group') && text(c.name) && texts(c.was) && texts(c.configs),
  reassign: c => ofTopic(c) && whole(c.partition) && nodes(c.was) && nodes(c.replicas),
  'end-reassignment': c => ofTopic(c) && whole(c.partition) && nodes(c.replicas),
  'producer-ids': c => whole(c.node) && whole(c.count),
  'change-acls': c => all(c.add, acl) && all(c.remove, acl),
  'change-quotas': ({changes}) =>
    all(
      changes,
      c =>
        all(c.entity, part => text(part.type) && (part.name === null || text(part.name))) &&
        text(c.key) &&
        (c.value === undefined || Number.isFinite(c.value)),
    ),
  'change-credentials': ({changes}) =>
    all(
      changes,
      c => text(c.user) && SCRAM_MECHANISMS.includes(c.mechanism as ScramMechanism) && credential(c.credential),
    ),
}

/**
 * The flags that commands have gained. They are off in an entry that lacks them, so that it replays as it always has.
 */
const LATER_FLAGS: Partial<Record<MetadataCommand['do'], Record<string, false>>> = {
  'create-topic': {alike: false, led: false, unlessLeft: false},
  'add-partitions': {unlessLeft: false},
  reassign: {unlessLeft: false},
}

/** Undefined when the bytes are not a complete command. */
export function decodeMetadataCommand(bytes: Uint8Array): MetadataCommand | undefined {
  try {
    const value = JSON.parse(fromUtf8(bytes)) as Fields | null
    if (typeof value !== 'object' || value === null || !text(value.id) || !text(value.do)) return undefined
    const kind = value.do as MetadataCommand['do']
    return Object.hasOwn(HAS_REQUIRED_FIELDS, kind) && HAS_REQUIRED_FIELDS[kind](value)
      ? ({...LATER_FLAGS[kind], ...value} as unknown as MetadataCommand)
      : undefined
  } catch {
    return undefined
  }
}

/** For example `create topic orders, 3 partitions`. */
export function describeMetadataCommand(bytes: Uint8Array): string {
  const command = decodeMetadataCommand(bytes)
  switch (command?.do) {
    case 'register-broker':
      return `register broker n${command.node} at ${command.host}:${command.port}`
    case 'admit-broker':
      return `admit broker n${command.node} with directory ${command.directoryId}`
    case 'retire-broker':
      return `retire broker n${command.node}${command.returns ? ', which returns with another disk' : ''}`
    case 'create-topic':
      return `create topic ${command.topic}, ${count(command.replicas.length, 'partition')}`
    case 'delete-topic':
      return `delete topic ${command.topic}`
    case 'add-partitions':
      return `add partitions to topic ${command.topic}, which has ${command.from + command.replicas.length} then`
    case 'configure-topic':
      return `configure topic ${command.topic}`
    case 'configure':
      return command.name === '' ? 'configure all brokers' : `configure ${command.of} ${command.name}`
    case 'reassign':
      return `reassign ${command.topic}/${command.partition} to ${nodeList(command.replicas)}`
    case 'end-reassignment':
      return `${command.topic}/${command.partition} is on ${nodeList(command.replicas)}`
    case 'producer-ids':
      return `${command.count} producer ids for n${command.node}`
    case 'change-credentials':
      return `change credentials of ${[...new Set(command.changes.map(c => c.user))].join(', ')}`
    case 'change-acls':
      return `add ${command.add.length} and remove ${command.remove.length} access control lists`
    case 'change-quotas':
      return `change ${count(command.changes.length, 'quota')}`
    default:
      return `${bytes.length} bytes`
  }
}

const nodeList = (replicas: readonly NodeId[]): string => replicas.map(node => `n${node}`).join(' ')
