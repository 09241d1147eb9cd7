import {randomUUID} from 'node:crypto'
import type {Credentials, SaslLogin} from '../../credentials.ts'
import type {Clock, Network} from '../ports.ts'
import {nodeClock} from './clock.ts'
import {nodeNetwork} from './network.ts'
import {clientTlsOptions, tlsNetworkWith} from './tls.ts'

/** What a Kafka client needs besides the addresses of a cluster. Empty for a cluster without security. */
export interface Access extends Credentials {
  /** Receives the responses that cannot be decoded. */
  malformed?(what: string): void
}

interface Ports {
  negotiation: Pick<Access, 'malformed'>
  clock: Clock
  network: Network
  login?: SaslLogin & {nonce(): string}
}

/** The ports of a client in this process. */
export function clientPorts({tls, login, malformed}: Access): Ports {
  return {
    clock: nodeClock,
    network: tls ? tlsNetworkWith(clientTlsOptions(tls)) : nodeNetwork,
    login: login && {...login, nonce: randomUUID},
    negotiation: {malformed},
  }
}
