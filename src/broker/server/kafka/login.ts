import {fromUtf8, utf8} from '../../../base/bytes.ts'
import {sameSecret} from '../../../base/hash.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import {
  isPasswordOf,
  readClientFirst,
  SCRAM_MECHANISMS,
  ScramExchange,
  type ScramMechanism,
} from '../../../protocol/kafka/scram.ts'
import type {Backend} from '../backend.ts'

const MECHANISMS = ['PLAIN', ...SCRAM_MECHANISMS]
const NONCE_WORDS = 5

const ANONYMOUS = 'User:ANONYMOUS'

export interface LoginStep {
  error: number
  message?: string
  bytes?: Uint8Array
  /** In the last step: the session lifetime, within which the client must re-authenticate. */
  lastsMs?: number
}

/**
 * The authentication state of a connection: SaslHandshake selects the mechanism, then SaslAuthenticate carries its
 * messages. Without authentication, every client is anonymous.
 *
 * With `connections.max.reauth.ms`, a session expires. The client renews it on the same connection, with the same user
 * and mechanism (KIP-368).
 */
export class Login {
  readonly #backend: Backend
  /** Undefined until the client has authenticated. */
  principal: string | undefined
  /** Authentication failed, and the connection closes after the error response. */
  failed = false
  #mechanism: string | undefined
  /** Between a handshake and the last message of its mechanism. */
  #isUnderWay = false
  #expiresAtMs: number | undefined
  #isBare = false
  #busy = false
  #scram: {user: string; exchange: ScramExchange} | undefined

  constructor(backend: Backend) {
    this.#backend = backend
    if (!backend.logins) this.principal = ANONYMOUS
  }

  /** After version 0 of the handshake, the messages of the mechanism come without Kafka's headers. */
  get isBare(): boolean {
    return this.#isBare && this.principal === undefined
  }

  get hasExpired(): boolean {
    return this.#expiresAtMs !== undefined && this.#backend.io.clock.monotonicMs() > this.#expiresAtMs
  }

  handshake(mechanism: string, version: number): {error: number; mechanisms: string[]} {
    const mayBegin = this.principal === undefined || (this.#expiresAtMs !== undefined && version > 0)
    if (this.#isUnderWay || !mayBegin) return {error: KafkaError.ILLEGAL_SASL_STATE, mechanisms: []}
    const mechanisms = this.#mechanism === undefined ? MECHANISMS : [this.#mechanism]
    if (!mechanisms.includes(mechanism)) {
      this.failed = true
      return {error: KafkaError.UNSUPPORTED_SASL_MECHANISM, mechanisms}
    }
    this.#mechanism = mechanism
    this.#isUnderWay = true
    this.#isBare = version === 0
    this.#scram = undefined
    return {error: KafkaError.NONE, mechanisms}
  }

  async authenticate(bytes: Uint8Array): Promise<LoginStep> {
    const mechanism = this.#mechanism
    if (!this.#isUnderWay || this.#busy)
      return {error: KafkaError.ILLEGAL_SASL_STATE, message: 'SaslAuthenticate comes after SaslHandshake, once'}
    this.#busy = true
    try {
      const step =
        mechanism === 'PLAIN' ? await this.#plain(bytes) : await this.#challenged(mechanism as ScramMechanism, bytes)
      if (step) return step
    } finally {
      this.#busy = false
    }
    this.failed = true
    return {
      error: KafkaError.SASL_AUTHENTICATION_FAILED,
      // The same for an unknown user and a wrong password.
      message: `Authentication failed: invalid credentials with SASL mechanism ${mechanism}`,
    }
  }

  async #plain(bytes: Uint8Array): Promise<LoginStep | undefined> {
    const parts = fromUtf8(bytes).split('\0')
    const [authorizationId, user, password] = parts
    if (parts.length !== 3 || user === '' || password === '' || !['', user].includes(authorizationId)) return undefined
    const {logins} = this.#backend
    const own = logins?.own
    if (own && user === own.username) return sameSecret(password, own.password) ? this.#is(user) : undefined
    const known = (await logins?.credentials(user)) ?? {}
    const [mechanism] = SCRAM_MECHANISMS.filter(m => known[m])
    const credential = mechanism && known[mechanism]
    return credential && isPasswordOf(mechanism, credential, password) ? this.#is(user) : undefined
  }

  async #challenged(mechanism: ScramMechanism, bytes: Uint8Array): Promise<LoginStep | undefined> {
    if (this.#scram) {
      const {exchange, user} = this.#scram
      const signature = exchange.finish(bytes)
      return signature === undefined ? undefined : this.#is(user, utf8(signature))
    }
    const first = readClientFirst(bytes)
    const credential = first && (await this.#backend.logins?.credentials(first.user))?.[mechanism]
    if (!credential) return undefined
    const {random} = this.#backend.io
    const nonce = Array.from({length: NONCE_WORDS}, () => random.u32().toString(16).padStart(8, '0')).join('')
    const exchange = new ScramExchange(mechanism, credential, first, nonce)
    this.#scram = {user: first.user, exchange}
    return {error: KafkaError.NONE, bytes: utf8(exchange.challenge)}
  }

  /** Undefined if the connection belongs to another user. */
  #is(user: string, bytes?: Uint8Array): LoginStep | undefined {
    const principal = `User:${user}`
    if ((this.principal ?? principal) !== principal) return undefined
    this.principal = principal
    this.#isUnderWay = false
    const {io, logins, settings} = this.#backend
    const lastsMs = settings['connections.max.reauth.ms']
    // Nodes and the lab do not renew their logins.
    if (!lastsMs || user === logins?.own.username) return {error: KafkaError.NONE, bytes}
    this.#expiresAtMs = io.clock.monotonicMs() + lastsMs
    return {error: KafkaError.NONE, bytes, lastsMs}
  }
}
