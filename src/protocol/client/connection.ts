import {concat, viewOf} from '../../base/bytes.ts'
import {messageOf} from '../../base/errors.ts'
import type {Address, Cancellable, Clock, Connection, Network} from '../../base/io/ports.ts'
import type {ClientSide} from '../kafka/api.ts'
import {LOGIN_CORRELATION} from '../kafka/login.ts'
import {WireReader, WireWriter} from '../kafka/wire.ts'
import {type ClientLogin, type LoginSteps, loginSteps} from './login.ts'
import {API_VERSIONS, CLIENT_SOFTWARE, type Versions, versionsIn} from './versions.ts'

/** The I/O that a client depends on. */
export interface ClientPorts {
  clock: Clock
  network: Network
  /** Absent: no SASL authentication. */
  login?: ClientLogin
  /**
   * API versions are negotiated first, and a response that cannot be decoded counts as no response and is reported to
   * `malformed`. Absent: neither, as in the simulator.
   */
  negotiation?: {malformed?(what: string): void}
}

/** An API and the client's preferred version. With an older broker, the newest supported version is used. */
export interface Call<Q, P> extends ClientSide<Q, P> {
  version: number
}

/** Sends one request to the broker that is responsible for it. */
export type Send = <Q, P>(call: Call<Q, P>, request: Q) => Promise<P>

/** The connection was lost or the request timed out, so its outcome is unknown. */
export class NoResponse extends Error {
  constructor(why: string) {
    super(why)
    this.name = 'Unanswered'
  }
}

/** The response cannot be decoded, so the outcome of the request is unknown. */
class Malformed extends NoResponse {}

/** The OS retransmits SYNs with exponential backoff, so after this long it is faster to connect again. */
const CONNECT_MS = 5_000
/** A SASL session is renewed after this share of its lifetime (KIP-368). */
const RENEW_AFTER = 0.75
/** The prefix of `lost` when the broker rejected the login. */
export const LOGIN_FAILED = 'SASL login failed'
const RESPONSE_BYTES_MAX = 128 * 1024 * 1024

function negotiatedVersion<Q, P>(call: Call<Q, P>, known: Versions): Call<Q, P> {
  return {...call, version: Math.min(call.version, known.get(call.key)?.[1] ?? call.version)}
}

interface Waiting {
  resolve(response: WireReader): void
  reject(why: Error): void
  timer: Cancellable
}

/** One connection to a broker. Requests are pipelined, and responses are matched by correlation id. */
export class KafkaConnection {
  readonly address: Address
  readonly #ports: ClientPorts
  readonly #clientId: string
  readonly #connection: Connection
  readonly #waiting = new Map<number, Waiting>()
  #correlation = 0
  #versions: Promise<Versions> | undefined
  #open = false
  /** The authentication in progress. Requests wait for it. */
  #login: LoginSteps | undefined
  #renewAtMs: number | undefined
  readonly #startedMs: number
  #queued: Uint8Array[] = []
  #pieces: Uint8Array[] = []
  #bytes = 0
  /** The bytes needed before parsing continues: first the length prefix, then the whole response. */
  #wanted = 4
  /** Why the connection is closed; undefined while it is open. */
  lost: string | undefined
  /** The broker's response to ApiVersions v0 was unusable. */
  needsFlexibleHandshake = false

