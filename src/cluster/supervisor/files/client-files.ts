import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {type ClusterSecurity, type FirstUser, protocolOf, tlsOf} from '../../../base/contracts/security.ts'

/** The CA certificate for clients, in the directory of a cluster with TLS. */
export const CA_FILE = 'ca.pem'

/** Java client properties, in one file for each initial user. */
export interface ClientFile {
  path: string
  properties: Record<string, string>
  user?: FirstUser
}

export function clientFiles(dir: string, security: ClusterSecurity): ClientFile[] {
  const {users} = security
  const trust = {'ssl.truststore.type': 'PEM', 'ssl.truststore.location': join(dir, CA_FILE)}
  const connection = {'security.protocol': protocolOf(security), ...(tlsOf(security) && trust)}
  if (!users) return [{path: join(dir, 'client.properties'), properties: connection}]
  return users.map(user => ({
    path: join(dir, `${user.username}.properties`),
    properties: {
      ...connection,
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user.username}" password="${user.password}";`,
    },
    user,
  }))
}

/** The names of the files that `writeClientFiles` writes. */
export function clientFileNames(security: ClusterSecurity | undefined): string[] {
  if (!security) return []
  return [...(tlsOf(security) ? [CA_FILE] : []), ...clientFiles('', security).map(({path}) => path)]
}

/** Rewritten at each start, because the directory may have moved. */
export function writeClientFiles(dir: string, security: ClusterSecurity | undefined): void {
  if (!security) return
  if (tlsOf(security)) writeFileSync(join(dir, CA_FILE), security.ca, {mode: 0o600})
  for (const {path, properties} of clientFiles(dir, security)) {
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(path, lines.join(''), {mode: 0o600})
  }
}
