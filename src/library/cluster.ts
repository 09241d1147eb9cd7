import {
  type ActionResult,
  faultNames,
  type LinkShape,
  type Selector,
  type SelectorRole,
} from '../base/contracts/action.ts'
import type {JournalEvent} from '../base/contracts/journal.ts'
import {brokersOf} from '../base/contracts/layout.ts'
import type {GroupState} from '../base/contracts/node-state.ts'
import type {ClusterSnapshot} from '../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {isInternalTopic} from '../base/ids.ts'
import {clientPorts} from '../base/io/node/client-ports.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import type {Action} from '../cluster/faults/catalogue.ts'
import type {RequestFault} from '../cluster/faults/kinds/request.ts'
import {findLeader} from '../cluster/faults/leader.ts'
import {accessTo} from '../cluster/supervisor/access.ts'
import type {SupervisorClient} from '../cluster/supervisor/client.ts'
import {takeDown} from '../cluster/supervisor/take-down.ts'
import {KafkaCluster} from '../protocol/client/metadata.ts'
import {parseTopic} from './options.ts'
import {createTopic, deleteTopic, type TopicOptions} from './topics.ts'

/** Selects nodes by id or by role, like the flags of the command line. */
export type NodeSelector = number | readonly number[] | SelectorRole

export interface SelectorOptions {
  /** The partition that roles refer to, such as `orders/0`. Default: the metadata quorum. */
  of?: string
}

/** An active fault. */
export interface Undoable extends ActionResult {
  /** Removes this fault and leaves the others active. */
  undo(): Promise<ActionResult>
}

/** A snapshot of the cluster. */
export interface ClusterState {
  /** The id, addresses and process state of each node. */
  nodes: ClusterSnapshot['nodes']
  /**
   * A node's Raft state for a partition (`orders/0`), by default for the metadata quorum. Undefined if the node does
   * not respond or has no such replica.
   */
  of(node: number, group?: string): GroupState | undefined
}

const WITHIN_MS = 30_000
const RESPONSE_TIMEOUT_MS = 3_000
const POLL_MS = 30

/** A running cluster, owned by this process. */
export class Cluster implements AsyncDisposable {
  readonly #client: SupervisorClient
  readonly #kafka: KafkaCluster
  readonly #topics: Readonly<Record<string, TopicOptions>>
  readonly #metadata: string
  #snapshot: ClusterSnapshot
  #ended: Promise<void> | undefined
  /** Faults, elections and other events, oldest first. */
  readonly events: JournalEvent[] = []

  constructor(client: SupervisorClient, snapshot: ClusterSnapshot, topics: Readonly<Record<string, TopicOptions>>) {
    this.#client = client
    this.#snapshot = snapshot
    this.#topics = topics
    this.#metadata = snapshot.group
    const addresses = brokersOf(snapshot).map(n => n.kafka)
    this.#kafka = new KafkaCluster(clientPorts(accessTo(snapshot)), addresses, 'chronik', {asksAll: true})
  }

