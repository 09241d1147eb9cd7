import net from 'node:net'
import type {ConnectionOptions, SecureContext} from 'node:tls'
import type {ClientTls} from '../../credentials.ts'
import type {Network} from '../ports.ts'
import {networkOf} from './network.ts'

/** The trusted self-signed certificate, and a listener's own certificate and key; all PEM. */
export interface TlsKeys {
  ca: string
  certificate?: string
  key?: string
}

const VERSION_MIN = 'TLSv1.2'

/**
 * TCP and unix sockets with TLS. A connection is handed over before its handshake, so that connection limits include
 * those that never finish it. A failed handshake closes it with the reason.
 */
export function tlsNetwork({ca, certificate, key}: TlsKeys): Network {
  // Loaded only here, because most nodes start without TLS.
  const tls = process.getBuiltinModule('node:tls')
  return tlsNetworkWith({secureContext: tls.createSecureContext({ca, cert: certificate, key, minVersion: VERSION_MIN})})
}

export type TlsOptions = Pick<ConnectionOptions, 'secureContext' | 'checkServerIdentity'>

/** Parsing a trust store takes milliseconds, and workloads create many clients. */
const contexts = new WeakMap<ClientTls, SecureContext>()

/** As in Java, any trusted certificate ends a chain, also one that is not a root. Throws on an invalid key. */
export function clientTlsOptions(client: ClientTls): TlsOptions {
  const {anyHost, ...keys} = client
  const secureContext =
    contexts.get(client) ??
    process
      .getBuiltinModule('node:tls')
      .createSecureContext({...keys, minVersion: VERSION_MIN, allowPartialTrustChain: true})
  contexts.set(client, secureContext)
  return anyHost ? {secureContext, checkServerIdentity: () => undefined} : {secureContext}
}

export function tlsNetworkWith(options: TlsOptions): Network {
  const tls = process.getBuiltinModule('node:tls')
  return networkOf({
    accept: (socket, onData) => new tls.TLSSocket(socket, {isServer: true, ...options}).on('data', onData),
    dial: (to, onData) => tls.connect({...to, ...options, servername: nameOf(to)}).on('data', onData),
    opened: 'secureConnect',
  })
}

/** The name to verify in the certificate. An IP address is not a server name; a unix socket counts as localhost. */
function nameOf(to: {host: string} | {path: string}): string {
  if ('path' in to) return 'localhost'
  return net.isIP(to.host) ? '' : to.host
}

/** Does this address respond to a TLS handshake, with whatever certificate? No data is sent. */
export function speaksTls(to: {host: string; port: number}, withinMs: number): Promise<boolean> {
  const socket = process
    .getBuiltinModule('node:tls')
    .connect({...to, servername: nameOf(to), rejectUnauthorized: false})
  return new Promise<boolean>(resolve => {
    socket.setTimeout(withinMs, () => resolve(false))
    socket.on('secureConnect', () => resolve(true))
    socket.on('error', error => resolve(/alert/.test(error.message)))
  }).finally(() => socket.destroy())
}
