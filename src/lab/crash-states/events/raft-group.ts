// One Raft group of a traced cluster, as the script of an event observes and disturbs it.
import {type GroupName, groupName, type NodeId} from '../../../base/ids.ts'
import {majorityOf} from '../../../base/majority.ts'
import {faultNames} from '../../../contracts/action.ts'
import type {GroupState} from '../../../contracts/node-state.ts'
import type {Action} from '../../../faults/catalogue.ts'
import {monotonicMs} from '../../../io/node/file-trace/records.ts'
import type {FaultRecord} from '../../../judge/evidence.ts'
import type {LabCluster} from '../../cluster.ts'
import {leaderOf} from '../../leaders.ts'
import {LOG, type Session} from '../session.ts'

/** The event did not happen, which is no failure of the program. */
export class Missed extends Error {}

type Heal = () => Promise<void>

export class RaftGroup {
  readonly #session: Session
  readonly #lab: LabCluster
  readonly #name: GroupName

  /** By default it is the group that stores the records of the main workload. */
  constructor(session: Session, name?: GroupName) {
    const {lab} = session.cluster
    this.#session = session
    this.#lab = lab
    this.#name = name ?? (lab.has('partition-leaders') ? groupName(LOG.topic, LOG.partition) : lab.snapshot().group)
  }

  async stateOf(node: NodeId): Promise<GroupState | undefined> {
    return (await this.#lab.ask(node)).live?.groups.find(({group}) => group === this.#name)
  }

  /** Waits for a leader other than these. */
  async leader(except: readonly NodeId[] = []): Promise<NodeId> {
    const lab = this.#lab
    if (!lab.has('raft-state')) return (await lab.leader()).id
    const leader = await lab.seen(
      ({readings}) =>
        leaderOf(
          readings.filter(({node}) => !except.includes(node)),
          this.#name,
        ),
      {withinMs: lab.failoverTimeoutMs},
    )
    if (leader === undefined) throw new Missed('no leader was elected in time')
    return leader
  }

  /** `tolerated`: how many voters may fail. */
  async roles(): Promise<{leader: NodeId; followers: NodeId[]; tolerated: number}> {
    const states = await Promise.all(this.#lab.nodes.map(({id}) => this.stateOf(id)))
    if (this.#lab.has('raft-state') && !states.some(Boolean))
      throw new Missed(`no node reports the Raft state of ${this.#name}; the engine needs partitions() with that state`)
    const leader = await this.leader()
    const voters = (await this.stateOf(leader))?.voters ?? this.#lab.brokers.map(({id}) => id)
    const tolerated = voters.length - majorityOf(voters.length)
    if (tolerated < 1) throw new Missed('the group has fewer than three voters')
    return {leader, followers: voters.filter(node => node !== leader), tolerated}
  }

  async awaitCatchUp(node: NodeId): Promise<void> {
    const lab = this.#lab
    if (!(await lab.seen(lab.node(node).caughtUp, {withinMs: lab.failoverTimeoutMs})))
      throw new Missed(`n${node} did not catch up in time`)
  }

  /** Writes through the leader, so that no request waits at a node that is cut off. Returns the last offset. */
  async write(count: number, {except = [] as readonly NodeId[], writers = 1} = {}): Promise<number> {
    await this.#session.connectTo(this.#lab.has('raft-state') ? await this.leader(except) : undefined)
    const last = await this.#session.write(count, {writers})
    await this.#session.connectTo(undefined)
    return last
  }

  isolate(nodes: NodeId[]): Promise<Heal> {
    return this.#inject({do: 'partition', who: {nodes}}, nodes)
  }

  pause(nodes: NodeId[]): Promise<Heal> {
    return this.#inject({do: 'pause', who: {nodes}}, nodes)
  }

  slowLinks(nodes: NodeId[], latencyMs: number): Promise<Heal> {
    return this.#inject({do: 'link', who: {nodes}, shape: {latencyMs}}, nodes)
  }

  /** A kill could come between a file operation and its record. */
  stop(nodes: NodeId[]): Promise<Heal> {
    return this.#inject({do: 'stop', who: {nodes}}, nodes, () => this.#session.start(nodes))
  }

  async #inject(action: Action, nodes: NodeId[], undo?: Heal): Promise<Heal> {
    const fault: FaultRecord = {what: action.do, nodes, atMs: monotonicMs(), landed: true}
    if (action.do === 'partition') fault.cutOff = nodes
    this.#session.timeline.faults.push(fault)
    const result = await this.#lab.act(action)
    fault.doneAtMs = monotonicMs()
    const unconfirmed = result.did.find(({outcome}) => outcome === 'unconfirmed')
    if (unconfirmed)
      throw new Missed(`the ${action.do} fault was not confirmed: ${unconfirmed.why ?? 'no effect was seen'}`)
    return async () => {
      await (undo ? undo() : this.#lab.act({do: 'heal', faults: faultNames(result)}))
      fault.healedAtMs = monotonicMs()
    }
  }
}
