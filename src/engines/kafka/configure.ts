// Decides which of the user's settings reach Kafka.
import {UsageError} from '../../base/errors.ts'
import {parseProperties} from '../../base/java-properties.ts'
import {oneLine} from '../../base/one-line.ts'
import {isSecret} from '../../base/secrets.ts'
import type {Configuration, UserSettings} from '../api.ts'
import {brokerName, SEGMENT_BYTES_MIN} from './properties.ts'

const LAB_ONLY: ReadonlySet<string> = new Set(['timing', 'links', 'snapshot.interval.entries'])
const EMBEDDED_ONLY: ReadonlySet<string> = new Set(['acls', 'wal.profile'])
/** chronik needs to know these as well. */
const SHARED = ['min.insync.replicas', 'default.replication.factor', 'num.partitions']

/** Faults would miss a node whose identity or directories chronik has not chosen. */
const OWNED =
  /^(node\.id|broker\.id|process\.roles|(metadata\.)?log\.dirs?|controller\.quorum\.(voters|bootstrap\.servers))$/

/** Keys of a file that refer to the machine or the network that it was written for. */
const LOCAL = [
  OWNED,
  /listener|^(advertised|zookeeper|remote\.log|rsm|rlmm|config\.providers)\b/,
  /(^|\.)(urls?|uri|servers|host(\.?name)?|port|endpoint|(?<!per\.data\.)dirs?|location|path|file)$/,
  // Authentication and authorization.
  /(^|\.)(ssl|sasl|security)\.|^(super\.users|allow\.everyone\.|delegation\.token\.)/,
  // Plugins, which may connect to other systems.
  /\.(class|class\.name|classes|reporters)$/,
]

/** A key that the user's file omits gets Kafka's default rather than chronik's. */
const KAFKA_DEFAULTS = {
  'min.insync.replicas': '1',
  'replica.lag.time.max.ms': '30000',
  'num.partitions': '1',
}

export function configure({set, file}: UserSettings): Configuration {
  const {properties, notes} = file ? fromFile(file, set) : {properties: {} as Record<string, string>, notes: []}
  const settings: Record<string, string> = {}
  for (const [name, value] of Object.entries(set)) {
    if (OWNED.test(name)) throw new UsageError(`${name} cannot be set: chronik assigns it to each node.`)
    if (EMBEDDED_ONLY.has(name)) throw new UsageError(`${name} is a setting of the embedded broker, not of Kafka.`)
    if (brokerName(name) !== name && brokerName(name) in set)
      throw new UsageError(`${name} and ${brokerName(name)} are the same setting. Use one of them.`)
    const isTooSmall = name === 'segment.bytes' && Number(value) < SEGMENT_BYTES_MIN
    if (isTooSmall) notes.push(`Kafka's smallest segment is 1 MiB, so segment.bytes=${value} rolls segments by time.`)
    delete properties[brokerName(name)]
    if (LAB_ONLY.has(name) || isTooSmall) settings[name] = value
    else properties[name] = value
  }
  for (const name of SHARED) if (name in properties) settings[name] = properties[name]
  return {properties, settings, notes}
}

function fromFile(
  file: NonNullable<UserSettings['file']>,
  set: UserSettings['set'],
): Required<Omit<Configuration, 'settings'>> {
  const all = [...parseProperties(file.bytes)]
  const invalid = all.find(([name]) => !/^[\w.-]+$/.test(name))
  const path = oneLine(file.path)
  if (invalid)
    throw new UsageError(`${path} is not a properties file: "${oneLine(invalid[0].slice(0, 40))}" is not a key.`)
  if (!all.some(([name]) => name.includes('.')))
    throw new UsageError(`${path} has no broker properties, such as min.insync.replicas=2.`)
  const properties: Record<string, string> = {...KAFKA_DEFAULTS}
  const overridden: string[] = []
  const notes: string[] = []
  for (const [name, value] of all) {
    if (name in set) continue
    if (isSecret(name) || LOCAL.some(pattern => pattern.test(name))) overridden.push(name)
    else if (brokerName(name) !== name)
      notes.push(`${name} has no effect in a broker's file: its name there is ${brokerName(name)}.`)
    else if (/\$\{|\{\{/.test(value))
      throw new UsageError(`${path}: ${name} has a placeholder. Pass its value with --set ${name}=VALUE.`)
    else properties[name] = value.trim()
  }
  if (overridden.length > 0)
    notes.unshift(`chronik overrides or omits these keys of ${path}: ${overridden.join(', ')}.`)
  if (!('default.replication.factor' in {...properties, ...set}))
    notes.push("default.replication.factor is not set, so test topics get up to 3 replicas; Kafka's default is 1.")
  if (set.timing !== 'calm')
    notes.push("Session and election timeouts that are not set are shortened; --set timing=calm keeps Kafka's.")
  return {properties, notes}
}
