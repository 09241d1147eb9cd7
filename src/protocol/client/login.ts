import {fromUtf8} from '../../base/bytes.ts'
import type {SaslLogin} from '../../base/credentials.ts'
import {KafkaError} from '../kafka/errors.ts'
import {authenticateFrame, authenticateIn, handshakeFrame, handshakeIn} from '../kafka/login.ts'
import {clientFinal, clientFirst} from '../kafka/scram.ts'

export interface ClientLogin extends SaslLogin {
  /** A new unpredictable string without commas. */
  nonce(): string
}

/** Yields request frames and takes their responses. Returns the lifetime of the session in ms; 0 is unlimited. */
export type LoginSteps = Generator<Uint8Array, number, Uint8Array>

/** One SASL authentication. Throws the reason if it fails. */
export function* loginSteps({mechanism, username, password, nonce}: ClientLogin): LoginSteps {
  const {errorCode, mechanisms} = handshakeIn(yield handshakeFrame(mechanism))
  if (errorCode !== KafkaError.NONE)
    throw new Error(
      mechanisms.length > 0
        ? `the listener offers ${mechanisms.join(', ')}, not ${mechanism} (sasl.mechanism)`
        : 'the listener does not use SASL (security.protocol)',
    )
  if (mechanism === 'PLAIN') return accepted(yield authenticateFrame(`\0${username}\0${password}`)).lifetimeMs
  const first = clientFirst(username, nonce())
  const final = clientFinal(mechanism, password, first, accepted(yield authenticateFrame(first.message)).message)
  if (!final) throw new Error('the broker sent an invalid SCRAM challenge')
  const {message, lifetimeMs} = accepted(yield authenticateFrame(final.message))
  if (message.split(',')[0] !== final.signature) throw new Error("the broker's SCRAM signature is wrong")
  return lifetimeMs
}

function accepted(response: Uint8Array): {message: string; lifetimeMs: number} {
  const {errorCode, errorMessage, authBytes, sessionLifetimeMs} = authenticateIn(response)
  if (errorCode !== KafkaError.NONE) throw new Error(errorMessage || `error ${errorCode}`)
  return {message: fromUtf8(authBytes), lifetimeMs: sessionLifetimeMs}
}
