import {utf8, viewOf} from '../../base/bytes.ts'
import type {ClientSide} from './api.ts'
import {KafkaError} from './errors.ts'
import * as SaslAuthenticate from './generated/apis/sasl-authenticate.ts'
import * as SaslHandshake from './generated/apis/sasl-handshake.ts'
import type * as authenticateResponses from './generated/sasl-authenticate-response.ts'
import type * as handshakeResponses from './generated/sasl-handshake-response.ts'
import {WireReader, WireWriter} from './wire.ts'

export interface Login {
  username: string
  password: string
}

const HANDSHAKE = {...SaslHandshake.client, version: 1}
const AUTHENTICATE = {...SaslAuthenticate.client, version: 1}
/** No other request has this correlation id. */
export const LOGIN_CORRELATION = 0
/** The correlation id. */
const HEAD_BYTES = 4

/**
 * The first requests of a client that authenticates with SASL/PLAIN. Each is sent after the previous response. Only for
 * TLS connections.
 */
export function loginFrames({username, password}: Login): Uint8Array[] {
  return [handshakeFrame('PLAIN'), authenticateFrame(`\0${username}\0${password}`)]
}

export function handshakeFrame(mechanism: string): Uint8Array {
  return frame(HANDSHAKE, {mechanism})
}

export function authenticateFrame(message: string): Uint8Array {
  return frame(AUTHENTICATE, {authBytes: utf8(message)})
}

/** `response`: a frame without its length. */
export function handshakeIn(response: Uint8Array): handshakeResponses.SaslHandshakeResponse {
  return HANDSHAKE.readResponse(new WireReader(response, HEAD_BYTES), HANDSHAKE.version)
}

export function authenticateIn(response: Uint8Array): authenticateResponses.SaslAuthenticateResponse {
  return AUTHENTICATE.readResponse(new WireReader(response, HEAD_BYTES), AUTHENTICATE.version)
}

/** Does the response to `loginFrames[step]` reject the login? */
export function isLoginRefused(response: Uint8Array, step: number): boolean {
  return (step === 0 ? handshakeIn : authenticateIn)(response).errorCode !== KafkaError.NONE
}

function frame<Q, P>({key, version, writeRequest}: ClientSide<Q, P> & {version: number}, request: Q): Uint8Array {
  const w = new WireWriter(128)
  w.int32(0)
  w.int16(key)
  w.int16(version)
  w.int32(LOGIN_CORRELATION)
  w.string('chronik', false)
  writeRequest(w, request, version)
  const bytes = w.written()
  viewOf(bytes).setInt32(0, bytes.length - 4)
  return bytes
}
