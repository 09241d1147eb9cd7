import {setTimeout as pause} from 'node:timers/promises'
import {nodeClock} from '../../base/io/node/clock.ts'
import {nodeNetwork} from '../../base/io/node/network.ts'
import type {Address} from '../../base/io/ports.ts'
import {sharedCall} from '../../base/shared-call.ts'
import {KafkaConnection} from '../../protocol/client/connection.ts'
import {describeQuorum, type Quorum, replicaOf} from '../../protocol/client/quorum.ts'
import type {
  EngineNode,
  GroupState,
  LoggedRecovery,
  NodeMonitor,
  NodeProcess,
  NodeStatus,
  OutputLine,
  TopicMetadata,
} from '../api.ts'
import {CLUSTER_METADATA} from './contract.ts'
import {loadedEnd, PORT_TAKEN, STARTED, type Transition} from './log.ts'
import {KafkaLogReader} from './log-reader.ts'

const POLL_MS = 200
/** A response may take this long on a busy machine. A shorter timeout would only make the node compute it twice. */
const RESPONSE_TIMEOUT_MS = 3_000
/** How long a start waits while no quorum leader responds. With a leader, it waits until the broker has joined. */
const LEADERLESS_MS = 5_000
const STARTED_MS = 20_000
const PORTS = {clock: nodeClock, network: nodeNetwork, negotiation: {}}

/**
 * Monitors one incarnation of a Kafka node. Its quorum role comes from its log, once a change is durable; the commit
 * and end offsets from the quorum leader; topics and replicas from its own broker.
 */
export class KafkaMonitor implements NodeMonitor {
  readonly source = 'kafka'
  readonly #node: EngineNode
  readonly #process: NodeProcess
  readonly #startedWallMs = Date.now()
  readonly #reader: KafkaLogReader
  #state: Transition | undefined
  #started = false
  /** From this incarnation's own responses: the end offset and high watermark of its metadata log. */
  #end = -1
  #commit = -1
  #quorum: Quorum | undefined
  #topics: TopicMetadata[] | undefined
  readonly #connections = new Map<string, KafkaConnection>()
  #polling: NodeJS.Timeout | undefined
  #closed = false
  readonly #poll = sharedCall(() => this.#pollNow())

  constructor(node: EngineNode, process: NodeProcess) {
    this.#node = node
    this.#process = process
    this.#reader = new KafkaLogReader(process.output.file, process.output.from)
  }

  output(line: OutputLine): void {
    const {text} = line
    const changed = this.#reader.take(line)
    const end = this.#state === undefined ? loadedEnd(text) : undefined
    if (end !== undefined) this.#end = end - 1
    if (PORT_TAKEN.test(text) && !this.#started)
      this.#process.failed(`a port of n${this.#node.number} is in use: ${text.slice(0, 270)}`, {portInUse: true})
    if (STARTED.test(text)) {
      this.#started = true
      void this.#poll()
    }
    if (changed) this.#transition(changed)
  }

  #transition(to: Transition): void {
    if (to.first) this.#process.ready()
    if (to.highWatermark !== undefined) this.#commit = Math.max(this.#commit, to.highWatermark - 1)
    if (to.epoch !== this.#state?.epoch || to.leader !== this.#state.leader) {
      this.#quorum = undefined
      // Stop waiting for the former leader.
      for (const connection of this.#connections.values()) connection.close()
    }
    this.#state = to
    this.#report(to.votes)
    void this.#poll()
  }

  #report(votes?: number[]): void {
    this.#process.changed(this.#group(), votes)
  }

  async start(): Promise<void> {
    this.#polling = setInterval(() => void this.#poll(), POLL_MS)
    const begun = performance.now()
    await this.#poll()
    for (;;) {
      const forMs = performance.now() - begun
      if (this.#started || this.#closed || forMs > STARTED_MS) break
      // After a restart it claims to follow the former leader, even if that is dead.
      if (forMs > LEADERLESS_MS && this.#quorum === undefined) break
      await pause(20)
    }
    await this.#poll()
  }

  refresh(): Promise<void> {
    return this.#poll()
  }

  status(): NodeStatus | undefined {
    return this.#state && {group: this.#group(), topics: this.#topics}
  }

  recovery(): LoggedRecovery {
    return this.#reader.result()
  }

  close(): void {
    this.#closed = true
    clearInterval(this.#polling)
    for (const connection of this.#connections.values()) connection.close()
  }

  async #pollNow(): Promise<void> {
    if (this.#closed) return
    const served = this.#group().serving
    const topics = this.#pollTopics()
    await this.#pollQuorum()
    // Published now, because the offsets would be stale after the Metadata request.
    this.#process.publish()
    await topics
    this.#process.publish()
    if (this.#closed || !this.#state || !this.#polling) return
    // The commit offset grows twice a second even when idle, so only a change that others wait for is reported.
    if (this.#group().serving !== served) this.#report()
  }

  async #pollQuorum(): Promise<void> {
    const at = this.#leaderAddress()
    if (!at) return
    const key = `${at.host}:${at.port}`
    let connection = this.#connections.get(key)
    if (!connection || connection.lost !== undefined) {
      connection = new KafkaConnection(PORTS, at, 'chronik')
      this.#connections.set(key, connection)
    }
    try {
      const seen = await describeQuorum(connection, RESPONSE_TIMEOUT_MS)
      if (typeof seen === 'number' || seen.epoch !== this.#state?.epoch) return
      const fell = this.#quorum?.epoch === seen.epoch && seen.highWatermark < this.#quorum.highWatermark
      this.#quorum = seen
      const own = replicaOf(seen, this.#node.number)
      const leads = seen.leader === this.#node.number
      // The leader may still have the position of the previous incarnation.
      const isCurrent = own !== undefined && (leads || own.lastFetchMs >= this.#startedWallMs)
      if (isCurrent) this.#end = own.logEndOffset - 1
      // A new leader does not know the high watermark until a quorum has its first entries. A decrease within one epoch
      // is reported as it is.
      const known = seen.highWatermark - 1
      // Until a follower has fetched from this leader, its log may have other entries up to that offset.
      const hasCommitted = leads || (isCurrent && known <= this.#end)
      if (known >= 0 && hasCommitted) this.#commit = fell ? known : Math.max(this.#commit, known)
    } catch {
      connection.close()
    }
  }

  /** The port behind the leader's proxy, which would read the socket table for each connection. */
  #leaderAddress(): Address | undefined {
    const {advertise, listen, members} = this.#node
    const proxy = members.find(m => m.number === this.#state?.leader)?.advertise.peer
    return proxy && {host: proxy.host, port: proxy.port + listen.peer.port - advertise.peer.port}
  }

  async #pollTopics(): Promise<void> {
    if (this.#started) this.#topics = (await this.#process.metadata())?.topics
  }

  #group(): GroupState {
    const state = this.#state
    const seen = this.#quorum
    const committed = Math.max(this.#commit, 0)
    const leads = state?.role === 'leader'
    return {
      group: CLUSTER_METADATA,
      role: state?.role ?? 'follower',
      leader: state?.leader ?? 0,
      term: state?.epoch ?? 0,
      vote: state?.vote,
      commit: committed,
      applied: committed,
      firstIndex: 0,
      lastIndex: Math.max(this.#end, 0),
      synced: Math.max(this.#end, 0),
      voters: this.#node.members.filter(m => m.roles.includes('controller')).map(m => m.number),
      match: leads && seen ? Object.fromEntries(seen.voters.map(v => [v.node, v.logEndOffset - 1])) : undefined,
      serving: leads && this.#started && (seen?.highWatermark ?? -1) >= 0,
    }
  }
}
