import {WireError, WireReader, WireWriter} from '../../../../../protocol/kafka/wire.ts'

/**
 * In the classic protocol, subscriptions and assignments are opaque to the coordinator. Groups of this type use Kafka's
 * ConsumerProtocolSubscription and ConsumerProtocolAssignment.
 */
export const CONSUMER_TYPE = 'consumer'

/** The versions that added owned partitions, the generation and the rack to a subscription. */
const SINCE = {owned: 1, generation: 2, rack: 3}
/** All versions of an assignment have the same fields, and every client reads the first one. */
const ASSIGNMENT_VERSION = 0

export interface NamedPartitions {
  topic: string
  partitions: number[]
}

export interface Subscription {
  topics: string[]
  /** The partitions that the member keeps while it rejoins. Empty with eager rebalancing. */
  owned: NamedPartitions[]
  rackId: string | null
}

export interface Assignment {
  topics: NamedPartitions[]
  /** The leader's assignor has added opaque user data. */
  hasUserData: boolean
}

/** Undefined if the bytes are not a subscription. Some clients omit trailing fields of their version. */
export function readSubscription(bytes: Uint8Array): Subscription | undefined {
  return parsed(bytes, r => {
    const version = r.int16()
    const topics = r.array(false, () => r.string(false))
    const has = (since: number): boolean => version >= since && r.left > 0
    if (r.left > 0) r.nullableBytes(false)
    const owned = has(SINCE.owned) ? readPartitions(r) : []
    if (has(SINCE.generation)) r.int32()
    return {topics, owned, rackId: (has(SINCE.rack) && r.nullableString(false)) || null}
  })
}

/** Undefined when the bytes are not an assignment. A member that the leader left out has no bytes at all. */
export function readAssignment(bytes: Uint8Array): Assignment | undefined {
  if (bytes.length === 0) return {topics: [], hasUserData: false}
  return parsed(bytes, r => {
    r.int16()
    const topics = readPartitions(r)
    return {topics, hasUserData: r.left > 0 && (r.nullableBytes(false)?.length ?? 0) > 0}
  })
}

export function encodeAssignment(topics: readonly NamedPartitions[]): Uint8Array {
  const w = new WireWriter(64)
  w.int16(ASSIGNMENT_VERSION)
  w.array(topics, false, ({partitions, topic}) => {
    w.string(topic, false)
    w.array(partitions, false, partition => w.int32(partition))
  })
  w.bytes(null, false)
  return w.written()
}

function readPartitions(r: WireReader): NamedPartitions[] {
  return r.array(false, () => ({topic: r.string(false), partitions: r.array(false, () => r.int32())}))
}

function parsed<T>(bytes: Uint8Array, read: (r: WireReader) => T): T | undefined {
  try {
    return read(new WireReader(bytes))
  } catch (error) {
    if (error instanceof WireError) return undefined
    throw error
  }
}
