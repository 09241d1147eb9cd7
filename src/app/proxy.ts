import net from 'node:net'
import {FrameSplitter, LENGTH_BYTES} from '../base/frame-splitter.ts'
import type {Address} from '../base/io/ports.ts'
import {errorRule, type RequestFailure} from '../cluster/faults/errors/error-rule.ts'
import {type TopicNames, topicNamesRule} from '../cluster/faults/errors/topic-names.ts'
import {type Flow, type Held, Interceptor, type Rule} from '../cluster/faults/interceptor.ts'
import {API_KEYS} from '../protocol/kafka/generated/api-keys.ts'
import {BrokerPort, listenOnLocalhost} from './broker-port.ts'
import {ConnectionDecoder, type Listener} from './connection-decoder.ts'

export interface Brokers {
  nodes: readonly number[]
  addressOf(node: number): Address
  isUp(node: number): boolean
}

type Sink = (bytes: Buffer) => void

/** The proxy between one instance and the brokers. It reports each request, and injects network faults. */
export class InstanceProxy implements Listener {
  readonly #addresses = new Map<number, Address>()
  readonly #ports: Array<{close(): unknown}> = []
  readonly #sockets = new Set<net.Socket>()
  readonly #held = new Set<Held>()
  readonly #topicNames: TopicNames = new Map()
  readonly #errorRules: Rule[] = []
  readonly #rules = new Set<Rule>([
    topicNamesRule(this.#topicNames),
    {
      side: 'request',
      matches: ({key}) => key === API_KEYS.Produce && this.holdsWrites,
      apply: message => this.#held.add(message.hold('release')),
    },
    {
      side: 'response',
      matches: ({key}) => key === API_KEYS.Produce,
      apply: message => {
        if (!this.onResponseLost) return
        message.drop()
        this.onResponseLost()
        this.onResponseLost = undefined
      },
    },
  ])
  readonly onRequest: Listener['onRequest']
  #isCut = false
  #delayMs = 0
  /** A connection holds its next produce request and all that follow it, until `releaseWrites`. */
  holdsWrites = false
  /** The next produce response is dropped and its connection closed; then this is called, once. */
  onResponseLost: (() => void) | undefined

  constructor(asked: Listener['onRequest']) {
    this.onRequest = asked
  }

  /** Returns one more bootstrap port, `fixedPort` if given, which leads to any running broker. */
  async open(brokers: Brokers, fixedPort = 0): Promise<number> {
    let turn = 0
    const servers = await listenOnLocalhost(fixedPort, client => {
      const up = brokers.nodes.filter(node => brokers.isUp(node))
      if (up.length === 0) client.destroy()
      else this.#connect(client, brokers.addressOf(up[turn++ % up.length]))
    })
    this.#ports.push(...servers)
    for (const node of brokers.nodes) {
      const port: BrokerPort = new BrokerPort(
        () => brokers.addressOf(node),
        client => this.#connect(client, port.broker, port),
      )
      this.#ports.push(port)
      this.#addresses.set(node, await port.open())
    }
    return (servers[0].address() as net.AddressInfo).port
  }

  addressFor(node: number): Address | undefined {
    return this.#addresses.get(node)
  }

  /** `127.0.0.1:41001,127.0.0.1:41002` */
  get bootstrap(): string {
    return [...this.#addresses.values()].map(({host, port}) => `${host}:${port}`).join(',')
  }

  /** Nothing passes in either direction, including a frame that is being reported. No connection is closed. */
  cut(): void {
    this.#isCut = true
    for (const socket of this.#sockets) socket.pause()
  }

  /** Delays every request and every response. */
  slow(delayMs: number): void {
    this.#delayMs = delayMs
  }

  /** Answers matching requests with an error, until `heal`. */
  fail(failure: RequestFailure): void {
    const rule = errorRule(failure, this.#topicNames)
    this.#errorRules.push(rule)
    this.#rules.add(rule)
  }

  get hasHeldWrites(): boolean {
    return this.#held.size > 0
  }

  /** Forwards the requests that are held now. Later writes are held again. */
  releaseWrites(): void {
    for (const held of this.#held) held.release()
    this.#held.clear()
  }

  /** Ends every fault. Connections that may have lost a frame are closed. */
  heal(): void {
    if (this.#isCut) for (const socket of this.#sockets) socket.destroy()
    this.releaseWrites()
    this.#isCut = false
    this.#delayMs = 0
    for (const rule of this.#errorRules.splice(0)) this.#rules.delete(rule)
    this.holdsWrites = false
    this.onResponseLost = undefined
  }

  close(): void {
    for (const port of this.#ports) port.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #connect(client: net.Socket, address: Address, port?: BrokerPort): void {
    const broker = net.connect({...address, noDelay: true})
    const decoder = new ConnectionDecoder(this)
    // The interceptor is on the broker's side: a held request is reported, and a dropped response is not.
    const toBroker = this.#writer(client, broker)
    const responses = this.#reader(
      broker,
      client,
      frame => decoder.translateResponse(frame),
      this.#writer(broker, client),
    )
    const flows = {request: this.#flow(toBroker), response: this.#flow(responses)}
    const interceptor = new Interceptor(this.#rules, flows, () => {
      interceptor.closed()
      client.destroy()
    })
    const toInterceptor = (frame: Buffer): void => interceptor.fromClient(frame)
    client.on(
      'data',
      this.#reader(client, broker, frame => decoder.request(frame), toInterceptor),
    )
    broker.on('data', (bytes: Buffer) => interceptor.fromNode(bytes))
    client.on('end', () => broker.end())
    broker.on('end', () => client.end())
    broker.on('close', () => {
      if (!client.destroyed && !this.#isCut) port?.brokerLeft()
    })
    for (const socket of [client, broker]) {
      this.#sockets.add(socket)
      // An error is followed by 'close'.
      socket.on('error', () => undefined)
      socket.on('close', () => {
        this.#sockets.delete(socket)
        if (!this.#isCut) for (const other of [client, broker]) other.destroy()
      })
      if (this.#isCut) socket.pause()
    }
  }

  /** It never pauses the instance, because the requests behind a held one must be reported too. */
  #flow(send: Sink): Flow {
    return {send, isCut: () => this.#isCut, pause: () => undefined, resume: () => undefined}
  }

  /** Splits a stream into frames, and passes on what `read` makes of each. */
  #reader(from: net.Socket, to: net.Socket, read: (frame: Uint8Array) => Uint8Array, next: Sink): Sink {
    const splitter = new FrameSplitter({
      frame: whole => {
        // Too short for a correlation id.
        if (whole.length < LENGTH_BYTES + 4) from.destroy()
        if (this.#isCut || from.destroyed || to.destroyed) return
        const body = decodeOrPass(whole.subarray(LENGTH_BYTES), read)
        if (this.#isCut) return
        const frame = Buffer.concat([whole.subarray(0, LENGTH_BYTES), body])
        frame.writeInt32BE(body.length)
        next(frame)
      },
      bytes: () => from.destroy(),
    })
    return bytes => splitter.push(bytes)
  }

  /** Writes frames, with the current delay. Delayed frames leave in order, whichever timer fires first. */
  #writer(from: net.Socket, to: net.Socket): Sink {
    const delayed: Buffer[] = []
    const write = (frame: Buffer | undefined): void => {
      if (!frame || to.destroyed || to.write(frame)) return
      from.pause()
      to.once('drain', () => {
        if (!this.#isCut) from.resume()
      })
    }
    return frame => {
      if (this.#delayMs === 0 && delayed.length === 0) return write(frame)
      delayed.push(frame)
      setTimeout(() => write(delayed.shift()), this.#delayMs)
    }
  }
}

/** A frame that cannot be decoded is forwarded unchanged, so that the broker reports the error. */
function decodeOrPass(frame: Uint8Array, read: (frame: Uint8Array) => Uint8Array): Uint8Array {
  try {
    return read(frame)
  } catch {
    return frame
  }
}
