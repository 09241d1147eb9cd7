import {fromUtf8, utf8} from '../../base/bytes.ts'
import {digestOf, type HashName, hmacOf, pbkdf2Of, sameDigest} from '../../base/hash.ts'

/** SCRAM (RFC 5802, RFC 7677) as in Kafka: without channel binding. */
export const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
export type ScramMechanism = (typeof SCRAM_MECHANISMS)[number]

/** The stored form of a password. Bytes are base64, as in the messages. */
export interface ScramCredential {
  iterations: number
  salt: string
  storedKey: string
  serverKey: string
}

const HASHES: Record<ScramMechanism, HashName> = {'SCRAM-SHA-256': 'sha256', 'SCRAM-SHA-512': 'sha512'}
export const ITERATIONS_MIN = 4_096
export const ITERATIONS_MAX = 16_384

const fromBase64 = (text: string): Uint8Array => Buffer.from(text, 'base64')
const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64')

/** `salted`: the PBKDF2 of the password, which is all that a client sends to change it. */
export function credentialOfSalted(
  mechanism: ScramMechanism,
  salted: Uint8Array,
  salt: Uint8Array,
  iterations: number,
): ScramCredential {
  const hash = HASHES[mechanism]
  return {
    iterations,
    salt: toBase64(salt),
    storedKey: toBase64(digestOf(hash, hmacOf(hash, salted, utf8('Client Key')))),
    serverKey: toBase64(hmacOf(hash, salted, utf8('Server Key'))),
  }
}

export function credentialOf(
  mechanism: ScramMechanism,
  password: string,
  salt: Uint8Array,
  iterations = ITERATIONS_MIN,
): ScramCredential {
  const salted = pbkdf2Of(HASHES[mechanism], utf8(password.normalize('NFKC')), salt, iterations)
  return credentialOfSalted(mechanism, salted, salt, iterations)
}

/** For SASL/PLAIN, where the password itself arrives. */
export function isPasswordOf(mechanism: ScramMechanism, credential: ScramCredential, password: string): boolean {
  const {iterations, salt, storedKey} = credential
  const given = credentialOf(mechanism, password, fromBase64(salt), iterations)
  return sameDigest(fromBase64(given.storedKey), fromBase64(storedKey))
}

export interface ClientFirst {
  user: string
  nonce: string
  /** The message without its GS2 header. */
  bare: string
}

/** Undefined if the message is malformed, or requests a feature that Kafka does not support. */
export function readClientFirst(bytes: Uint8Array): ClientFirst | undefined {
  const match = /^n,(?:a=([^,]*))?,(n=((?:[^,=]|=2C|=3D)+),r=([\x21-\x2b\x2d-\x7e]+)(?:,.*)?)$/.exec(fromUtf8(bytes))
  if (!match) return undefined
  const [, authorizationId, bare, name, nonce] = match
  if (authorizationId !== undefined && authorizationId !== name) return undefined
  return {user: name.replaceAll('=2C', ',').replaceAll('=3D', '='), nonce, bare}
}

/** The server's side of one exchange. `nonce`: the server's part, which must be unpredictable. */
export class ScramExchange {
  readonly #hash: HashName
  readonly #credential: ScramCredential
  readonly #first: ClientFirst
  readonly #nonce: string
  /** The server-first message. */
  readonly challenge: string

  constructor(mechanism: ScramMechanism, credential: ScramCredential, first: ClientFirst, nonce: string) {
    this.#hash = HASHES[mechanism]
    this.#credential = credential
    this.#first = first
    this.#nonce = first.nonce + nonce
    this.challenge = `r=${this.#nonce},s=${credential.salt},i=${credential.iterations}`
  }

  /** Returns the server-final message, or undefined if the client's proof is invalid. */
  finish(bytes: Uint8Array): string | undefined {
    const match = /^(c=([A-Za-z0-9+/=]*),r=([^,]+)(?:,.*)?),p=([A-Za-z0-9+/=]+)$/.exec(fromUtf8(bytes))
    if (!match) return undefined
    const [, withoutProof, binding, nonce, proof] = match
    if (nonce !== this.#nonce || !fromUtf8(fromBase64(binding)).startsWith('n,')) return undefined
    const {storedKey, serverKey} = this.#credential
    const authMessage = utf8(`${this.#first.bare},${this.challenge},${withoutProof}`)
    const stored = fromBase64(storedKey)
    const signature = hmacOf(this.#hash, stored, authMessage)
    const proven = fromBase64(proof)
    if (proven.length !== signature.length) return undefined
    const clientKey = proven.map((byte, i) => byte ^ signature[i])
    if (!sameDigest(digestOf(this.#hash, clientKey), stored)) return undefined
    return `v=${toBase64(hmacOf(this.#hash, fromBase64(serverKey), authMessage))}`
  }
}

/** Limits the CPU time that a server can demand. */
const CLIENT_ITERATIONS_MAX = 1_000_000

/** The client's first message. */
export function clientFirst(user: string, nonce: string): ClientFirst & {message: string} {
  const bare = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`
  return {user, nonce, bare, message: `n,,${bare}`}
}

/**
 * The client-final message, and the server signature to expect. Undefined if the challenge is invalid. Like Kafka's own
 * client, this does not normalise the password.
 */
export function clientFinal(
  mechanism: ScramMechanism,
  password: string,
  first: ClientFirst,
  challenge: string,
): {message: string; signature: string} | undefined {
  const [, nonce, encodedSalt, count] = /^r=([^,]+),s=([A-Za-z0-9+/=]+),i=(\d+)(?:,|$)/.exec(challenge) ?? []
  const iterations = Number(count)
  if (!nonce?.startsWith(first.nonce) || iterations < ITERATIONS_MIN || iterations > CLIENT_ITERATIONS_MAX)
    return undefined
  const hash = HASHES[mechanism]
  const salted = pbkdf2Of(hash, utf8(password), fromBase64(encodedSalt), iterations)
  const withoutProof = `c=${toBase64(utf8('n,,'))},r=${nonce}`
  const transcript = utf8(`${first.bare},${challenge},${withoutProof}`)
  const clientKey = hmacOf(hash, salted, utf8('Client Key'))
  const mask = hmacOf(hash, digestOf(hash, clientKey), transcript)
  return {
    message: `${withoutProof},p=${toBase64(clientKey.map((byte, i) => byte ^ mask[i]))}`,
    signature: `v=${toBase64(hmacOf(hash, hmacOf(hash, salted, utf8('Server Key')), transcript))}`,
  }
}
