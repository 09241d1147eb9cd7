import {FrameSplitter, LENGTH_BYTES} from '../../base/frame-splitter.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {type RequestHeader, readRequestHeader} from '../../protocol/kafka/request-header.ts'
import {WireReader} from '../../protocol/kafka/wire.ts'

const REQUEST_CORRELATION_AT = LENGTH_BYTES + 4
/** The sender is paused when this much waits behind a held message. */
const HELD_BYTES_MAX = 1 << 20
/** More than a client has in flight. Requests with acks=0 get no response, and would pile up. */
const WATCHED_MAX = 10_000
/** A released request may get no response: one with acks=0 never does. */
const RESPONSE_MS = 5_000

/** What became of a held message. `answered`: the node has responded to the request. */
export type Delivery = 'answered' | 'sent' | 'lost'

export interface Held {
  release(): void
  /** Settles after `release`, or earlier if the message can no longer be delivered. */
  readonly delivery: Promise<Delivery>
}

/** A request or response that a rule has matched. It is forwarded unchanged unless the rule calls a method at once. */
export interface Message {
  readonly header: RequestHeader
  readonly frame: Buffer
  /**
   * Later messages in the same direction wait behind it, because TCP does not reorder. No rule applies to them until
   * the hold has ended: by default when a released request has its response.
   */
  hold(until?: 'response' | 'release'): Held
  duplicate(): void
  /** Also closes the connection, because TCP leaves no gaps. */
  drop(): void
  /** Forwards another frame, which later rules get too. A request's response then passes through `editResponse`. */
  replace(frame: Buffer, editResponse?: Edit): void
}

type Edit = (frame: Buffer) => Buffer

export interface Rule {
  readonly side: 'request' | 'response'
  matches(header: RequestHeader): boolean
  apply(message: Message): void
}

/** One direction of the connection. */
export interface Flow {
  send(bytes: Buffer): void
  /** A network partition discards what is sent. */
  isCut(): boolean
  pause(): void
  resume(): void
}

interface Hold {
  waiting: Buffer[]
  bytes: number
  isReleased: boolean
  /** What the sender's closing of the connection will do once the message is delivered. */
  deferred: Array<() => void>
  settle(delivery: Delivery): void
}

interface Direction {
  flow: Flow
  splitter: FrameSplitter
  hold?: Hold
}

/** Applies request faults to one Kafka connection. While there are none, it forwards each chunk as it came. */
export class Interceptor {
  readonly #rules: ReadonlySet<Rule>
  readonly #close: () => void
  readonly #request: Direction
  readonly #response: Direction
  /** By correlation id: the requests whose responses a rule may match. */
  readonly #watched = new Map<number, RequestHeader>()
  /** The correlation ids of duplicates, whose responses the client does not expect. */
  readonly #copies = new Set<number>()
  /** By correlation id: the edits for the responses to replaced requests, in the order to apply them. */
  readonly #edits = new Map<number, Edit[]>()
  #heldCorrelation: number | undefined
  #isClosed = false

