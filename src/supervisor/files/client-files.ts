import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {type ClusterSecurity, type FirstUser, protocolOf, tlsOf} from '../../contracts/security.ts'

/** In the folder of a cluster whose ports are guarded: the certificate that its clients are told to trust. */
export const CA_FILE = 'ca.pem'

/** The settings of Java's clients, in a file for each of the first users. */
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

/** Made anew at each start, because the folder may have been moved. */
export function writeClientFiles(dir: string, security: ClusterSecurity | undefined): void {
  if (!security) return
  if (tlsOf(security)) writeFileSync(join(dir, CA_FILE), security.ca, {mode: 0o600})
  for (const {path, properties} of clientFiles(dir, security)) {
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(path, lines.join(''), {mode: 0o600})
  }
}