  /** Subscribes to events and creates the initial topics. `startCluster` calls this for you. */
  async open(): Promise<void> {
    await this.#client.subscribe({
      event: event => this.events.push(event),
      changed: snapshot => {
        this.#snapshot = snapshot
      },
    })
    for (const [name, options] of Object.entries(this.#topics)) await this.createTopic(name, options)
  }

  /** The bootstrap servers: `['127.0.0.1:40001', …]`. */
  get brokers(): string[] {
    return brokersOf(this.#snapshot).map(({kafka}) => `${kafka.host}:${kafka.port}`)
  }

  /** Sends SIGKILL. `powerLoss` also discards writes that were not fsynced; it needs `disk: 'lossy'`. */
  kill(nodes: NodeSelector, options: SelectorOptions & {powerLoss?: boolean} = {}): Promise<ActionResult> {
    return this.act({do: 'kill', who: selector(nodes, options), ...(options.powerLoss ? {powerLoss: true} : {})})
  }

  /** Sends SIGTERM, then SIGKILL after a grace period. */
  stop(nodes: NodeSelector, options?: SelectorOptions): Promise<ActionResult> {
    return this.act({do: 'stop', who: selector(nodes, options)})
  }

  /** Starts the selected nodes that are down, and waits until they have caught up. Rejects if one crashes. */
  start(nodes: NodeSelector = 'all'): Promise<ActionResult> {
    return this.#started({do: 'start', who: selector(nodes)})
  }

  /** Restarts nodes; with `rolling`, one at a time. */
  restart(nodes: NodeSelector, options: SelectorOptions & {rolling?: boolean} = {}): Promise<ActionResult> {
    return this.#started({do: 'restart', who: selector(nodes, options), ...(options.rolling ? {rolling: true} : {})})
  }

  /** Suspends nodes with SIGSTOP. */
  pause(nodes: NodeSelector, options?: SelectorOptions): Promise<Undoable> {
    return this.#undoable({do: 'pause', who: selector(nodes, options)})
  }

  /** Resumes paused nodes with SIGCONT. */
  resume(nodes: NodeSelector = 'all'): Promise<ActionResult> {
    return this.act({do: 'resume', who: selector(nodes)})
  }

  /** Isolates nodes from the other nodes; with `clients`, also from clients. `oneWay` blocks only one direction. */
  partition(
    nodes: NodeSelector,
    options: SelectorOptions & {oneWay?: 'in' | 'out'; clients?: boolean} = {},
  ): Promise<Undoable> {
    const {of, ...cut} = options
    return this.#undoable({do: 'partition', who: selector(nodes, {of}), ...cut})
  }

  /** Adds latency, packet loss or a bandwidth limit to every link of these nodes. */
  link(nodes: NodeSelector, shape: LinkShape, options?: SelectorOptions): Promise<Undoable> {
    return this.#undoable({do: 'link', who: selector(nodes, options), shape})
  }

  /** Holds, delays, duplicates, drops or fails matching Kafka requests. */
  request(fault: RequestFault): Promise<Undoable> {
    return this.#undoable({do: 'request', ...fault})
  }

  /** Removes all faults. Nodes that are down stay down. */
  heal(): Promise<ActionResult> {
    return this.act({do: 'heal'})
  }

  /** Runs any fault command, in the format of `chronik/lab`. */
  act(action: Action): Promise<ActionResult> {
    return this.#client.act(action)
  }

  async #started(action: Action): Promise<ActionResult> {
    const done = await this.act(action)
    const {nodes} = await this.#client.snapshot()
    if (nodes.some(({id, state}) => state === 'CRASHED' && done.did.some(({node}) => node === id)))
      throw new ChronikError('CHRONIK_NODE_FAILED', EXIT.environment, done.lines.join('\n'))
    return done
  }

  async #undoable(action: Action): Promise<Undoable> {
    const done = await this.act(action)
    return {...done, undo: () => this.act({do: 'heal', faults: faultNames(done)})}
  }

  /** Creates a topic and waits until every partition has a leader. */
  async createTopic(name: string, options: TopicOptions = {}): Promise<void> {
    await createTopic(this.#kafka, name, parseTopic(name, options))
  }

  deleteTopic(name: string): Promise<void> {
    return deleteTopic(this.#kafka, name)
  }

  /** Waits for a leader and returns its node id. */
  leader({of}: SelectorOptions = {}): Promise<number> {
    return this.until(state => {
      const reports = state.nodes.map(({id}) => ({node: id, group: (name: string) => state.of(id, name)}))
      return findLeader(reports, of ?? this.#metadata, 'serving')
    })
  }

  /** Polls until `condition` returns neither undefined nor false, and returns that value. Default timeout: 30 s. */
  async until<T>(condition: (state: ClusterState) => T | undefined | false, {withinMs = WITHIN_MS} = {}): Promise<T> {
    const found = await timeoutClock.until(async () => condition(await this.#look()), {withinMs, everyMs: POLL_MS})
    if (found !== undefined) return found
    const last = this.#snapshot.nodes.map(n => `n${n.id} ${n.state}`).join(', ')
    throw new ChronikError(
      'CHRONIK_NOT_SEEN',
      EXIT.unknown,
      `Condition not met within ${withinMs} ms. Last state: ${last}`,
    )
  }

  async #look(): Promise<ClusterState> {
    const readings = await this.#client.ask()
    const {nodes} = this.#snapshot
    return {
      nodes,
      of: (node, group = this.#metadata) =>
        readings.find(r => r.node === node)?.live?.groups.find(g => g.group === group),
    }
  }

  /** Removes all faults, starts all nodes, deletes all topics and creates the initial topics again. */
  async reset(): Promise<void> {
    await this.act({do: 'heal', start: true})
    const topics = await this.#kafka.refreshFromAll(undefined, RESPONSE_TIMEOUT_MS)
    for (const {name} of topics) if (!isInternalTopic(name)) await this.deleteTopic(name)
    for (const [name, options] of Object.entries(this.#topics)) await this.createTopic(name, options)
  }

  /** Kills all nodes and deletes their data. Safe to call more than once. */
  end(): Promise<void> {
    this.#ended ??= this.#end()
    return this.#ended
  }

  async #end(): Promise<void> {
    this.#kafka.close()
    await takeDown(this.#client, 'kill', WITHIN_MS)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end()
  }
}

function selector(nodes: NodeSelector, {of}: SelectorOptions = {}): Selector {
  const group = of === undefined ? {} : {group: of}
  if (typeof nodes === 'string') return {role: nodes, ...group}
  return {nodes: typeof nodes === 'number' ? [nodes] : [...nodes], ...group}
}