  constructor(rules: ReadonlySet<Rule>, flows: Record<Rule['side'], Flow>, close: () => void) {
    this.#rules = rules
    this.#close = close
    const direction = (flow: Flow, frame: (frame: Buffer) => void): Direction => {
      const own: Direction = {flow, splitter: new FrameSplitter({frame, bytes: bytes => this.#forward(own, bytes)})}
      return own
    }
    this.#request = direction(flows.request, frame => this.#onRequest(frame))
    this.#response = direction(flows.response, frame => this.#onResponse(frame))
  }

  fromClient(chunk: Buffer): void {
    this.#request.splitter.push(chunk, this.#rules.size > 0)
  }

  fromNode(chunk: Buffer): void {
    if (this.#watched.size > 0 && this.#rules.size === 0) this.#watched.clear()
    const collects = this.#watched.size + this.#copies.size + this.#edits.size > 0 || this.#request.hold !== undefined
    this.#response.splitter.push(chunk, collects)
  }

  /** A held request outlives its client: `report` passes the close on when the request has been delivered. */
  clientClosed(report: () => void): void {
    senderClosed(this.#request, this.#response, report)
  }

  nodeClosed(report: () => void): void {
    senderClosed(this.#response, this.#request, report)
  }

  /** Both sockets are destroyed. */
  closed(): void {
    this.#isClosed = true
    abandon(this.#request)
    abandon(this.#response)
  }

  #onRequest(frame: Buffer): void {
    const header = headerOf(frame)
    if (header && this.#matching('response', header).length > 0) this.#watched.set(header.correlation, header)
    if (this.#watched.size > WATCHED_MAX) this.#watched.clear()
    this.#offer('request', frame, header)
  }

  #onResponse(frame: Buffer): void {
    const correlation = frame.length >= LENGTH_BYTES + 4 ? frame.readInt32BE(LENGTH_BYTES) : Number.NaN
    if (this.#copies.delete(correlation)) return
    const edited = (this.#edits.get(correlation) ?? []).reduce((response, edit) => edit(response), frame)
    this.#edits.delete(correlation)
    this.#offer('response', edited, this.#watched.get(correlation))
    this.#watched.delete(correlation)
    const {hold} = this.#request
    if (hold?.isReleased && correlation === this.#heldCorrelation) hold.settle('answered')
  }

  #matching(side: Rule['side'], header: RequestHeader): Rule[] {
    return [...this.#rules].filter(rule => rule.side === side && rule.matches(header))
  }

  /** Rules get the message from the oldest on, until one holds, duplicates or drops it. */
  #offer(side: Rule['side'], received: Buffer, header: RequestHeader | undefined): void {
    const direction = side === 'request' ? this.#request : this.#response
    let frame = received
    let copy: Buffer | undefined
    if (header && !direction.flow.isCut())
      for (const rule of this.#matching(side, header)) {
        if (copy || direction.hold || this.#isClosed) break
        // An earlier rule may have replaced the request with one of another API.
        if (side === 'request' && headerOf(frame)?.key !== header.key) break
        rule.apply({
          header,
          frame,
          hold: (until = 'response') => this.#hold(direction, header, until),
          duplicate: () => {
            copy = side === 'request' ? this.#copyOf(frame, header) : frame
          },
          drop: this.#close,
          replace: (other, edit) => {
            frame = other
            if (edit) this.#edits.set(header.correlation, [edit, ...(this.#edits.get(header.correlation) ?? [])])
          },
        })
      }
    this.#forward(direction, frame)
    if (copy) this.#forward(direction, copy)
  }

  /** Clients count their correlation ids up from zero, so the complement is unused. */
  #copyOf(request: Buffer, {correlation}: RequestHeader): Buffer {
    const copy = Buffer.from(request)
    copy.writeInt32BE(~correlation, REQUEST_CORRELATION_AT)
    this.#copies.add(~correlation)
    return copy
  }

  #hold(direction: Direction, {correlation}: RequestHeader, until: 'response' | 'release'): Held {
    const {flow} = direction
    const isRequest = direction === this.#request
    if (isRequest) this.#heldCorrelation = correlation
    let cancelTimer: (() => void) | undefined
    let resolve: (delivery: Delivery) => void
    const delivery = new Promise<Delivery>(settled => {
      resolve = settled
    })
    const settle = (how: Delivery): void => {
      cancelTimer?.()
      direction.hold = undefined
      flow.resume()
      resolve(how)
      for (const report of hold.deferred.splice(0)) report()
    }
    const hold: Hold = {waiting: [], bytes: 0, isReleased: false, deferred: [], settle}
    direction.hold = hold
    const release = (): void => {
      if (direction.hold !== hold || hold.isReleased) return
      hold.isReleased = true
      flow.resume()
      for (const bytes of hold.waiting.splice(0)) flow.send(bytes)
      if (flow.isCut()) settle('lost')
      else if (isRequest && until === 'response') cancelTimer = timeoutClock.after(RESPONSE_MS, () => settle('sent'))
      else settle('sent')
    }
    return {release, delivery}
  }

  #forward({flow, hold}: Direction, bytes: Buffer): void {
    if (this.#isClosed) return
    if (!hold || hold.isReleased) flow.send(bytes)
    else {
      hold.waiting.push(bytes)
      hold.bytes += bytes.length
      if (hold.bytes > HELD_BYTES_MAX) flow.pause()
    }
  }
}

function senderClosed(outgoing: Direction, incoming: Direction, report: () => void): void {
  abandon(incoming)
  if (outgoing.hold) outgoing.hold.deferred.push(report)
  else report()
}

function abandon({hold}: Direction): void {
  hold?.settle(hold.isReleased ? 'sent' : 'lost')
}

/** Undefined for a frame that is no request, such as a bare SASL token. */
function headerOf(frame: Buffer): RequestHeader | undefined {
  try {
    return readRequestHeader(new WireReader(frame, LENGTH_BYTES))
  } catch {
    return undefined
  }
}
