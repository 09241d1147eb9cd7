import type {Clock, Network} from '../ports.ts'
import {nodeClock} from './clock.ts'
import {nodeNetwork} from './network.ts'
import {tlsNetwork} from './tls.ts'

/** What a Kafka client needs beside the addresses of a cluster. Nothing, when its ports are open to anybody. */
export interface Access {
  /** The certificate that it trusts, PEM; its connections use TLS. */
  ca?: string
  /** With which it logs in. */
  login?: {username: string; password: string}
  /** Present when somebody else wrote the brokers; `malformed` is told of answers that cannot be read. */
  foreign?: {malformed?(what: string): void}
}

/** The ports of a client in this process. */
export function clientPorts({ca, ...rest}: Access): {clock: Clock; network: Network} & Omit<Access, 'ca'> {
  return {clock: nodeClock, network: ca === undefined ? nodeNetwork : tlsNetwork({ca}), ...rest}
}
