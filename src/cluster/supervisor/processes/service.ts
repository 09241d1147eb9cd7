// Confirms a fault on a node's server, and not only on the process that chronik has started. That process may be the
// client of a daemon, as `docker run` is, and a signal to it then misses the server.
import {once} from 'node:events'
import {connect} from 'node:net'
import {LOOPBACK, type NodeConfig} from '../../../base/contracts/node-config.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {hasListener, portOwner} from './port-owner.ts'
import {isStopped} from './process-id.ts'

const CLOSING = {withinMs: 2_000, everyMs: 20}
const NO_CONTAINER =
  "Its server runs in a process that chronik has not started. The node's command must be the server itself, and not the client of a container or a daemon."

/** The ports on which the server itself listens, behind chronik's proxies. The one for clients is first. */
export function serverPorts({doors, kafka, kafkaListen, raft}: NodeConfig): number[] {
  const ports = kafkaListen ? [raft.port] : [kafka.port, raft.port]
  return ports.filter(port => port !== 0).map(port => port + (doors?.listensAbove ?? 0))
}

/** After the exit of a node's process. Throws if its server is still there. */
export async function requireClosedPorts(config: NodeConfig): Promise<void> {
  let open = serverPorts(config)
  const areClosed = async (): Promise<boolean> => {
    const accepted = await Promise.all(open.map(acceptsConnection))
    open = open.filter((_, at) => accepted[at])
    return open.length === 0
  }
  if (await timeoutClock.until(areClosed, CLOSING)) return
  throw missed(`The process of n${config.node} has exited, but its port ${open[0]} still accepts connections.`)
}

/**
 * After a node's processes have stopped. Throws if its server is not among them. The kernel accepts connections for a
 * stopped server too, so only the owner of the port shows that. False: no process listens yet.
 */
export function requireStoppedServer(config: NodeConfig): boolean {
  const [port] = serverPorts(config)
  const owner = portOwner(port)
  if (owner ? isStopped(owner) : !hasListener(port)) return owner !== undefined
  throw missed(`The process of n${config.node} was paused, but the one that listens on its port ${port} still runs.`)
}

function missed(seen: string): ChronikError {
  return new ChronikError('CHRONIK_LIVES_ON', EXIT.unknown, `${seen} ${NO_CONTAINER}`)
}

async function acceptsConnection(port: number): Promise<boolean> {
  const socket = connect(port, LOOPBACK)
  try {
    await once(socket, 'connect')
    // A connection to a closed port of the ephemeral range may be made to itself.
    return socket.localPort !== port
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}
