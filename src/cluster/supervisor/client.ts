import type {ActionResult, Requester, Selector} from '../../base/contracts/action.ts'
import {describeFact} from '../../base/contracts/describe-facts.ts'
import type {ActionOutcome, Fact} from '../../base/contracts/fact.ts'
import type {LinkTraffic, LinkView} from '../../base/contracts/faults.ts'
import type {JournalEvent} from '../../base/contracts/journal.ts'
import type {GroupChange} from '../../base/contracts/node-state.ts'
import {RESPONSE_BYTES_MAX, SUPERVISOR_PROTOCOL} from '../../base/contracts/rpc.ts'
import type {ClusterSnapshot, NodeReading, SupervisorResponses} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf, systemCode} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {type CallOptions, NoResponse, SocketClient} from '../../base/io/node/socket-client.ts'
import {packageVersion} from '../../base/package-root.ts'
import {tracerDied} from '../../disk/tracer/tracer-watch.ts'
import type {Action} from '../faults/catalogue.ts'
import {definitionOf} from '../faults/catalogue.ts'
import type {SupervisorRequest} from './request.ts'

type WithoutId<T> = T extends unknown ? Omit<T, 'id'> : never
type Request = WithoutId<SupervisorRequest>

interface Listeners {
  event?(e: JournalEvent): void
  changed?(s: ClusterSnapshot): void
  group?(g: GroupChange & {node: NodeId; incarnation: string}): void
  tracerDied?(node: NodeId): void
}

const RESPONSE_TIMEOUT_MS = 5_000
const POLL_MS = 20_000

/** A connection to a cluster's supervisor, used by the CLI, the dashboard and labs. */
export class SupervisorClient {
  readonly hello: SupervisorResponses['hello']
  /** Settles when the connection ends, for whatever reason. */
  readonly closed: Promise<void>
  /** Resolves if the supervisor or a node's tracer dies, and never if this client has ended the connection. */
  readonly lost: Promise<ChronikError>
  readonly #path: string
  readonly #socket: SocketClient
  readonly #listeners: Listeners[]
  #isEnding = false

