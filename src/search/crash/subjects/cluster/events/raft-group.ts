// One Raft group of a traced cluster, as the script of an event observes and disturbs it.

import {faultNames} from '../../../../../base/contracts/action.ts'
import type {GroupState} from '../../../../../base/contracts/node-state.ts'
import {type GroupName, groupName, type NodeId} from '../../../../../base/ids.ts'
import {timeoutClock} from '../../../../../base/io/node/timeout-clock.ts'
import {majorityOf} from '../../../../../base/majority.ts'
import type {FaultRecord} from '../../../../../checks/evidence.ts'
import type {Action} from '../../../../../cluster/faults/catalogue.ts'
import {monotonicMs} from '../../../../../disk/tracer/records.ts'
import {contractOf} from '../../../../../engines/index.ts'
import type {LabCluster} from '../../../../../lab/cluster.ts'
import {leaderOf, leaderOfPartition} from '../../../../../lab/leaders.ts'
import {idOfValue} from '../cluster-timeline.ts'
import {LOG, type Session} from '../session.ts'

/** The event did not happen, which is no failure of the program. */
export class Missed extends Error {}

/** Another attempt would miss it too. */
export class Unreachable extends Missed {}

const POLL_MS = 10
const COPY_MS = 100
const FORWARDING_MS = 500

type Heal = () => Promise<void>

export class RaftGroup {
  readonly #session: Session
  readonly #lab: LabCluster
  readonly #name: GroupName
  /** It is a partition with an ISR, of which only the leader and the replicas are known. */
  readonly #hasIsr: boolean

  /** By default it is the group that stores the records of the main workload. */
  constructor(session: Session, name?: GroupName) {
    const {lab} = session.cluster
    this.#session = session
    this.#lab = lab
    this.#name = name ?? (lab.has('partition-leaders') ? groupName(LOG.topic, LOG.partition) : lab.snapshot().group)
    this.#hasIsr = this.#name !== lab.snapshot().group && contractOf(lab.snapshot()).rules.acksFromIsr === true
  }

  /** The nodes say who leads. */
  get showsState(): boolean {
    return this.#hasIsr || this.#lab.has('raft-state')
  }

