import {join} from 'node:path'
import type {KafkaConfig} from 'kafkajs'
import {tlsOf} from '../base/contracts/security.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {keptSecurity} from '../cluster/supervisor/access.ts'
import {CA_FILE, clientFiles} from '../cluster/supervisor/files/client-files.ts'
import {table} from './render/table.ts'

/** The client settings for a secured cluster, as printed by `--json`. */
export interface ClientSettings {
  level: string
  /** The path of the CA certificate, in PEM format. Absent without TLS. */
  ca?: string
  /** Properties for Java clients, and the file that holds them. With SASL, they are those of the first user. */
  properties: Record<string, string>
  propertiesFile: string
  /** kafkajs options for the same user. They contain the certificate itself. */
  kafkajs: Pick<KafkaConfig, 'ssl' | 'sasl'>
  users?: Array<{username: string; password: string; propertiesFile: string}>
}

/** Undefined if the cluster is not secured. */
export function clientSettings(snapshot: ClusterSnapshot): ClientSettings | undefined {
  const kept = keptSecurity(snapshot)
  if (!kept) return undefined
  const {ca, level} = kept
  const files = clientFiles(snapshot.dir, kept)
  const [{path: propertiesFile, properties, user}] = files
  return {
    level,
    ...(tlsOf(kept) && {ca: join(snapshot.dir, CA_FILE)}),
    properties,
    propertiesFile,
    kafkajs: {...(tlsOf(kept) && {ssl: {ca: [ca]}}), ...(user ? {sasl: {mechanism: 'scram-sha-512', ...user}} : {})},
    ...(user ? {users: files.flatMap(f => (f.user ? [{...f.user, propertiesFile: f.path}] : []))} : {}),
  }
}

/** The settings as text that can be copied. */
export function clientLines({bootstrap}: ClusterSnapshot, settings: ClientSettings): string {
  const {ca, kafkajs, properties, propertiesFile, users = []} = settings
  const brokers = bootstrap.map(address => `'${address}'`).join(', ')
  const [user] = users
  const sasl =
    user && kafkajs.sasl && `{mechanism: 'scram-sha-512', username: '${user.username}', password: '${user.password}'}`
  const options = [
    `brokers: [${brokers}]`,
    ca ? `ssl: {ca: [readFileSync('${ca}', 'utf8')]}` : [],
    sasl ? `sasl: ${sasl}` : [],
  ]
  const rows = [
    ['kafkajs', `new Kafka({${options.flat().join(', ')}})`],
    ['Java', `${propertiesFile}:`],
    ...Object.entries(properties).map(([name, value]) => ['', `  ${name}=${value}`]),
    ...users
      .slice(1)
      .map(other => ['also', `user ${other.username}, password ${other.password}: ${other.propertiesFile}`]),
  ]
  // Not wrapped: these lines are for copying.
  return table(rows, new Set(), Infinity)
}
