// Decides which of the user's settings reach Kafka.
import {UsageError} from '../../base/errors.ts'
import type {Configuration, EngineNode, UserSettings} from '../api.ts'
import {brokerName, propertiesOf, SEGMENT_BYTES_MIN} from './properties.ts'

const LAB_ONLY: ReadonlySet<string> = new Set(['timing', 'links', 'snapshot.interval.entries'])
const WITHOUT_EQUIVALENT: ReadonlySet<string> = new Set(['acls', 'wal.profile'])
/** chronik needs to know these as well. */
const SHARED = ['min.insync.replicas', 'default.replication.factor', 'num.partitions']

/** Faults would miss a node whose identity or directories chronik has not chosen. */
export const OWNED =
  /^(node\.id|broker\.id|process\.roles|(metadata\.)?log\.dirs?|controller\.quorum\.(voters|bootstrap\.servers))$/

export function configure({set}: UserSettings): Configuration {
  const properties: Record<string, string> = {}
  const notes: string[] = []
  const settings: Record<string, string> = {}
  for (const [name, value] of Object.entries(set)) {
    if (OWNED.test(name)) throw new UsageError(`${name} cannot be set: chronik assigns it to each node.`)
    if (WITHOUT_EQUIVALENT.has(name)) throw new UsageError(`${name} is a setting of the embedded broker, not of Kafka.`)
    if (brokerName(name) !== name && brokerName(name) in set)
      throw new UsageError(`${name} and ${brokerName(name)} are the same setting. Use one of them.`)
    const isTooSmall = name === 'segment.bytes' && Number(value) < SEGMENT_BYTES_MIN
    if (isTooSmall) notes.push(`Kafka's smallest segment is 1 MiB, so segment.bytes=${value} rolls segments by time.`)
    if (LAB_ONLY.has(name) || isTooSmall) settings[name] = value
    else properties[name] = value
  }
  for (const name of SHARED) if (name in properties) settings[name] = properties[name]
  return {properties, settings, notes}
}

/** Those of a node's server.properties that all nodes have, and the user's. */
export function sharedProperties(node: EngineNode, release: string): Record<string, string> {
  const isAssigned = (name: string): boolean =>
    OWNED.test(name) || (name.includes('listener') && node.options.properties?.[name] === undefined)
  return Object.fromEntries(Object.entries(propertiesOf(node, release)).filter(([name]) => !isAssigned(name)))
}
