// Ports of a node that have no proxy: those in `portLayout.direct`, and those without a name. A short connection to one
// is unlikely to be seen open, so from the first network fault on, the connections of peers are intercepted there too.
import {once} from 'node:events'
import net from 'node:net'
import type {NodeId} from '../../../base/ids.ts'
import type {Traffic} from './bypasses.ts'
import {type Entrance, OwnAddress} from './listener.ts'
import {interceptedHosts, type Route} from './routes.ts'

export type DirectPort = Pick<Route, 'node' | 'port'>

/** Named ports count even while their node is down. */
export function directPorts({ports, sockets}: Pick<Traffic, 'ports' | 'sockets'>): DirectPort[] {
  const unnamed = sockets.flatMap(({kind, owner, local}) =>
    kind === 'listener' && typeof owner === 'number' && !ports.some(({port}) => port === local)
      ? {node: owner, port: local}
      : [],
  )
  const all = [...ports.filter(({hasProxy}) => !hasProxy), ...unnamed]
  // A port may have one listener for IPv4 and one for IPv6.
  return [...new Map(all.map(({node, port}) => [port, {node, port}])).values()]
}

/** A free port for the relays to a direct one. It cannot be the same, because its node may listen on all addresses. */
export async function freeProxyPort(): Promise<number> {
  const server = net.createServer().listen(0, interceptedHosts(1)[0])
  await once(server, 'listening')
  const {port} = server.address() as net.AddressInfo
  await once(server.close(), 'close')
  return port
}

/** Where the intercepted connections of one node arrive. */
export function interceptedEntrance(from: NodeId, port: number, connected: () => void): Entrance {
  const addresses = interceptedHosts(from).map(host => new OwnAddress({host, port}))
  let isRefused = false
  return {
    async open(take) {
      if (isRefused) return
      const accept = (socket: net.Socket): void => {
        connected()
        take(socket)
      }
      await Promise.all(addresses.map(address => address.open(accept)))
    },
    close() {
      for (const address of addresses) address.close()
    },
    refuseIntercepted(is) {
      isRefused = is
      if (is) this.close()
    },
    dial: () => addresses[0].dial(),
  }
}