  async stateOf(node: NodeId): Promise<GroupState | undefined> {
    return (await this.#lab.ask(node)).live?.groups.find(({group}) => group === this.#name)
  }

  /** Waits for a leader other than these. */
  async leader(except: readonly NodeId[] = []): Promise<NodeId> {
    const lab = this.#lab
    if (!this.showsState) {
      const observed = await lab.observedLeader(except)
      if (observed !== undefined) return observed
      if (lab.has('leader')) throw new Missed('no leader was seen in time')
      throw new Unreachable(`${lab.whyNot('leader')}; the engine needs isLeader() or state()`)
    }
    const find = this.#hasIsr ? leaderOfPartition : leaderOf
    const elected = lab.seen(
      ({readings}) =>
        find(
          readings.filter(({node}) => !except.includes(node)),
          this.#name,
        ),
      {withinMs: lab.failoverTimeoutMs},
    )
    const leader = await this.#session.skipper.during(elected)
    if (leader === undefined) throw new Missed('no leader was elected in time')
    return leader
  }

  /** `tolerated`: how many voters may fail. `mayGuess`: the event also happens if a follower turns out to lead. */
  async roles({mayGuess = false} = {}): Promise<{leader: NodeId; followers: NodeId[]; tolerated: number}> {
    const states = await Promise.all(this.#lab.nodes.map(({id}) => this.stateOf(id)))
    if (!this.#hasIsr && this.#lab.has('raft-state') && !states.some(Boolean))
      throw new Missed(`no node reports the Raft state of ${this.#name}; the engine needs partitions() with that state`)
    const leader = mayGuess && !this.showsState ? (await this.#lab.leader()).id : await this.leader()
    const voters = (await this.stateOf(leader))?.voters ?? this.#lab.brokers.map(({id}) => id)
    const tolerated = voters.length - majorityOf(voters.length)
    if (tolerated < 1) throw new Missed('the group has fewer than three voters')
    return {leader, followers: voters.filter(node => node !== leader), tolerated}
  }

  async awaitCatchUp(node: NodeId): Promise<void> {
    const lab = this.#lab
    if (!(await this.#session.skipper.during(lab.seen(lab.node(node).caughtUp, {withinMs: lab.failoverTimeoutMs}))))
      throw new Missed(`n${node} did not catch up in time${await this.#positions()}`)
    if (!this.#hasIsr && !lab.has('commit-index')) await this.#awaitCopy(node)
  }

  async #positions(): Promise<string> {
    const words = async ({id}: {id: NodeId}): Promise<string[]> => {
      const state = await this.stateOf(id)
      if (!state) return []
      const progress = state.unreported ? '' : `, and has applied ${state.applied} of ${state.lastIndex}`
      return [`n${id} is ${state.role} in term ${state.term}${progress}`]
    }
    const all = (await Promise.all(this.#lab.nodes.map(words))).flat()
    return all.length > 0 ? `: ${all.join('; ')}` : ''
  }

  /** A node has caught up once a new write reaches its disk. That shows only if values are stored verbatim. */
  async #awaitCopy(node: NodeId): Promise<void> {
    const {cluster, timeline} = this.#session
    cluster.collect(timeline)
    const scanned = new Map([...timeline.disks].map(([id, {steps}]) => [id, steps.length]))
    const holders = new Set<NodeId>()
    const written = new Set<string>()
    const hasCopy = async (): Promise<boolean> => {
      // A write that comes with a snapshot may be compressed, so there is a new one each time.
      await this.#session.write(1)
      written.add(idOfValue(timeline.acknowledgedBy(Infinity).at(-1)?.value))
      await this.#session.settle(COPY_MS, COPY_MS)
      for (const [id, {steps}] of timeline.disks) {
        for (const {operation} of steps.slice(scanned.get(id)))
          if (operation.data && timeline.idsIn(operation.data).some(one => written.has(one))) holders.add(id)
        scanned.set(id, steps.length)
      }
      return holders.has(node) || holders.size === 0
    }
    if (!(await timeoutClock.until(hasCopy, {withinMs: this.#lab.failoverTimeoutMs, everyMs: COPY_MS})))
      throw new Missed(`no new write reached the disk of n${node} in time`)
    if (holders.size === 0) await this.#session.settle(1_000, 3_000)
  }

  /** Waits for the successor of an isolated leader, ends the isolation, and waits until the old leader follows. */
  async replace(node: NodeId, heal: Heal): Promise<NodeId> {
    if (!this.showsState) {
      await this.write(1, {except: [node]})
      await heal()
      return this.leader([node])
    }
    const next = await this.leader([node])
    await heal()
    await this.#awaitFollowing(node, next)
    return next
  }

  /** Does the node lead, now that it has the longest log of the nodes that are left? */
  async leadsWithout(node: NodeId, isolated: readonly NodeId[]): Promise<boolean> {
    if (this.showsState) return (await this.leader(isolated)) === node
    // No other node can have won, so a write shows that it has.
    await this.write(1, {except: isolated})
    return true
  }

  /** Being in the leader's term is quicker than catching up, which involves all its groups. */
  async #awaitFollowing(node: NodeId, leader: NodeId): Promise<void> {
    const {term = 0} = (await this.stateOf(leader)) ?? {}
    const isFollowing = async (): Promise<boolean> => {
      const state = await this.stateOf(node)
      return state?.role === 'follower' && state.term >= term
    }
    if (!(await timeoutClock.until(isFollowing, {withinMs: this.#lab.failoverTimeoutMs, everyMs: POLL_MS})))
      throw new Missed(`n${node} did not follow the next leader in time`)
  }

  /** Writes through the leader, so that no request waits at a node that is cut off. Returns the last offset. */
  async write(count: number, {except = [] as readonly NodeId[], writers = 1} = {}): Promise<number> {
    const others = this.#lab.brokers.flatMap(({id}) => (except.includes(id) ? [] : id))
    await this.#session.connectTo(this.showsState ? [await this.leader(except)] : others)
    const last = await this.#session.write(count, {writers})
    await this.#session.connectTo(undefined)
    return last
  }

  /** One attempt each, because a follower need not forward writes. */
  async tryWritesThrough(follower: NodeId, count: number): Promise<void> {
    const write = async (): Promise<void> => {
      const client = this.#session.cluster.clients.open(follower)
      await this.#session.append({client, withinMs: FORWARDING_MS}).finally(() => client.close())
    }
    await Promise.all(Array.from({length: count}, write))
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
