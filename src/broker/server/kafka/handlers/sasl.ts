import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as authenticateRequests from '../../../../protocol/kafka/generated/sasl-authenticate-request.ts'
import * as authenticateResponses from '../../../../protocol/kafka/generated/sasl-authenticate-response.ts'
import * as handshakeRequests from '../../../../protocol/kafka/generated/sasl-handshake-request.ts'
import * as handshakeResponses from '../../../../protocol/kafka/generated/sasl-handshake-response.ts'
import {type Api, api} from '../api.ts'

export const SASL_HANDSHAKE = 17
export const SASL_AUTHENTICATE = 36

const saslHandshake = api<handshakeRequests.SaslHandshakeRequest, handshakeResponses.SaslHandshakeResponseInit>({
  key: SASL_HANDSHAKE,
  name: 'SaslHandshake',
  versions: handshakeRequests.saslHandshakeRequestVersions,
  flexible: handshakeRequests.saslHandshakeRequestFlexible,
  read: handshakeRequests.readSaslHandshakeRequest,
  write: handshakeResponses.writeSaslHandshakeResponse,
  respond: async ({mechanism}, {login, version}) => {
    const {error, mechanisms} = login.handshake(mechanism, version)
    return {errorCode: error, mechanisms}
  },
})

const saslAuthenticate = api<
  authenticateRequests.SaslAuthenticateRequest,
  authenticateResponses.SaslAuthenticateResponseInit
>({
  key: SASL_AUTHENTICATE,
  name: 'SaslAuthenticate',
  versions: authenticateRequests.saslAuthenticateRequestVersions,
  flexible: authenticateRequests.saslAuthenticateRequestFlexible,
  read: authenticateRequests.readSaslAuthenticateRequest,
  write: authenticateResponses.writeSaslAuthenticateResponse,
  respond: async ({authBytes}, {login}) => {
    const {error, message, bytes, lastsMs} = await login.authenticate(authBytes)
    return {
      errorCode: error,
      errorMessage: error === KafkaError.NONE ? null : (message ?? null),
      authBytes: bytes ?? new Uint8Array(0),
      sessionLifetimeMs: lastsMs ?? 0,
    }
  },
})

export const saslApis: readonly Api[] = [saslHandshake, saslAuthenticate]