  constructor(ports: ClientPorts, to: Address, clientId: string) {
    this.address = to
    this.#ports = ports
    this.#clientId = clientId
    this.#startedMs = ports.clock.monotonicMs()
    this.#connection = ports.network.connect(to)
    this.#connection.on({
      open: () => this.#begin(),
      data: bytes => this.#onData(bytes),
      closed: why => this.#onClosed(why?.message ?? 'the connection was closed'),
    })
  }

  /** Authenticates, then sends the queued requests. */
  #begin(): void {
    const {login} = this.#ports
    if (!login) {
      this.#opened()
      return
    }
    this.#open = false
    this.#login = loginSteps(login)
    this.#continueLogin(this.#login)
  }

  #continueLogin(steps: LoginSteps, ...response: [] | [Uint8Array]): void {
    try {
      const {done, value} = steps.next(...response)
      if (done) {
        this.#renewAtMs = value > 0 ? this.#ports.clock.monotonicMs() + RENEW_AFTER * value : undefined
        this.#opened()
      } else this.#connection.write([value])
    } catch (error) {
      this.close(`${LOGIN_FAILED}: ${messageOf(error)}`)
    }
  }

  #opened(): void {
    this.#login = undefined
    this.#open = true
    if (this.#queued.length > 0) this.#connection.write(this.#queued)
    this.#queued = []
  }

  /** The broker's API versions, cached. Rejects with `NoResponse`. */
  versions(withinMs: number): Promise<Versions> {
    this.#versions ??= this.#negotiate(withinMs).catch((error: unknown) => {
      this.#versions = undefined
      throw error
    })
    return this.#versions
  }

  /** Current clients begin with version 3 or later, so a broker can work with them and still get version 0 wrong. */
  async #negotiate(withinMs: number): Promise<Versions> {
    try {
      const versions = versionsIn(await this.#ask(API_VERSIONS, {}, withinMs))
      if (versions.size > 0) return versions
    } catch (error) {
      if (!(error instanceof Malformed)) throw error
    }
    this.needsFlexibleHandshake = true
    return versionsIn(await this.#ask({...API_VERSIONS, version: 3}, CLIENT_SOFTWARE, withinMs))
  }

  /** Resolves to the response, or rejects with `NoResponse`. */
  ask<Q, P>(call: Call<Q, P>, request: Q, withinMs: number): Promise<P> {
    if (!this.#ports.negotiation) return this.#ask(call, request, withinMs)
    return this.versions(withinMs).then(known => this.#ask(negotiatedVersion(call, known), request, withinMs))
  }

  #ask<Q, P>(call: Call<Q, P>, request: Q, withinMs: number): Promise<P> {
    const {key, version, flexible} = call
    const frame = this.#frame(call, request)
    const correlation = this.#correlation
    return new Promise<P>((resolve, reject) => {
      if (this.lost !== undefined) {
        reject(new NoResponse(this.lost))
        return
      }
      const timer = this.#ports.clock.after(withinMs, () => {
        this.#waiting.delete(correlation)
        reject(new NoResponse(`no answer within ${withinMs} ms`))
        const dialledMs = this.#ports.clock.monotonicMs() - this.#startedMs
        if (!this.#open && dialledMs >= CONNECT_MS) this.close(`not connected after ${Math.round(dialledMs)} ms`)
      })
      this.#waiting.set(correlation, {
        resolve: response => {
          try {
            // The response header of ApiVersions is never flexible, because it is read before any version is known.
            if (version >= flexible && key !== API_VERSIONS.key) response.tagged()
            resolve(call.readResponse(response, version))
          } catch (error) {
            const {negotiation} = this.#ports
            const name = key === API_VERSIONS.key ? 'ApiVersions' : `API ${key}`
            const what = `${name} v${version} cannot be read (${messageOf(error)})`
            negotiation?.malformed?.(what)
            reject(negotiation ? new Malformed(`the response to ${what}`) : (error as Error))
          }
        },
        reject,
        timer,
      })
      this.#send(frame)
    })
  }

  /** Sends a request that has no response (acks=0). */
  send<Q, P>(call: Call<Q, P>, request: Q): void {
    const send = (as: Call<Q, P>): void => {
      if (this.lost === undefined) this.#send(this.#frame(as, request))
    }
    if (!this.#ports.negotiation) send(call)
    else
      this.versions(CONNECT_MS).then(
        known => send(negotiatedVersion(call, known)),
        (error: Error) => this.close(error.message),
      )
  }

  #frame<Q, P>(call: Call<Q, P>, request: Q): Uint8Array {
    const w = new WireWriter(256)
    w.int32(0)
    w.int16(call.key)
    w.int16(call.version)
    w.int32(++this.#correlation)
    w.string(this.#clientId, false)
    if (call.version >= call.flexible) w.tagged()
    call.writeRequest(w, request, call.version)
    const frame = w.written()
    viewOf(frame).setInt32(0, frame.length - 4)
    return frame
  }

  #send(frame: Uint8Array): void {
    if (this.#open && this.#renewAtMs !== undefined && this.#ports.clock.monotonicMs() >= this.#renewAtMs) this.#begin()
    if (this.#open) this.#connection.write([frame])
    else this.#queued.push(frame)
  }

  #onData(bytes: Uint8Array): void {
    this.#pieces.push(bytes)
    this.#bytes += bytes.length
    while (this.#bytes >= this.#wanted) {
      const all = this.#pieces.length === 1 ? this.#pieces[0] : concat(this.#pieces)
      this.#pieces = [all]
      const size = viewOf(all).getInt32(0)
      if (size < 4 || size > RESPONSE_BYTES_MAX) {
        this.#ports.negotiation?.malformed?.(`a frame with a length of ${size} bytes`)
        this.close(`a response of ${size} bytes`)
        return
      }
      this.#wanted = 4 + size
      if (all.length < this.#wanted) return
      this.#wanted = 4
      this.#pieces = all.length > 4 + size ? [all.subarray(4 + size)] : []
      this.#bytes -= 4 + size
      this.#onResponse(all.subarray(4, 4 + size))
    }
  }

  #onResponse(frame: Uint8Array): void {
    if (this.lost !== undefined) return
    if (this.#login && viewOf(frame).getInt32(0) === LOGIN_CORRELATION) {
      this.#continueLogin(this.#login, frame)
      return
    }
    const r = new WireReader(frame)
    const waiting = this.#waiting.get(r.int32())
    // The request has already timed out.
    if (!waiting) return
    this.#waiting.delete(viewOf(frame).getInt32(0))
    waiting.timer.cancel()
    waiting.resolve(r)
  }

  close(why = 'closed by this client'): void {
    if (this.lost !== undefined) return
    this.#onClosed(why)
    this.#connection.reset()
  }

  #onClosed(why: string): void {
    if (this.lost !== undefined) return
    this.lost = why
    const waiting = [...this.#waiting.values()]
    this.#waiting.clear()
    for (const {reject, timer} of waiting) {
      timer.cancel()
      reject(new NoResponse(why))
    }
  }
}
