import {randomBytes} from 'node:crypto'
import {someOf} from '../../../base/contracts/describe-facts.ts'
import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import {type FirstMembers, isObserver} from '../../../base/contracts/first-members.ts'
import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import type {GroupState} from '../../../base/contracts/node-state.ts'
import type {Rebuild} from '../../../base/contracts/rebuild.ts'
import type {NodeReading} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, messageOf} from '../../../base/errors.ts'
import {type GroupName, groupName, type NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {majorityOf} from '../../../base/majority.ts'
import type {EngineReconfiguration} from '../../../engines/engine.ts'
import {contractOf} from '../../../engines/index.ts'
import {findLeader} from '../../faults/leader.ts'
import {withoutDeleted} from '../deleted-topics.ts'
import {newDisk} from '../files/node-folder.ts'
import {type SpecNode, writeSpec} from '../files/spec.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {type MembersContext, MembershipChange} from './change.ts'

const POLL_MS = 40

/** The group of the cluster's metadata, and its first members. */
type Metadata = Partial<FirstMembers> & {group: GroupName}

/** For an engine with `reconfiguration`, whose broker moves replicas and changes its Raft configurations by itself. */
export class AutomaticReconfiguration extends MembershipChange<
  MembersContext & {reconfiguration: EngineReconfiguration}
> {
  readonly #group = contractOf(this.context.spec).metadataGroup

  async add(rebalance = false): Promise<ActionOutcome> {
    if (rebalance) {
      const message = 'Not supported: this broker places the replicas by itself, so it takes no --rebalance.'
      throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message, {next: 'chronik cluster add'})
    }
    await this.#leader()
    const node = await this.joiningNode()
    const {id} = node
    await this.#sendPeers()
    await this.startJoining(id)
    await this.context.reconfiguration.admit(this.#via(id), id)
    await this.#voterOf(id, [this.#group])
    return this.joined(node)
  }

  async remove(id: NodeId): Promise<ActionOutcome> {
    const {journal, reconfiguration} = this.context
    const handle = this.node(id)
    await this.#leader()
    this.requireNoPendingAdd(id)
    this.requireQuorumWithout(id, handle.state === 'up')
    const readings = await this.#readings()
    const had = replicasOf(id, readings)
    this.#requirePlacesFor(id, had, readings)
    if (handle.state !== 'up') this.#requireGroupQuorumsWithout(id, readings)
    journal.add('cluster', `n${id} is removed ${this.by}`, {node: id, data: {groups: had}})
    await this.#handOver(handle)
    await reconfiguration.retire(this.#via(id), id, {returns: false})
    await this.#without(id)
    if (had.length > 0) this.report({fact: 'replicas moved', node: id, groups: had})
    if (handle.running) await this.context.stop(handle)
    await this.drop(id)
    await this.#sendPeers()
    this.putAside(id, {replaced: false})
    return this.done(id, 'removed')
  }

  async replace(id: NodeId): Promise<ActionOutcome> {
    const {spec, dir, journal, reconfiguration} = this.context
    const handle = this.node(id)
    const node = spec.nodes.find(n => n.id === id) as SpecNode
    await this.#leader(id)
    this.requireNoPendingAdd(id)
    // A running node takes part in its own removal; a group of two would have no quorum otherwise.
    const helps = handle.state === 'up'
    this.requireQuorumWithout(id, helps)
    const readings = await this.#readings()
    if (!helps) this.#requireGroupQuorumsWithout(id, readings)
    // A partition that only this node has moves to another one, and stays there.
    const shared = replicasOf(id, readings).filter(group => readings.some(r => replicasIn(r, group).length > 1))
    const had = new Set([this.#group, ...shared, ...(node.replacing ?? [])])
    node.replacing = [...had]
    writeSpec(dir, spec)
    journal.add('cluster', `n${id} is replaced ${this.by}`, {node: id, data: {groups: node.replacing}})
    if (handle.running && !helps) await this.context.stop(handle)
    await this.#handOver(handle)
    await reconfiguration.retire(this.#via(id), id, {returns: true})
    const without = await this.#without(id)
    if (handle.running) await this.context.stop(handle)
    this.report({fact: 'in no group', node: id, groups: node.replacing})
    const rebuilds = node.replacing.flatMap(group => rebuildOf(group, without.get(group)))
    this.putAside(id, {replaced: true})
    node.directoryId = randomBytes(16).toString('hex')
    newDisk(dir, spec.clusterId, node)
    reconfiguration.prepareRebuild(handle.config, rebuilds)
    writeSpec(dir, spec)
    await this.context.changed()
    await this.#sendPeers()
    await reconfiguration.admit(this.#via(id), id)
    await this.context.start(handle)
    this.report({fact: 'empty disk', node: id, directoryId: node.directoryId})
    await this.#voterOf(
      id,
      rebuilds.map(o => o.group),
    )
    delete node.replacing
    writeSpec(dir, spec)
    return this.done(id, 'replaced')
  }

  #readings(): Promise<NodeReading[]> {
    return Promise.all(this.context.nodes.map(n => n.ask()))
  }

  /** Waits for a leader of the metadata group, and reports if it is the node `than`, which is about to leave. */
  async #leader(than: NodeId = 0): Promise<void> {
    const led = await this.#until(async () =>
      this.context.hasLostQuorum() ? undefined : findLeader(await this.#readings(), this.#group, 'serving'),
    )
    if (!led) throw this.noLeader()
    if (led === than) this.report({fact: 'leader leaves', node: than, group: this.#group})
  }

  /** Throws unless every group can commit the removal without this node, which is down. */
  #requireGroupQuorumsWithout(id: NodeId, readings: readonly NodeReading[]): void {
    const up = new Set(this.context.nodes.filter(n => n.state === 'up' && n.config.node !== id).map(n => n.config.node))
    const stuck = new Set<GroupName>()
    for (const {live} of readings)
      for (const {group, voters} of live?.groups.filter(g => !g.former) ?? [])
        if (voters.includes(id) && voters.filter(v => up.has(v)).length < majorityOf(voters.length)) stuck.add(group)
    if (stuck.size === 0) return
    const message = `Without n${id}, which is ${this.node(id).state}, there is no quorum for ${someOf([...stuck])}: data stored only on its disk would be lost.`
    throw new ChronikError('CHRONIK_NO_QUORUM', EXIT.labState, message, {next: 'chronik start'})
  }

  /** Every replica needs a running node that does not hold its partition yet. */
  #requirePlacesFor(id: NodeId, had: readonly GroupName[], readings: readonly NodeReading[]): void {
    const others = this.context.nodes.filter(n => n.config.node !== id)
    const full = had.filter(group => {
      const replicas = new Set(readings.flatMap(r => replicasIn(r, group)))
      return others.every(n => replicas.has(n.config.node))
    })
    if (full.length > 0)
      throw new ChronikError(
        'CHRONIK_NO_PLACE',
        EXIT.labState,
        `n${id} has replicas of ${someOf(full)}, which cannot move because every other node already has one.`,
        {next: 'chronik cluster add'},
      )
    const down = others.filter(n => n.state !== 'up')
    if (had.length > 0 && down.length > 0)
      throw new ChronikError(
        'CHRONIK_NO_PLACE',
        EXIT.labState,
        `n${id} has replicas of ${someOf(had)}, which must move to other nodes; ${down.map(n => `n${n.config.node} is ${n.state}`).join(', ')}.`,
        {next: 'chronik start'},
      )
  }

  /**
   * A removed leader steps down, which leaves its group leaderless for an election timeout. So it transfers its
   * leaderships first.
   */
  async #handOver(handle: NodeHandle): Promise<void> {
    if (handle.state !== 'up') return
    const {node} = handle.config
    const led = (handle.live?.groups ?? []).filter(g => g.role === 'leader').map(g => g.group)
    if (led.length === 0) return
    this.report({fact: 'hands over', node, groups: led})
    // The removal works without the transfer.
    await this.context.reconfiguration
      .transferLeadership(handle.config)
      .catch(error => this.report({fact: 'not handed over', node, why: messageOf(error)}))
  }

  /** Sends the peer addresses to every running node. */
  async #sendPeers(): Promise<void> {
    for (const n of this.context.nodes)
      if (n.running && !n.paused) await this.context.reconfiguration.updatePeers(n.config)
  }

  /** The node that gets a request about this one: the leader, or else a node that forwards it. */
  #via(id: NodeId): NodeConfig {
    const able = this.context.nodes.filter(n => n.state === 'up' && n.config.node !== id)
    const leads = (n: NodeHandle): number => Number(n.group(this.#group)?.role === 'leader')
    const [first] = able.sort((a, b) => leads(b) - leads(a))
    if (!first) throw new ChronikError('CHRONIK_NO_LEADER', EXIT.labState, `${this.context.leaderless()}.`)
    return first.config
  }

  get #metadata(): Metadata {
    const {voters, observers} = this.context.spec
    return {group: this.#group, voters, observers}
  }

  /** Waits until no group has this node in its configuration. Returns each group's state on its leader. */
  async #without(id: NodeId): Promise<Map<GroupName, GroupState>> {
    let left: string[] = []
    const found = await this.#until(async () => {
      const readings = await this.#readings()
      left = stillIn(id, readings, this.#metadata)
      return left.length > 0 ? undefined : leadersIn(readings)
    })
    if (found) return found
    throw this.#late(`n${id} is still in ${someOf(left)}`)
  }

  async #voterOf(id: NodeId, groups: readonly GroupName[]): Promise<void> {
    const {spec} = this.context
    let left: GroupName[] = []
    const done = await this.#until(async () => {
      const readings = await this.#readings()
      const leaders = leadersIn(readings)
      const own = readings.find(r => r.node === id)?.live?.groups ?? []
      left = withoutDeleted(groups, readings, this.#group).filter(group => {
        const state = leaders.get(group)
        const here = own.find(g => g.group === group)
        return !state || changing(state, this.#metadata) || !isMember(state, id) || !here || here.rebuilding === true
      })
      return left.length === 0 ? true : undefined
    })
    if (!done) throw this.#late(`n${id} is not yet a voter of ${someOf(left)}`)
    const observes = isObserver(spec, id)
    const voting = groups.filter(group => !observes || group !== this.#group)
    if (observes) this.report({fact: 'observer of', node: id, group: this.#group})
    if (voting.length > 0) this.report({fact: 'voter of', node: id, groups: voting})
  }

  #late(what: string): ChronikError {
    const message = `${what} after ${this.context.withinMs / 1_000} s; the change is still in progress.`
    return new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, message, {next: 'chronik status'})
  }

  /** Undefined on a timeout. Throws once the quorum is lost: no node can be started while this action runs. */
  #until<T>(condition: () => Promise<T | undefined>): Promise<T | undefined> {
    const poll = async (): Promise<T | undefined> => {
      const found = await condition()
      if (found === undefined && this.context.hasLostQuorum()) throw this.noLeader()
      return found
    }
    return timeoutClock.until(poll, {withinMs: this.context.withinMs, everyMs: POLL_MS})
  }
}

