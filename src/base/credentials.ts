export const SASL_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const

export interface SaslLogin {
  mechanism: (typeof SASL_MECHANISMS)[number]
  username: string
  password: string
}

/** Certificates and keys are PEM. */
export interface ClientTls {
  /** The trusted certificates. Absent: the public CAs that Node.js trusts. */
  ca?: string
  /** The client's own certificate chain and private key, for mutual TLS. */
  cert?: string
  key?: string
  /** The broker's certificate need not match its host name. */
  anyHost?: true
}

/** What a Kafka client needs for a secured listener. It must never be part of a snapshot, a report or an argument. */
export interface Credentials {
  tls?: ClientTls
  login?: SaslLogin
}
