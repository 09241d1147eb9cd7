import {viewOf} from '../../../base/bytes.ts'
import {pause} from '../../../base/io/pause.ts'
import type {ClientSide} from '../../../protocol/kafka/api.ts'
import {isLoginRefused, loginFrames} from '../../../protocol/kafka/login.ts'
import {WireReader, WireWriter} from '../../../protocol/kafka/wire.ts'
import {ByteQueue} from '../../io/byte-queue.ts'
import type {Backend, BrokerView} from '../backend.ts'

/** The client id of a forwarded request. It is never forwarded again, so it cannot loop. */
const FORWARDED = 'chronik-passed-on'
/** How long to look for a leader. Clients retry after that. */
const WITHIN_MS = 3_000
const RETRY_MS = 50
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024

export function wasForwarded(clientId: string | null): boolean {
  return clientId === FORWARDED
}

/**
 * Forwards a request to the broker that `leader` names, and returns its response frame. Undefined if that is this node,
 * or on timeout. `body` is the part of the request after the client id.
 */
export async function forward(
  backend: Backend,
  leader: () => number,
  request: {key: number; version: number; correlationId: number; body: Uint8Array},
  withinMs: number = WITHIN_MS,
): Promise<Uint8Array | undefined> {
  const frame = frameOf(request, w => w.raw(request.body))
  const {clock} = backend.io
  const deadline = clock.monotonicMs() + withinMs
  for (;;) {
    const node = leader()
    const broker = backend.metadata.brokers().find(b => b.node === node)
    const left = deadline - clock.monotonicMs()
    if (node === backend.node || left <= 0) return undefined
    const respond = broker && (await ask(backend, broker, frame, left))
    if (respond) return respond
    await pause(clock, RETRY_MS)
  }
}

/** Sends one inter-broker request. Undefined if there is no response. */
export async function callBroker<Q, P>(
  backend: Backend,
  broker: BrokerView,
  api: ClientSide<Q, P> & {version: number},
  request: Q,
  withinMs: number,
): Promise<P | undefined> {
  const {flexible, key, version} = api
  const frame = frameOf({key, version, correlationId: 1}, w => {
    if (version >= flexible) w.tagged()
    api.writeRequest(w, request, version)
  })
  const respond = await ask(backend, broker, frame, withinMs)
  if (!respond) return undefined
  const r = new WireReader(respond, 8)
  if (version >= flexible) r.tagged()
  return api.readResponse(r, version)
}

/** A request with its length before it. `body` writes what follows the client id. */
function frameOf(
  {key, version, correlationId}: {key: number; version: number; correlationId: number},
  body: (w: WireWriter) => void,
): Uint8Array {
  const w = new WireWriter(256)
  w.int32(0)
  w.int16(key)
  w.int16(version)
  w.int32(correlationId)
  w.string(FORWARDED, false)
  body(w)
  const frame = w.written()
  viewOf(frame).setInt32(0, frame.length - 4)
  return frame
}

/** Sends one request on a new connection. Undefined if there is no response. */
function ask(
  backend: Backend,
  {host, port}: BrokerView,
  frame: Uint8Array,
  withinMs: number,
): Promise<Uint8Array | undefined> {
  return new Promise(resolve => {
    const connection = backend.io.network.connect({host, port})
    const queue = new ByteQueue()
    const frames = [...(backend.logins ? loginFrames(backend.logins.own) : []), frame]
    let step = 0
    const end = (respond?: Uint8Array): void => {
      timer.cancel()
      void resolve(respond)
      connection.reset()
    }
    const timer = backend.io.clock.after(withinMs, () => end())
    connection.on({
      open: () => connection.write([frames[0]]),
      data: bytes => {
        queue.push(bytes)
        const size = queue.peek(4)
        const length = size ? viewOf(size).getInt32(0) : 0
        if (length < 0 || length > RESPONSE_BYTES_MAX) end()
        else if (size) {
          const respond = queue.take(4 + length)
          if (!respond) return
          if (step === frames.length - 1) end(respond)
          else if (isLoginRefused(respond.subarray(4), step)) end()
          else connection.write([frames[++step]])
        }
      },
      closed: () => {
        timer.cancel()
        void resolve(undefined)
      },
    })
  })
}
