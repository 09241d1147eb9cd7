import net from 'node:net'
import type {Network} from '../ports.ts'
import {networkOf} from './network.ts'

/** A self-signed certificate that is trusted, and for who listens what it shows; all PEM. */
export interface TlsKeys {
  ca: string
  certificate?: string
  key?: string
}

const VERSION_MIN = 'TLSv1.2'

/**
 * TCP and unix sockets with TLS on all of them. A connection is handed over before its handshake, so that whoever
 * limits connections counts those that never finish it; one that fails is closed with the reason.
 */
export function tlsNetwork({ca, certificate, key}: TlsKeys): Network {
  // Loaded only here, because most nodes start without TLS.
  const tls = process.getBuiltinModule('node:tls')
  const secureContext = tls.createSecureContext({ca, cert: certificate, key, minVersion: VERSION_MIN})
  return networkOf({
    accept: (socket, take) => new tls.TLSSocket(socket, {isServer: true, secureContext}).on('data', take),
    dial: (to, take) => tls.connect({...to, secureContext, servername: nameOf(to)}).on('data', take),
    opened: 'secureConnect',
  })
}

/** The name to look for in the certificate. Addresses are no server names; a unix socket is of this machine. */
function nameOf(to: {host: string} | {path: string}): string {
  if ('path' in to) return 'localhost'
  return net.isIP(to.host) ? '' : to.host
}
