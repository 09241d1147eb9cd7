import {toHex, utf8} from '../bytes.ts'
import type {Credentials} from '../credentials.ts'
import {hmacSha256} from '../hash.ts'

/**
 * The security of a cluster's Kafka ports. `tls`: encryption only. `sasl`: clients also authenticate. `acl`: they are
 * also authorised by ACLs.
 */
export const SECURITY_LEVELS = ['tls', 'sasl', 'acl'] as const
export type SecurityLevel = (typeof SECURITY_LEVELS)[number]

/**
 * The keys of a cluster, shared by all its nodes. They are stored only in `cluster.json` and in the nodes'
 * configuration files, which only their owner can read.
 */
export interface ClusterSecurity {
  level: SecurityLevel
  /** False: connections are not encrypted, and the certificates are unused. */
  tls?: false
  /** The CA certificate that clients trust; PEM. Its key was discarded after signing the node certificate. */
  ca: string
  /** The nodes' certificate and its private key; PEM. */
  certificate: string
  key: string
  /** The initial users. Later password changes are only in the metadata. Absent with `tls`. */
  users?: FirstUser[]
}

/** Undefined if connections are not encrypted. */
export function tlsOf(security: ClusterSecurity | undefined): ClusterSecurity | undefined {
  return security?.tls === false ? undefined : security
}

/** Kafka's `security.protocol`. */
export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'

export function protocolOf(security: ClusterSecurity | undefined): SecurityProtocol {
  const transport = tlsOf(security) ? 'SSL' : 'PLAINTEXT'
  return security?.users ? `SASL_${transport}` : transport
}

export interface FirstUser {
  username: string
  password: string
}

/** The users of a new cluster: a super user, and one for an application. */
export const SUPER_USER = 'admin'
export const PLAIN_USER = 'client'

/** The reserved principal of the nodes and of chronik's own clients. */
export const OWN_USER = '__chronik'

/** ACLs do not apply to them. */
export const SUPER_USERS: readonly string[] = [SUPER_USER, OWN_USER].map(name => `User:${name}`)

/** The credentials of `OWN_USER`. They derive from the cluster's secret, so no change of users can lock it out. */
export function ownLogin(secret: string): FirstUser {
  return {username: OWN_USER, password: toHex(hmacSha256(utf8(secret), utf8('kafka')))}
}

/** What chronik's own clients need to connect to a cluster with this security. */
export function ownCredentials(security: ClusterSecurity | undefined, secret: string): Credentials {
  return {
    ...(security && tlsOf(security) && {tls: {ca: security.ca}}),
    ...(security?.users && {login: {mechanism: 'PLAIN', ...ownLogin(secret)}}),
  }
}
