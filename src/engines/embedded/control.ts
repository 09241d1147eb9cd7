// Requests to the control socket of a node.
import type {InsideRequest} from '../../base/contracts/inside.ts'
import type {MembersRequest} from '../../base/contracts/node-control.ts'
import {RESPONSE_BYTES_MAX} from '../../base/contracts/rpc.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {SocketClient} from '../../base/io/node/socket-client.ts'
import type {EngineNode} from '../api.ts'

/** Sends one request on a connection of its own. Rejects with the node's error. */
export async function control<Response>(
  node: EngineNode,
  request: InsideRequest | MembersRequest,
  {signal}: {signal: AbortSignal},
): Promise<Response> {
  let socket: SocketClient | undefined
  const close = (): void => socket?.close()
  signal.addEventListener('abort', close)
  try {
    socket = await SocketClient.open(node.sockets.control, {
      bytesMax: RESPONSE_BYTES_MAX,
      onNotification: () => undefined,
    })
    signal.throwIfAborted()
    return (await socket.call(request)) as Response
  } catch (cause) {
    if (cause instanceof ChronikError) throw cause
    throw new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, `${request.call}: n${node.number} did not respond`, {cause})
  } finally {
    close()
  }
}
