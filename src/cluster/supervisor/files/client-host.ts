// `--host` and `--advertised-host`. They move only the proxies of the client ports; all else stays on 127.0.0.1.
import {X509Certificate} from 'node:crypto'
import {lookup} from 'node:dns/promises'
import {once} from 'node:events'
import net from 'node:net'
import {LOOPBACK} from '../../../base/contracts/node-config.ts'
import {tlsOf} from '../../../base/contracts/security.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, systemCode, UsageError} from '../../../base/errors.ts'
import {contractOf} from '../../../engines/index.ts'
import type {ClientHost, ClusterSpec} from './spec.ts'

export const ALL_INTERFACES = '0.0.0.0'
const DEFAULT: ClientHost = {listen: LOOPBACK, advertised: LOOPBACK}

export interface HostRequest {
  host?: string
  advertisedHost?: string
}

export function clientHostOf(spec: Pick<ClusterSpec, 'clientHost'>): ClientHost {
  return spec.clientHost ?? DEFAULT
}

/** Undefined if the request has neither option. Checks only the syntax. */
export function requestedHost({host, advertisedHost}: HostRequest): ClientHost | undefined {
  if (host === undefined && advertisedHost === undefined) return undefined
  const listen = host === undefined || host === 'localhost' ? LOOPBACK : host
  const advertised = advertisedHost ?? listen
  if (!net.isIPv4(listen)) throw new UsageError(`Invalid host "${listen}": expected an IPv4 address of this machine.`)
  if (advertised === ALL_INTERFACES)
    throw new UsageError(`Clients cannot connect to ${ALL_INTERFACES}. Give their address as --advertised-host.`)
  if (!/^\w[\w.-]{0,252}$/.test(advertised))
    throw new UsageError(`Invalid advertised host "${advertised}": expected a name or IPv4 address, without a port.`)
  return {listen, advertised}
}

/** Whether the request asks for other addresses than the cluster has. */
export function changesHost(spec: ClusterSpec, request: HostRequest): boolean {
  const stored = clientHostOf(spec)
  const wanted = requestedHost(request)
  return wanted !== undefined && (wanted.listen !== stored.listen || wanted.advertised !== stored.advertised)
}

/** A stored cluster at the requested addresses, which may have changed with the network; otherwise the same object. */
export function withRequestedHost(spec: ClusterSpec, request: HostRequest): ClusterSpec {
  if (!changesHost(spec, request)) return spec
  const moved = {...spec, clientHost: requestedHost(request)}
  const {advertised} = clientHostOf(moved)
  const certificate = tlsOf(spec.security)?.certificate
  if (certificate && !certifies(certificate, advertised))
    throw new UsageError(`The TLS certificate of ${spec.name} is not valid for ${advertised}. Create a new cluster.`)
  return moved
}

function certifies(pem: string, host: string): boolean {
  const certificate = new X509Certificate(pem)
  return (net.isIP(host) ? certificate.checkIP(host) : certificate.checkHost(host)) !== undefined
}

/** Throws unless the advertised host leads to the proxies from here: the brokers and chronik connect to it too. */
export async function checkClientHost(spec: ClusterSpec): Promise<void> {
  const {listen, advertised} = clientHostOf(spec)
  if (listen === LOOPBACK && advertised === LOOPBACK) return
  const noProxy = spec.settings.links === 'direct' ? 'links=direct disables them' : contractOf(spec).cannot.links
  if (noProxy) throw new UsageError(`A host other than ${LOOPBACK} needs chronik's proxies: ${noProxy}.`)
  const {address} = await lookup(advertised, {family: 4}).catch(() => {
    throw unusable(`The advertised host ${advertised} does not resolve on this machine. Add it to /etc/hosts.`)
  })
  if (listen !== ALL_INTERFACES && address !== listen)
    throw unusable(`The advertised host ${advertised} resolves to ${address}, but the brokers listen on ${listen}.`)
  // os.networkInterfaces() omits a bridge without running containers, so try to bind.
  const server = net.createServer(socket => socket.destroy()).listen(0, address)
  await once(server, 'listening').catch((error: unknown) => {
    throw unusable(`Cannot listen on ${address} (${systemCode(error)}). Choose an address of this machine.`)
  })
  server.close()
}

function unusable(message: string): ChronikError {
  return new ChronikError('CHRONIK_HOST', EXIT.environment, message)
}

/** For client ports that listen beyond loopback without authentication. */
export function exposureWarning({
  listenHost,
  security,
}: Pick<ClusterSnapshot, 'listenHost' | 'security'>): string | undefined {
  if (!listenHost || listenHost.startsWith('127.') || security === 'sasl' || security === 'acl') return undefined
  return `The brokers listen on ${listenHost} without authentication. Anyone who can reach them can read, write and delete topics.`
}
