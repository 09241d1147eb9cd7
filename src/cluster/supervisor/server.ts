import {chmodSync} from 'node:fs'
import net from 'node:net'
import type {Requester} from '../../base/contracts/action.ts'
import {describeFact} from '../../base/contracts/describe-facts.ts'
import {LINE_BYTES_MAX, SUPERVISOR_PROTOCOL} from '../../base/contracts/rpc.ts'
import type {SupervisorReply} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import {nodeClock} from '../../base/io/node/clock.ts'
import {readLines} from '../../base/io/node/read-lines.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {oneLine} from '../../base/one-line.ts'
import {packageVersion} from '../../base/package-root.ts'
import {formatDuration} from '../../base/units.ts'
import {actionRecord} from '../faults/action-record.ts'
import {type Action, changesNodes} from '../faults/catalogue.ts'
import {logAction} from './action-log.ts'
import type {Controller} from './controller.ts'
import {newestState} from './newest-state.ts'
import {Replies} from './replies.ts'
import type {SupervisorRequest} from './request.ts'
import {requestOf} from './request.ts'

const CLIENTS_MAX = 64
/** The most pending requests of one client. */
const OPEN_MAX = 1_000
/** Longer than the waits of an action: for a leader (30 s), for nodes to catch up (30 s), and a grace period. */
const REQUEST_MS = 120_000
/** A membership change has several phases, each with its own limit. */
const CHANGE_MS = 900_000
const UNREAD_BYTES_MAX = 64 * 1024 * 1024

export interface ServerEvents {
  /** This client has shut the cluster down, so the supervisor exits. */
  ended(who: Requester): void
  /** A client sent `hello`, or disconnected. */
  said(who: Requester): void
  left(who: Requester): void
  /** This client asks that a temporary cluster stay up. */
  keep?(who: Requester): void
}

/** The supervisor's socket: JSON lines. A misbehaving client only loses its own connection. */
export class Server {
  readonly #controller: Controller
  readonly #events: ServerEvents
  readonly #server: net.Server
  readonly #requestMs: number
  #clients = 0

  constructor(controller: Controller, events: ServerEvents, o: {requestMs?: number} = {}) {
    this.#controller = controller
    this.#requestMs = o.requestMs ?? REQUEST_MS
    this.#events = events
    this.#server = net.createServer(socket => this.#accept(socket))
  }

