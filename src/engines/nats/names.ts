// How chronik's nodes and partitions are named in NATS.
import {createHash} from 'node:crypto'
import type {LogAddress} from '../api.ts'

export const META_GROUP = '_meta_'
/** The account of clients that do not authenticate. */
export const ACCOUNT = '$G'
export const PEER_ID_BYTES = 8
const BASE62 = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz'

export function clusterName(clusterId: string): string {
  return `chronik-${clusterId.slice(0, 8)}`
}

export function serverName(node: number): string {
  return `n${node}`
}

/** 0: the name is not one of chronik's, as for a peer that the reporting server has not met. */
export function nodeOf(server: string): number {
  return Number(/^n(\d+)$/.exec(server)?.[1] ?? 0)
}

/** Every server but this node has this tag. A placement requires all its tags, so it can select any set of nodes. */
export function tagExcluding(node: number): string {
  return `not-${serverName(node)}`
}

/** The user of the system account. */
export function systemUser(clusterId: string): {user: string; password: string} {
  return {user: 'chronik', password: createHash('sha256').update(`system ${clusterId}`).digest('hex').slice(0, 32)}
}

/** The id of a server in Raft groups, which NATS derives from its name. */
export function peerId(name: string): string {
  const digest = createHash('sha256').update(name).digest()
  return Array.from(digest.subarray(0, PEER_ID_BYTES), byte => BASE62[byte % BASE62.length]).join('')
}

/** Each partition is a stream: `orders`, `orders+1`, … A stream's name cannot contain a dot. */
export function streamOf({topic, partition}: LogAddress): string {
  return topic.replaceAll('.', '~') + (partition === 0 ? '' : `+${partition}`)
}

/** The stream of a workload's topic or queue, which has one partition. */
export function streamFor(topic: string): string {
  return streamOf({topic, partition: 0})
}

export function partitionOf(stream: string, account = ACCOUNT): LogAddress {
  const [, name = stream, partition = 0] = /^(.+)\+([1-9]\d{0,8})$/.exec(stream) ?? []
  const topic = name.replaceAll('~', '.')
  return {topic: account === ACCOUNT ? topic : `${account}:${topic}`, partition: Number(partition)}
}