  private constructor(path: string, socket: SocketClient, listeners: Listeners[], hello: SupervisorResponses['hello']) {
    this.#path = path
    this.#socket = socket
    this.#listeners = listeners
    this.hello = hello
    this.closed = socket.closed
    this.lost = new Promise(resolve => {
      listeners.push({tracerDied: node => resolve(tracerDied(`n${node}`))})
      void socket.closed.then(() => this.#isEnding || resolve(gone('The supervisor has closed the connection.')))
    })
  }

  /**
   * Refuses the supervisor of another release, unless `anyVersion` is set for a `shutdown`. `here` has the flags that
   * select the cluster in the advice.
   */
  static async connect(
    socketPath: string,
    who: Requester,
    o: {timeoutMs?: number; anyVersion?: boolean; here?: string} = {},
  ): Promise<SupervisorClient> {
    const withinMs = o.timeoutMs ?? RESPONSE_TIMEOUT_MS
    const listeners: Listeners[] = []
    const reported = (line: {
      event?: JournalEvent
      changed?: ClusterSnapshot
      group?: never
      tracerDied?: NodeId
    }): void => {
      for (const on of listeners)
        if (line.event) on.event?.(line.event)
        else if (line.changed) on.changed?.(line.changed)
        else if (line.group) on.group?.(line.group)
        else if (line.tracerDied) on.tracerDied?.(line.tracerDied)
    }
    const socket = await SocketClient.open(socketPath, {
      withinMs,
      bytesMax: RESPONSE_BYTES_MAX,
      onNotification: reported,
    }).catch((error: unknown) => {
      // The socket's file outlives a supervisor that is killed, but nobody accepts connections on it.
      const code = systemCode(error)
      if (code === 'ECONNREFUSED' || code === 'ECONNRESET') throw gone('The supervisor died before it could respond.')
      throw silent(socketPath, messageOf(error))
    })
    try {
      const greeting: Request = {call: 'hello', protocol: SUPERVISOR_PROTOCOL, version: packageVersion(), who}
      const hello = (await call(socketPath, socket, greeting, {withinMs})) as SupervisorResponses['hello']
      const isOwnRelease = hello.protocol === SUPERVISOR_PROTOCOL && hello.version === packageVersion()
      if (isOwnRelease || o.anyVersion) return new SupervisorClient(socketPath, socket, listeners, hello)
      throw new ChronikError(
        'CHRONIK_OLD_SUPERVISOR',
        EXIT.labState,
        `Another release of chronik is still running ${hello.cluster}. Restart the cluster; its data is kept.`,
        {next: `chronik cluster down${o.here ?? ''} && chronik cluster up${o.here ?? ''}`},
      )
    } catch (error) {
      socket.close()
      throw error
    }
  }

  #call(request: Request, o?: CallOptions): Promise<unknown> {
    return call(this.#path, this.#socket, request, o)
  }

  snapshot(): Promise<ClusterSnapshot> {
    return this.#call({call: 'snapshot'}, {withinMs: POLL_MS}) as Promise<ClusterSnapshot>
  }

  ask(nodes?: NodeId[]): Promise<NodeReading[]> {
    return this.#call({call: 'ask', ...(nodes ? {nodes} : {})}) as Promise<NodeReading[]>
  }

  /** `onProgress` gets each observation, as text and as data. */
  async act(action: Action, onProgress?: (line: string, fact: Fact) => void): Promise<ActionResult & ActionOutcome> {
    const progress = (fact: Fact): void => {
      for (const line of describeFact(fact)) onProgress?.(line, fact)
    }
    const request = {call: 'act', action} as const
    const outcome = (await this.#call(request, {progress: seen => progress(seen as Fact)})) as ActionOutcome
    const {facts} = outcome
    const next = definitionOf(action)?.next?.(action, facts) ?? []
    return {did: outcome.did, facts, lines: facts.flatMap(describeFact), next}
  }

  select(who: Selector): Promise<NodeId[]> {
    return this.#call({call: 'select', who}) as Promise<NodeId[]>
  }

  traffic(): Promise<LinkTraffic[]> {
    return this.#call({call: 'traffic'}) as Promise<LinkTraffic[]>
  }

  links(): Promise<LinkView[]> {
    return this.#call({call: 'links'}) as Promise<LinkView[]>
  }

  subscribe(on: Listeners, from?: number): Promise<ClusterSnapshot> {
    this.#listeners.push(on)
    return this.#call({call: 'subscribe', ...(from === undefined ? {} : {from})}) as Promise<ClusterSnapshot>
  }

  report(kind: 'load' | 'verify' | 'mark', text: string, data?: Record<string, unknown>): Promise<{number: number}> {
    return this.#call({call: 'report', kind, text, ...(data ? {data} : {})}) as Promise<{number: number}>
  }

  async hold(why: string): Promise<void> {
    await this.#call({call: 'hold', why})
  }

  async release(): Promise<void> {
    await this.#call({call: 'release'})
  }

  async keep(): Promise<void> {
    await this.#call({call: 'keep'})
  }

  shutdown(mode: 'stop' | 'kill'): Promise<SupervisorResponses['shutdown']> {
    this.#isEnding = true
    return this.#call({call: 'shutdown', mode}) as Promise<SupervisorResponses['shutdown']>
  }

  close(): void {
    this.#isEnding = true
    this.#socket.close()
  }
}

/** `withinMs`: a mere lookup that takes longer means that the supervisor is stuck. */
async function call(path: string, socket: SocketClient, request: Request, o?: CallOptions): Promise<unknown> {
  try {
    return await socket.call(request, o)
  } catch (error) {
    if (!(error instanceof NoResponse)) throw error
    if (error.reason === 'late') throw silent(path, error.message)
    throw gone('The supervisor closed the connection without responding.')
  }
}

function gone(message: string): ChronikError {
  return new ChronikError('CHRONIK_SUPERVISOR_GONE', EXIT.labState, message, {next: 'chronik status'})
}

function silent(path: string, why: string): ChronikError {
  return new ChronikError(
    'CHRONIK_SUPERVISOR_SILENT',
    EXIT.bug,
    `The supervisor at ${path} is not responding: ${why}.`,
    {
      next: 'chronik doctor',
    },
  )
}
