import {toHex, utf8} from '../base/bytes.ts'
import {hmacSha256} from '../base/hash.ts'

/**
 * How the Kafka ports of a cluster are guarded. `tls`: connections are encrypted, and anybody may come; `sasl`: clients
 * also prove who they are; `acl`: and may do what access control lists allow them.
 */
export const SECURITY_LEVELS = ['tls', 'sasl', 'acl'] as const
export type SecurityLevel = (typeof SECURITY_LEVELS)[number]

/**
 * The keys of a cluster, the same on all nodes, those to come included. They lie in `cluster.json` and in the
 * configurations of nodes, which only their owner can read, and go nowhere else.
 */
export interface ClusterSecurity {
  level: SecurityLevel
  /** False: connections are not encrypted, and nobody uses the certificates. */
  tls?: false
  /** The certificate that clients trust; PEM. Its key was thrown away once it had signed the other one. */
  ca: string
  /** What the nodes show, and its private key; PEM. */
  certificate: string
  key: string
  /** The first users, as they were created; whoever changes a password does that in the metadata. Absent with `tls`. */
  users?: FirstUser[]
}

/** The keys that connections are encrypted with; undefined when they are not. */
export function tlsOf(security: ClusterSecurity | undefined): ClusterSecurity | undefined {
  return security?.tls === false ? undefined : security
}

/** What clients speak, in Kafka's words: `security.protocol`. */
export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'

export function protocolOf(security: ClusterSecurity | undefined): SecurityProtocol {
  const transport = tlsOf(security) ? 'SSL' : 'PLAINTEXT'
  return security?.users ? `SASL_${transport}` : transport
}

export interface FirstUser {
  username: string
  password: string
}

/** The users that a new cluster has: one that may do everything, and one for an application. */
export const SUPER_USER = 'admin'
export const PLAIN_USER = 'client'

/** The name under which nodes talk to each other's Kafka ports, and the lab to all. Nobody else can have it. */
export const OWN_USER = '__chronik'

/** They may do everything, whatever lists say. */
export const SUPER_USERS: readonly string[] = [SUPER_USER, OWN_USER].map(name => `User:${name}`)

/** How they log in. It follows from the cluster's secret, so that no change of users locks them out. */
export function ownLogin(secret: string): FirstUser {
  return {username: OWN_USER, password: toHex(hmacSha256(utf8(secret), utf8('kafka')))}
}
