import {utf8} from '../../base/bytes.ts'
import type {InsideRequest} from '../../base/contracts/inside.ts'
import type {MembersRequest, NodeReply, NodeRequest} from '../../base/contracts/node-control.ts'
import type {GroupChange, NodeLive} from '../../base/contracts/node-state.ts'
import {LINE_BYTES_MAX} from '../../base/contracts/rpc.ts'
import {ChronikError, type ErrorShape, EXIT, messageOf} from '../../base/errors.ts'
import type {Connection, Listener, Network} from '../../base/io/ports.ts'
import {LineReader} from '../../base/line-reader.ts'

const CLIENTS_MAX = 32
const UNREAD_BYTES_MAX = 16 * 1024 * 1024

export interface ControlEvents {
  state(): NodeLive
  stop(): void
  members(request: MembersRequest): Promise<unknown>
  /** Absent: fault injection is not supported. */
  injectFault?(request: InsideRequest): Promise<unknown>
}

/**
 * A node's control socket: one JSON request per line (contracts/node-control). A protocol violation only closes that
 * client's connection.
 */
export class Control {
  readonly #events: ControlEvents
  readonly #clients = new Set<Connection>()
  readonly #watchers = new Set<Connection>()
  #listener: Listener | undefined
  /** Lines that wait for the next `flush`. */
  #pendingLines = ''

  constructor(events: ControlEvents) {
    this.#events = events
  }

  async listen(network: Network, path: string): Promise<void> {
    this.#listener = await network.listen({path}, client => this.#accept(client))
  }

  close(): void {
    this.flush()
    this.#listener?.close()
    for (const client of this.#clients) client.close()
  }

  /** Watchers are notified at the next `flush`, because many groups may change in one turn. */
  changed(change: GroupChange): void {
    if (this.#watchers.size > 0) this.#pendingLines += lineOf({change})
  }

  flush(): void {
    if (this.#pendingLines.length === 0) return
    const lines = [Buffer.from(this.#pendingLines)]
    this.#pendingLines = ''
    for (const watcher of this.#watchers) {
      if (watcher.bufferedBytes() > UNREAD_BYTES_MAX) watcher.reset()
      else watcher.write(lines)
    }
  }

  #accept(client: Connection): void {
    if (this.#clients.size >= CLIENTS_MAX) {
      client.reset()
      return
    }
    this.#clients.add(client)
    const reader = new LineReader(line => this.#line(client, line), LINE_BYTES_MAX)
    client.on({
      data: bytes => {
        if (!reader.push(bytes)) client.reset()
      },
      closed: () => {
        this.#clients.delete(client)
        this.#watchers.delete(client)
      },
    })
  }

  #line(client: Connection, text: string): void {
    // A response must not overtake earlier notifications.
    this.flush()
    let request: NodeRequest
    try {
      request = JSON.parse(text) as NodeRequest
      if (typeof request?.id !== 'number') throw new Error('no id')
    } catch {
      client.reset()
      return
    }
    const {id, call} = request
    switch (call) {
      case 'state':
        client.write([encode({id, ok: this.#events.state()})])
        return
      case 'watch':
        // Watching begins before the state is read, so that no change is missed.
        this.#watchers.add(client)
        client.write([encode({id, ok: this.#events.state()})])
        return
      case 'stop':
        client.write([encode({id, ok: {}})])
        this.#events.stop()
        return
      case 'disk':
      case 'clock':
      case 'point':
        if (!this.#events.injectFault) {
          unknown(client, id, call)
          return
        }
        response(client, id, this.#events.injectFault(request))
        return
      case 'hand-over':
      case 'peers':
      case 'admit':
      case 'retire':
        response(client, id, this.#events.members(request))
        return
      default:
        unknown(client, id, call)
    }
  }
}

function response(client: Connection, id: number, done: Promise<unknown>): void {
  done.then(
    ok => client.write([encode({id, ok})]),
    thrown => {
      const error = thrown instanceof ChronikError ? thrown.toShape() : bug(thrown)
      client.write([encode({id, error})])
    },
  )
}

function unknown(client: Connection, id: number, call: unknown): void {
  const error: ErrorShape = {
    code: 'CHRONIK_NOT_APPLICABLE',
    message: `${String(call)} is not known to this node`,
    exitCode: 2,
  }
  client.write([encode({id, error})])
}

function bug(thrown: unknown): ErrorShape {
  return {code: 'CHRONIK_BUG', message: messageOf(thrown), exitCode: EXIT.bug}
}

function encode(reply: NodeReply): Uint8Array {
  return utf8(lineOf(reply))
}

function lineOf(reply: NodeReply): string {
  return `${JSON.stringify(reply)}\n`
}
