import type {Credentials} from '../../base/credentials.ts'
import {messageOf} from '../../base/errors.ts'
import {speaksTls} from '../../base/io/node/tls.ts'
import type {Address} from '../../base/io/ports.ts'
import {LOGIN_FAILED} from '../../protocol/client/connection.ts'

const HANDSHAKE_MS = 3_000
const UNREACHABLE = /ECONNREFUSED|ENOTFOUND|EAI_AGAIN|E(HOST|NET)UNREACH|^$/

const TLS_ERRORS: ReadonlyArray<[RegExp, string]> = [
  [
    /does not match certificate/,
    'use a host name from the certificate, or set ssl.endpoint.identification.algorithm to empty',
  ],
  [
    /self.signed certificate|unable to (verify|get)|signature failure/,
    "ssl.truststore.location must contain the broker's CA",
  ],
  [
    /alert .*(certificate|unknown ca)/,
    'the listener requires a client certificate that it trusts: see ssl.keystore.location',
  ],
]

/**
 * Explains why a listener did not respond. Kafka just closes a connection that has the wrong security protocol.
 * `hadVersions`: it did respond to ApiVersions, which needs no login.
 */
export async function diagnose(
  at: Address,
  error: unknown,
  {tls, login}: Credentials,
  hadVersions: boolean,
): Promise<string> {
  const full = messageOf(error)
  const message = /SSL routines:\w*:([^:]+)/.exec(full)?.[1] ?? full.trim()
  if (UNREACHABLE.test(message) || message.startsWith(LOGIN_FAILED)) return message || 'refuses connections'
  const advice = TLS_ERRORS.find(([pattern]) => pattern.test(message))?.[1]
  if (advice) return `${message} (${advice})`
  if (hadVersions)
    return !login && /closed|ECONNRESET/.test(message)
      ? `closed the connection, as a SASL listener does without a login: pass --command-config with security.protocol=SASL_${tls ? 'SSL' : 'PLAINTEXT'}`
      : message
  const isTls = await speaksTls(at, HANDSHAKE_MS)
  if (isTls && !tls) return 'uses TLS: pass --command-config with security.protocol=SSL or SASL_SSL'
  if (!isTls && tls) return `${message} (no TLS handshake: check security.protocol)`
  return tls && /closed|ECONNRESET|EPIPE/.test(message)
    ? `${message} (the listener may require a client certificate that it trusts)`
    : message
}
