import {isIP} from 'node:net'
import type {KafkaConfig, SASLOptions} from 'kafkajs'
import type {Credentials, SaslLogin} from '../../base/credentials.ts'
import {clientTlsOptions, type TlsOptions} from '../../base/io/node/tls.ts'

/** The TLS and SASL options of kafkajs. */
export function securedKafkajs({tls, login}: Credentials): Pick<KafkaConfig, 'ssl' | 'sasl'> {
  return {
    ...(tls && {ssl: clientTlsOptions(tls)}),
    ...(login && {sasl: {...login, mechanism: login.mechanism.toLowerCase()} as SASLOptions}),
  }
}

/** The same for @platformatic/kafka, which sends a server name (SNI) only on request. */
export function securedPlatformatic(
  {tls, login}: Credentials,
  bootstrap: readonly string[],
): {tls?: TlsOptions; tlsServerName?: boolean; sasl?: SaslLogin} {
  const tlsServerName = bootstrap.every(address => !isIP(address.slice(0, address.lastIndexOf(':'))))
  return {...(tls && {tls: clientTlsOptions(tls), tlsServerName}), ...(login && {sasl: {...login}})}
}