/**
 * The groups that are not known to have removed this node. A group may be open on no node, because its replicas are
 * starting; only the metadata then shows that it exists.
 */
export function stillIn(id: NodeId, readings: readonly NodeReading[], metadata: Metadata): GroupName[] {
  const leaders = leadersIn(readings)
  const groups = new Set(
    readings.flatMap(({live}) => [
      ...(live?.groups.map(g => g.group) ?? []),
      ...(live?.topics.flatMap(t => Array.from({length: t.partitions}, (_, p) => groupName(t.name, p))) ?? []),
    ]),
  )
  return withoutDeleted([...groups], readings, metadata.group).filter(group => {
    const state = leaders.get(group)
    return !state || changing(state, metadata) || isMember(state, id)
  })
}

/** A learner is about to become a voter, unless it is an observer of the metadata. */
function changing({group, votersOutgoing = [], learners = []}: GroupState, metadata: Metadata): boolean {
  return votersOutgoing.length > 0 || learners.some(node => group !== metadata.group || !isObserver(metadata, node))
}

function isMember({voters, learners = []}: GroupState, node: NodeId): boolean {
  return voters.includes(node) || learners.includes(node)
}

/** The state of each group, as its serving leader reports it. */
function leadersIn(readings: readonly NodeReading[]): Map<GroupName, GroupState> {
  const states = new Map(readings.map(r => [r.node, new Map(r.live?.groups.map(state => [state.group, state]))]))
  const reports = [...states].map(([node, groups]) => ({node, group: (name: GroupName) => groups.get(name)}))
  const found = new Map<GroupName, GroupState>()
  for (const [node, groups] of states)
    for (const [name, state] of groups) if (findLeader(reports, name, 'serving') === node) found.set(name, state)
  return found
}

function replicasIn({live}: NodeReading, group: GroupName): NodeId[] {
  return live?.partitions.find(p => `${p.topic}/${p.partition}` === group)?.replicas ?? []
}

/** The partitions of which this node holds a replica, by the nodes' reports. */
function replicasOf(id: NodeId, readings: readonly NodeReading[]): GroupName[] {
  const found = new Set<GroupName>()
  for (const {live} of readings)
    for (const {topic, partition, replicas} of live?.partitions ?? [])
      if (replicas.includes(id)) found.add(`${topic}/${partition}`)
  return [...found].sort()
}

/** What a rebuilt replica needs before it may vote: everything that was committed when its removal took effect. */
function rebuildOf(group: GroupName, state: GroupState | undefined): Rebuild[] {
  return state ? [{group, term: state.term, vote: state.leader, until: state.commit}] : []
}