  listen(path: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#server.once('error', reject)
      // A umask, because any user could connect between a bind and a chmod.
      const mask = process.umask(0o177)
      this.#server.listen(path, () => {
        chmodSync(path, 0o600)
        resolve()
      })
      process.umask(mask)
    })
  }

  close(): void {
    this.#server.close()
  }

  #accept(socket: net.Socket): void {
    if (this.#clients >= CLIENTS_MAX) {
      socket.destroy()
      return
    }
    this.#clients++
    const undo: Array<() => void> = []
    const gone = new AbortController()
    const open = new Set<number>()
    let who: Requester = {name: 'somebody', pid: 0}
    const replies = new Replies(text => {
      if (socket.writableLength > UNREAD_BYTES_MAX) socket.destroy()
      if (!socket.destroyed) socket.write(text)
    }, nodeClock)
    const send = (reply: SupervisorReply): void => replies.send(reply)
    // A client that has not subscribed may be judging the node too.
    undo.push(
      this.#controller.journal.listen(({data, node}) => data?.hasLostTracer && node && send({tracerDied: node})),
    )
    const take = (line: string): void => {
      const request = requestOf(line)
      if ('wrong' in request) {
        // A request without an id cannot get a response, so the connection is closed.
        if (request.id === undefined) throw new Error(request.wrong)
        const error = {code: 'CHRONIK_PROTOCOL', message: request.wrong, exitCode: EXIT.labState}
        send({id: request.id, error})
        return
      }
      if (request.call === 'hello' && request.who) {
        who = {name: oneLine(request.who.name).slice(0, 100), pid: request.who.pid}
        this.#events.said(who)
      }
      if (open.size >= OPEN_MAX) {
        const error = {
          code: 'CHRONIK_PROTOCOL',
          message: `Too many pending requests (limit: ${OPEN_MAX}).`,
          exitCode: EXIT.labState,
        }
        send({id: request.id, error})
        return
      }
      open.add(request.id)
      this.#within(request, this.#handle(request, who, send, {socket, undo, gone: gone.signal}))
        .finally(() => open.delete(request.id))
        .then(
          ok => send({id: request.id, ok}),
          error => send({id: request.id, error: shapeOf(error)}),
        )
    }
    readLines(socket, take, LINE_BYTES_MAX)
    socket.on('error', () => undefined)
    socket.on('close', () => {
      this.#clients--
      gone.abort()
      for (const run of undo) run()
      this.#events.left(who)
      if (this.#controller.heldBy?.owner === socket) void this.#restore(this.#controller.heldBy.why)
    })
  }

  /**
   * The client that reserved the cluster disconnected without releasing it, such as a `verify` that was killed. Its
   * faults are healed and its dead nodes are started, before any other action runs.
   */
  async #restore(why: string): Promise<void> {
    const c = this.#controller
    if (c.isOver) return
    const owner = {}
    c.heldBy = {why: `its supervisor, which is cleaning up after ${why}`, owner}
    try {
      const {facts} = await c.act(
        {do: 'heal', start: true},
        {name: 'the supervisor', pid: process.pid},
        () => undefined,
      )
      c.journal.add('healed', `${why} exited without releasing the cluster: ${facts.flatMap(describeFact).join('; ')}`)
    } catch (error) {
      c.journal.add('healed', `cleanup after ${why} failed: ${messageOf(error)} Run "heal --start" to retry.`)
    }
    if (c.heldBy?.owner === owner) c.heldBy = undefined
  }

  /** Every request has a deadline. After it, the action continues, and is journalled. */
  async #within(request: SupervisorRequest, work: Promise<unknown>): Promise<unknown> {
    let forget = (): void => undefined
    const withinMs =
      this.#requestMs + (request.call === 'act' ? lastsMs(request.action, this.#controller.nodes.length) : 0)
    const late = new Promise<never>((_, reject) => {
      const message = `${request.call}: timed out after ${formatDuration(withinMs)}`
      forget = timeoutClock.after(withinMs, () =>
        reject(new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, message, {next: 'chronik events'})),
      )
    })
    try {
      return await Promise.race([work, late])
    } finally {
      forget()
    }
  }

  async #handle(
    request: SupervisorRequest,
    who: Requester,
    send: (reply: SupervisorReply) => void,
    {socket, undo, gone}: {socket: net.Socket; undo: Array<() => void>; gone: AbortSignal},
  ): Promise<unknown> {
    const c = this.#controller
    switch (request.call) {
      case 'hello':
        return {
          protocol: SUPERVISOR_PROTOCOL,
          version: packageVersion(),
          pid: process.pid,
          cluster: c.spec.name,
          startedWallMs: c.startedWallMs,
        }
      case 'shutdown': {
        c.journal.add('cluster', `down by ${who.name} (pid ${who.pid})`)
        const done = await c.end(request.mode === 'kill' ? 'kill' : 'stop', 'by down')
        setImmediate(() => this.#events.ended(who))
        return done
      }
      case 'snapshot':
        await c.ask(undefined)
        return c.snapshot()
      case 'subscribe': {
        if (request.from !== undefined) for (const event of c.journal.from(request.from)) send({event})
        undo.push(
          c.journal.listen(event => send({event})),
          c.onChange(newestState(socket, {now: () => c.snapshot(), report: changed => send({changed})})),
          c.onGroup(group => send({group})),
        )
        await c.ask(undefined)
        return c.snapshot()
      }
      case 'ask':
        return c.ask(request.nodes)
      case 'act': {
        if (c.heldBy && c.heldBy.owner !== socket && request.action.do !== 'mark')
          throw new ChronikError(
            'CHRONIK_HELD',
            EXIT.labState,
            `${c.spec.name} is locked by ${c.heldBy.why}: other commands cannot inject or heal faults.`,
          )
        // A snapshot shares the state of the nodes, which an election during the action would change.
        const before = structuredClone(c.snapshot())
        const atMs = Date.now()
        const outcome = await c.act(request.action, who, progress => send({id: request.id, progress}), gone)
        const record = actionRecord(request.action, before, outcome, {atMs, doneAtMs: Date.now()})
        // What a suite does to the cluster is not part of the user's session.
        if (record && !c.heldBy) logAction(c.dir, record)
        return outcome
      }
      case 'select':
        return c.selectedToRead(request.who)
      case 'links':
        return c.links()
      case 'traffic':
        return c.traffic()
      case 'report':
        return {number: c.journal.add(request.kind, request.text, {data: request.data}).number}
      case 'hold':
        if (c.heldBy && c.heldBy.owner !== socket)
          throw new ChronikError('CHRONIK_HELD', EXIT.labState, `${c.spec.name} is locked by ${c.heldBy.why}.`)
        c.heldBy = {why: request.why, owner: socket}
        return {}
      case 'release':
        if (c.heldBy?.owner === socket) c.heldBy = undefined
        return {}
      case 'keep':
        this.#events.keep?.(who)
        return {}
      default:
        throw new ChronikError('CHRONIK_PROTOCOL', EXIT.labState, 'The supervisor does not support this request.')
    }
  }
}

/** How long an action is meant to last. */
function lastsMs(action: Action, nodes: number): number {
  // One node at a time, each with a grace period and a wait to catch up.
  if (action.do === 'restart' && action.rolling) return nodes * REQUEST_MS
  if (changesNodes(action)) return CHANGE_MS
  if (action.do !== 'kill') return 0
  return (action.repeat ?? 1) * ((action.forMs ?? 0) + (action.waitMs ?? 0) + (action.repeat ? REQUEST_MS : 0))
}

function shapeOf(error: unknown) {
  return error instanceof ChronikError
    ? error.toShape()
    : {code: 'CHRONIK_BUG', message: messageOf(error), exitCode: EXIT.bug}
}
