import {randomBytes} from 'node:crypto'
import type net from 'node:net'
import tls from 'node:tls'
import {concat} from '../../../base/bytes.ts'
import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import {probeFrame, probeResponse} from '../../../base/contracts/peer-probe.ts'
import {systemCode} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {within} from '../../../base/io/node/within.ts'
import type {RequestHeader} from '../../../protocol/kafka/request-header.ts'
import type {Relay} from './relay.ts'

const POLL_MS = 5

/** The result of probing one link end to end. */
export type Probed =
  /** A response arrived after `ms`. */
  | {seen: 'response'; ms: number}
  /** The relay accepted the request and dropped it. */
  | {seen: 'dropped'}
  /** The target refuses connections. */
  | {seen: 'refused'}
  /** A timeout, or the connection broke. */
  | {seen: 'nothing'}

interface ProbeExchange {
  bytes: Uint8Array
  /** Is this the expected response? Undefined: it is incomplete. */
  isResponse(bytes: Uint8Array): boolean | undefined
  /** Wraps the socket in TLS, if the port needs that. */
  within?(socket: net.Socket): tls.TLSSocket
}

/** Probes a node along the path of a peer's messages. */
export function probePeer(relay: Relay, of: NodeConfig, to: NodeId, withinMs: number): Promise<Probed> {
  const nonce = randomBytes(8).toString('hex')
  return probe(relay, withinMs, {
    bytes: probeFrame(of, to, nonce),
    isResponse: bytes => {
      const response = probeResponse(bytes)
      return response && response.nonce === nonce && response.node === to
    },
  })
}

/** Probes a node as a Kafka client: ApiVersions, version 0, without a client id. */
export function probeKafka(relay: Relay, withinMs: number, ca?: string): Promise<Probed> {
  const correlation = randomBytes(4)
  const bytes = concat([Uint8Array.of(0, 0, 0, 10, 0, 18, 0, 0), correlation, Uint8Array.of(0xff, 0xff)])
  return probe(relay, withinMs, {
    bytes,
    ...(ca === undefined ? {} : {within: socket => tls.connect({socket, ca, servername: 'localhost'})}),
    isResponse: got => (got.length < 8 ? undefined : correlation.equals(got.subarray(4, 8))),
  })
}

export const PROBE_CLIENT_ID = 'chronik-probe'

/** Is this a request of the supervisor, such as that of `probeKafka`? */
export function isProbe({key, version, clientId}: RequestHeader): boolean {
  return clientId === PROBE_CLIENT_ID || (key === 18 && version === 0 && clientId === null)
}

/** Sends the HTTP/2 preface (RFC 9113, 3.4) with empty settings, which a server must acknowledge. */
export function probeHttp2(relay: Relay, withinMs: number): Promise<Probed> {
  const settings = (flags: number): Uint8Array => Uint8Array.of(0, 0, 0, 4, flags, 0, 0, 0, 0)
  return probe(relay, withinMs, {
    bytes: concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), settings(0)]),
    isResponse: got => Buffer.from(got).includes(Buffer.from(settings(1))) || undefined,
  })
}

/** For a protocol that chronik does not know: measures the proxy alone, and sends nothing to the broker. */
export async function probeProxy(relay: Relay, withinMs: number): Promise<Probed> {
  if (relay.forth.cut || relay.back.cut) return {seen: 'dropped'}
  if (relay.isTargetDown) return {seen: 'refused'}
  const begun = performance.now()
  let cancel = (): void => undefined
  const echoed = new Promise<Probed>(resolve => {
    cancel = relay.echo(() => resolve({seen: 'response', ms: performance.now() - begun}))
  })
  return (await within(echoed, withinMs).finally(cancel)) ?? {seen: 'nothing'}
}

function probe(relay: Relay, withinMs: number, exchange: ProbeExchange): Promise<Probed> {
  const swallowed = (): number => relay.forth.swallowedBytes + relay.back.swallowedBytes
  const before = swallowed()
  return new Promise<Probed>(resolve => {
    const way = relay.dial()
    const socket = exchange.within?.(way) ?? way
    let begun = performance.now()
    let got: Uint8Array = new Uint8Array(0)
    const end = (probed: Probed): void => {
      cancelTimeout()
      clearInterval(look)
      socket.destroy()
      void resolve(probed)
    }
    const cancelTimeout = timeoutClock.after(withinMs, () => end({seen: 'nothing'}))
    const look = setInterval(() => {
      if (swallowed() > before) end({seen: 'dropped'})
    }, POLL_MS)
    socket.once(exchange.within ? 'secureConnect' : 'connect', () => {
      // The handshake takes several round trips, so it is not part of the measured time.
      if (exchange.within) begun = performance.now()
      socket.write(exchange.bytes)
    })
    socket.on('data', bytes => {
      got = concat([got, bytes])
      const isResponse = attempt(() => exchange.isResponse(got))
      if (isResponse !== undefined)
        end(isResponse ? {seen: 'response', ms: performance.now() - begun} : {seen: 'nothing'})
    })
    socket.on('error', error => {
      const nobody = ['ECONNREFUSED', 'ENOENT'].includes(systemCode(error) ?? '')
      end({seen: nobody ? 'refused' : 'nothing'})
    })
    socket.on('close', () => end({seen: 'nothing'}))
  })
}

function attempt(run: () => boolean | undefined): boolean | undefined {
  try {
    return run()
  } catch {
    return false
  }
}
