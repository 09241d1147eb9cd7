import {randomBytes} from 'node:crypto'
import type {NodeConfig, ReadyLine} from '../base/contracts/node-config.ts'
import type {GroupChange, GroupState, NodeLive} from '../base/contracts/node-state.ts'
import {isInternalTopic} from '../base/ids.ts'
import type {TopicSeen} from '../protocol/client/metadata.ts'
import type {Incarnation} from './engine.ts'

/** Translates a monitor's observations of one incarnation into the states and changes that the supervisor records. */
export class IncarnationReporter {
  /** Random id for this process: 16 hex digits. */
  readonly incarnation = randomBytes(8).toString('hex')
  readonly #node: NodeConfig
  readonly #incarnation: Incarnation
  readonly #startedMs = performance.now()
  readonly #early: GroupChange[] = []
  #sequence = 0
  #watched = false

  constructor(node: NodeConfig, incarnation: Incarnation) {
    this.#node = node
    this.#incarnation = incarnation
  }

  get readyLine(): ReadyLine {
    const {kafka, raft} = this.#node
    const {pid} = this.#incarnation
    return {ready: {pid, incarnation: this.incarnation, kafkaPort: kafka.port, raftPort: raft.port, controlPath: ''}}
  }

  get watched(): boolean {
    return this.#watched
  }

  /** The supervisor now knows this incarnation, so the buffered changes are delivered. */
  watch(): void {
    this.#watched = true
    for (const change of this.#early.splice(0)) this.#incarnation.changed(change)
  }

  /** The group changed. `votes`: the voters that elected it leader. */
  changed(state: GroupState, votes?: number[]): void {
    const {group, topicId, role, leader, term, vote, commit, applied, lastIndex, synced, serving} = state
    this.deliver({
      sequence: ++this.#sequence,
      monotonicMs: performance.now() - this.#startedMs,
      wallMs: Date.now(),
      group,
      topicId,
      role,
      leader,
      term,
      actedTerm: state.actedTerm,
      vote,
      commit,
      applied,
      lastIndex,
      lastTerm: state.lastTerm,
      synced,
      syncedTerm: state.syncedTerm,
      unreported: state.unreported,
      serving,
      votes,
    } satisfies Record<Exclude<keyof GroupChange, 'members'>, unknown>)
  }

  /** A change must not arrive before the supervisor knows the process. */
  deliver(change: GroupChange): void {
    if (this.#watched) this.#incarnation.changed(change)
    else this.#early.push(change)
  }

  /** `group`: undefined if not known. `topics`: undefined if the broker did not respond. */
  live(group: GroupState | undefined, reported: readonly TopicSeen[] | undefined): NodeLive {
    const topics = reported ?? []
    const {node, clusterId, kafka, raft} = this.#node
    return {
      node,
      clusterId,
      directoryId: '',
      incarnation: this.incarnation,
      pid: this.#incarnation.pid,
      sequence: this.#sequence,
      uptimeMs: Math.round(performance.now() - this.#startedMs),
      monotonicMs: performance.now(),
      kafka,
      raft,
      groups: group ? [group] : [],
      refused: [],
      partitions: topics.flatMap(t =>
        t.partitions.map(p => ({
          topic: t.name,
          partition: p.partition,
          leader: Math.max(p.leader, 0),
          epoch: Math.max(p.epoch, 0),
          replicas: p.replicas,
          isr: p.isr,
        })),
      ),
      topics: topics
        .filter(t => !isInternalTopic(t.name))
        .map(t => ({name: t.name, id: t.id, partitions: t.partitions.length})),
      topicsUnknown: reported ? undefined : true,
      connections: 0,
      residentBytes: 0,
    }
  }
}
