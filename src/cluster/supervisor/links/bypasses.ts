// Finds the traffic that network faults do not affect, and says how to send it through the proxies.

import type {LinkView} from '../../../base/contracts/faults.ts'
import type {NodeId} from '../../../base/ids.ts'
import {oneLine} from '../../../base/one-line.ts'
import {WRITE_TRACKING} from '../../../disk/power-loss/undo/mechanism.ts'
import type {Interception} from '../../../engines/engine.ts'
import type {OpenSocket} from '../processes/port-owner.ts'
import type {UnixSocket} from '../processes/unix-sockets.ts'
import type {DirectConnect} from './routes.ts'
import type {Dialler} from './shared-proxy.ts'

/** A UDP socket on a higher port that the engine has not named is taken for a client's, such as a resolver's. */
const EPHEMERAL_PORT_MIN = 32_768
/** The name that the kernel gives a Unix socket which is bound to none (autobind in unix(7)). */
const KERNEL_NAME = /^@[0-9a-f]{5}$/

/** A port that chronik has given a node to bind. */
export interface BoundPort {
  node: NodeId
  name: string
  port: number
  hasProxy: boolean
}

export interface Traffic {
  ports: readonly BoundPort[]
  sockets: ReadonlyArray<Omit<OpenSocket, 'pid'> & {owner: Dialler}>
  unixSockets?: ReadonlyArray<UnixSocket<Dialler>>
  directConnects?: readonly DirectConnect[]
  interceptions: ReadonlyMap<NodeId, Interception | undefined>
  /** A node has connected to another one through a proxy. */
  hasProxiedPeers: boolean
}

type Link = Pick<LinkView, 'from' | 'to' | 'faults'>

/** What of a link's traffic no fault affects. A connection counts for both directions. */
export function unaffected({from, to, faults}: Link, traffic: Traffic): Pick<LinkView, 'bypassed' | 'bypass' | 'udp'> {
  const udp = from === 'clients' ? [] : udpPorts(to, traffic)
  const bypass =
    directConnection(from, to, traffic) ??
    (from === 'clients'
      ? undefined
      : (directConnection(to, from, traffic) ??
        unixConnection(from, to, traffic) ??
        unixConnection(to, from, traffic) ??
        (traffic.hasProxiedPeers ? undefined : unproxied(udp, faults, unixListener(to, traffic)))))
  return {...(bypass !== undefined && {bypassed: true, bypass}), ...(udp.length > 0 && {udp})}
}

function directConnection(
  from: Link['from'],
  to: NodeId,
  {ports, sockets, interceptions, directConnects = []}: Traffic,
): string | undefined {
  const interception = from === 'clients' ? undefined : interceptions.get(from)
  const dialled = sockets.flatMap(({kind, owner, remote}) => (kind === 'connection' && owner === from ? [remote] : []))
  // A program may try ::1 first, and then 127.0.0.1.
  const hasListener = (port: number): boolean =>
    sockets.some(({kind, owner, local, isIpv6}) => kind === 'listener' && owner === to && local === port && isIpv6)
  const overIpv6 = directConnects.find(connect => connect.from === from && hasListener(connect.port))
  if (overIpv6)
    return bypassAt(`${overIpv6.port}`, 'its socket is IPv6-only or bound to ::1, so connect to 127.0.0.1 instead')
  // These count without an open connection, because a short one is unlikely to be seen.
  const configured = interception && 'whyNot' in interception ? interception.peerPorts : []
  const named = ports.filter(({node, port}) => node === to && (dialled.includes(port) || configured.includes(port)))
  const proxied = named.find(({hasProxy}) => hasProxy)
  if (proxied) return bypassAt(`${proxied.name} (${proxied.port})`, wayOut(from, proxied.name, interception))
  if (from === 'clients') return undefined
  const direct = named.find(({port}) => dialled.includes(port))
  if (direct) return bypassAt(`${direct.name} (${direct.port})`, 'remove it from portLayout.direct')
  const other = sockets.find(({kind, owner, local}) => kind === 'listener' && owner === to && dialled.includes(local))
  return other && bypassAt(`${other.local}`, 'add a name for it to `ports`, and bind it to that address of node.listen')
}

/**
 * An unconnected datagram socket does not show where it sends, so it counts if the other node has one to receive.
 * A socket that the kernel has named is a client's, such as that of journald's library: no peer knows its name.
 */
function unixConnection(from: NodeId, to: NodeId, {unixSockets = []}: Traffic): string | undefined {
  const of = (node: NodeId): typeof unixSockets => unixSockets.filter(({owner}) => owner === node)
  const isConnected = of(from).some(({peer}) => peer === to)
  const sendsAnywhere = of(from).some(({kind}) => kind === 'datagram')
  const receives = (name: string): boolean => isConnected || (sendsAnywhere && !KERNEL_NAME.test(name))
  const {name} =
    of(to).find(({name, kind, peer}) => name && (peer === from || (kind === 'datagram' && receives(name)))) ?? {}
  return name && `the Unix socket ${oneLine(name)} bypasses the proxy; configure the nodes to use TCP`
}

function unixListener(of: NodeId, {unixSockets = []}: Traffic): string | undefined {
  return unixSockets.find(({owner, kind}) => owner === of && kind === 'listener')?.name
}

function bypassAt(port: string, remedy: string): string {
  return `a connection to the port ${port} bypasses the proxy; ${remedy}`
}

function wayOut(from: Link['from'], name: string, interception: Interception | undefined): string {
  if (from === 'clients') return `clients must be given node.advertise.${name}`
  const advertise = `give the nodes advertise.${name} of their peers`
  if (!interception) return advertise
  if ('whyNot' in interception) return `${advertise}, because it cannot be intercepted: ${interception.whyNot}`
  const withTracer = interception.mechanism === 'preload' ? `, or set ${WRITE_TRACKING}=ptrace` : ''
  return `only connect() to 127.0.0.1 or ::1 is intercepted, so use the host of node.listen, or ${advertise}${withTracer}`
}

function udpPorts(of: NodeId, {ports, sockets}: Traffic): string[] {
  const names = sockets.flatMap(({kind, owner, local}) => {
    if (kind !== 'udp' || owner !== of) return []
    return ports.find(({port}) => port === local)?.name ?? (local < EPHEMERAL_PORT_MIN ? `${local}` : [])
  })
  return [...new Set(names)].sort()
}

/** Without a fault, the nodes may just not have had a reason to connect yet. */
function unproxied(udp: readonly string[], faults: readonly string[], unixName?: string): string | undefined {
  if (udp.length > 0)
    return `UDP on the port ${udp.join(', ')} bypasses the proxy, and the nodes have made no TCP connection; configure them to use TCP`
  if (faults.length === 0) return undefined
  if (unixName)
    return `no node has connected to another through a proxy, so they may use the Unix socket ${oneLine(unixName)}, which bypasses it; configure them to use TCP`
  return 'no node has connected to another through a proxy, so their traffic may bypass it; give them the addresses of node.advertise'
}
