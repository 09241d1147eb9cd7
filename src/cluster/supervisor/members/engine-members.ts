import {randomBytes} from 'node:crypto'
import {someOf} from '../../../base/contracts/describe-facts.ts'
import type {EngineContract} from '../../../base/contracts/engine.ts'
import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import {isObserver, NODE_NUMBER_MAX} from '../../../base/contracts/first-members.ts'
import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import {ChronikError, EXIT, messageOf} from '../../../base/errors.ts'
import type {GroupName, Index, NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {nodeNames} from '../../../base/node-names.ts'
import {oneLine} from '../../../base/one-line.ts'
import type {EngineMembership, ReplicaMove} from '../../../engines/engine.ts'
import {contractOf, maxNodesOf} from '../../../engines/index.ts'
import {brokersAmong} from '../brokers.ts'
import {newDisk} from '../files/node-folder.ts'
import {type SpecNode, writeSpec} from '../files/spec.ts'
import {showsLeader} from '../leaders.ts'
import type {Losses} from '../losses.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {type MembersContext, MembershipChange} from './change.ts'
import {evacuation, heldBy, type Placement, placementsOf, rebalancing} from './placement.ts'

/** How long a move may stay invisible before it is requested again. */
const REPEAT_MS = 3_000

export interface EngineMembersContext extends MembersContext {
  membership: EngineMembership
  losses: Pick<Losses, 'replaced'>
  /** The poll interval. */
  everyMs: number
  /** The leader of the metadata group. */
  leader(): NodeHandle | undefined
  /** The requester has disconnected, or the cluster is shutting down. */
  isCancelled(): boolean
  waitingFor<T>(what: string, work: Promise<T>): Promise<T>
}

/** Takes the next step of a phase, and returns what is still missing. Undefined: the phase is complete. */
type Step = (placements: Placement[]) => Promise<string | undefined> | string | undefined

/**
 * For an engine with `membership`. Other actions run meanwhile, so a node may crash at any point; a phase then waits
 * for it to return.
 */
export class EngineMembers extends MembershipChange<EngineMembersContext> {
  /** The moves that have been requested, each with the number of replicas before it. */
  readonly #requested = new Map<GroupName, {move: ReplicaMove; size: number; atMs: number}>()

  async add(rebalance = false): Promise<ActionOutcome> {
    const {membership, spec} = this.context
    if (!spec.nodes.some(n => n.joining)) this.#requireRoom()
    await this.#survey()
    const isOnlyBroker = membership.staticQuorum && !spec.controllers
    const layout = isOnlyBroker ? {observers: [], addedBrokers: [...(spec.addedBrokers ?? []), this.nextId]} : {}
    const node = await this.joiningNode({isAdded: true}, layout)
    const {id} = node
    await this.#announce(id)
    await this.startJoining(id)
    await this.#join(id)
    const group = this.#contract.metadataGroup
    if (isObserver(spec, id)) this.report({fact: 'observer of', node: id, group})
    else this.report({fact: 'voter of', node: id, groups: [group]})
    if (rebalance && membership.move) await this.#rebalance(id)
    return this.joined(node)
  }

  async remove(id: NodeId): Promise<ActionOutcome> {
    const {spec, dir, journal} = this.context
    const node = this.#specOf(id)
    this.requireNoPendingAdd(id)
    this.#requireRemovable(id)
    const held = this.#movable(id, await this.#survey())
    // A partition that is moving lists its new replica too.
    if (!node.leaving) this.#requireTargets(id, held)
    this.#requireSources(id, held)
    node.leaving = true
    writeSpec(dir, spec)
    journal.add('cluster', `n${id} is removed ${this.by}`, {node: id, data: {groups: groupsOf(held)}})
    await this.#evacuateAndStop(id, () => true)
    await this.#expel(id)
    await this.drop(id)
    this.putAside(id, {replaced: false})
    return this.done(id, 'removed')
  }

  async replace(id: NodeId): Promise<ActionOutcome> {
    const {spec, dir, journal, membership} = this.context
    const node = this.#specOf(id)
    this.requireNoPendingAdd(id)
    this.requireQuorumWithout(id, false)
    const held = heldBy(id, await this.#survey())
    const isOnlyCopy = ({replicas}: Placement): boolean => replicas.length === 1
    this.#requireTargets(id, held.filter(isOnlyCopy))
    this.#requireSources(id, held.filter(isOnlyCopy))
    this.#requireOtherReplicas(id, held)
    await this.#until(`the other copies of n${id}'s data`, all => this.#missingCopies(id, all))
    journal.add('cluster', `n${id} is replaced ${this.by}`, {node: id, data: {groups: groupsOf(held)}})
    await this.#evacuateAndStop(id, isOnlyCopy)
    const kept = await this.#outlive(id)
    if (membership.add) await this.#expel(id)
    this.#renewDisk(node)
    writeSpec(dir, spec)
    await this.context.changed()
    await this.#announce(id)
    await this.context.start(this.node(id))
    this.report({fact: 'empty disk', node: id, directoryId: node.directoryId})
    await this.#join(id)
    await this.#catchUp(id, kept)
    return this.done(id, 'replaced')
  }

  #renewDisk(node: SpecNode): void {
    const {dir, spec} = this.context
    if (this.node(node.id).running) {
      const message = `n${node.id} was started while it was being replaced, so it keeps its disk.`
      throw new ChronikError('CHRONIK_RUNNING', EXIT.labState, message, {next: `chronik cluster replace ${node.id}`})
    }
    this.putAside(node.id, {replaced: true})
    Object.assign(node, {directoryId: randomBytes(16).toString('hex'), isAdded: true})
    newDisk(dir, spec.clusterId, node)
    this.context.losses.replaced(this.node(node.id))
  }

  async #announce(id: NodeId): Promise<void> {
    const {membership} = this.context
    if (!membership.add) return
    await this.#until(`the cluster to accept n${id}`, async () => {
      if (!(await this.#isListed(id))) await membership.add?.(this.#via(id), id)
      return undefined
    })
  }

  async #join(id: NodeId): Promise<void> {
    const commit = this.#commit
    await this.#until(`n${id} to join`, async () =>
      (await this.#isListed(id)) ? this.#missingMetadata([this.node(id)], commit) : `n${id} is not a member yet`,
    )
  }

  async #expel(id: NodeId): Promise<void> {
    await this.#until(`the cluster to remove n${id}`, async () => {
      await this.context.membership.remove(this.#via(id), id)
      return (await this.#isListed(id)) ? `n${id} is still a member` : undefined
    })
  }

  async #rebalance(id: NodeId): Promise<void> {
    const isComplete = (p: Placement): boolean => p.inSync.length === p.replicas.length
    const moves = rebalancing(id, brokersAmong(this.context.nodes).length, (await this.#survey()).filter(isComplete))
    await this.#until(`replicas to move to n${id}`, async all => {
      const open = moves.filter(move => all.some(p => p.group === move.group && this.#isOpen(move, p)))
      await this.#request(open, all)
      return open.length > 0 ? `still moving: ${someOf(groupsOf(open))}` : undefined
    })
    await this.#catchUp(id, groupsOf(moves))
  }

  /** A topic that was deleted and created again may have a replica on both nodes, without a move. */
  #isOpen({group, from, to}: ReplicaMove, {replicas}: Placement): boolean {
    const isMoving = replicas.length > (this.#requested.get(group)?.size ?? Infinity)
    return replicas.includes(from) && (isMoving || !replicas.includes(to))
  }

  /** Waits until the node is in sync in those of these partitions that still exist. */
  async #catchUp(id: NodeId, groups: readonly GroupName[]): Promise<void> {
    await this.#until(`n${id} to copy its replicas`, all => {
      const own = new Set(this.node(id).live?.partitions.map(p => `${p.topic}/${p.partition}`))
      const behind = heldBy(id, all).filter(
        p => groups.includes(p.group) && !(own.has(p.group) && p.inSync.includes(id)),
      )
      return behind.length > 0 ? `n${id} is not in sync in ${someOf(groupsOf(behind))}` : undefined
    })
    if (groups.length > 0) this.report({fact: 'replicas received', node: id, groups: [...groups]})
  }

  /** Moves the chosen replicas off a node, and stops it. Until then, new topics may still be placed on it. */
  async #evacuateAndStop(id: NodeId, isChosen: (p: Placement) => boolean): Promise<void> {
    const handle = this.node(id)
    const moved = new Set<GroupName>()
    let isStoppedHere = false
    await this.#until(`replicas to leave n${id}`, async all => {
      const open = this.#movable(id, all).filter(p => moved.has(p.group) || isChosen(p))
      for (const {group} of open) moved.add(group)
      if (isStoppedHere && !handle.running && open.some(p => p.replicas.length === 1)) await this.context.start(handle)
      await this.#request(evacuation(id, open, this.#targets(id, 'up'), all), all)
      if (open.length > 0) return `n${id} still has replicas of ${someOf(groupsOf(open))}`
      const incomplete = all.filter(p => moved.has(p.group) && p.inSync.length < p.replicas.length)
      if (incomplete.length > 0) return `not all replicas of ${someOf(groupsOf(incomplete))} are in sync`
      if (!handle.running) return undefined
      this.requireQuorumWithout(id, false)
      await this.context.stop(handle)
      isStoppedHere = true
      return `n${id} has only just stopped`
    })
    if (moved.size > 0) this.report({fact: 'replicas moved', node: id, groups: [...moved]})
  }

  /** Requests the moves that have not visibly begun. A partition keeps its first target while that can work. */
  async #request(moves: readonly ReplicaMove[], all: readonly Placement[]): Promise<void> {
    const errors: unknown[] = []
    for (const planned of moves) {
      const {replicas} = all.find(p => p.group === planned.group) as Placement
      const last = this.#requested.get(planned.group)
      if (last && (replicas.length > last.size || timeoutClock.countedSince(last.atMs) < REPEAT_MS)) continue
      const canWork = last && this.node(last.move.to).state === 'up' && !replicas.includes(last.move.to)
      const move = canWork ? last.move : planned
      this.#requested.set(move.group, {move, size: replicas.length, atMs: performance.now()})
      await this.context.membership.move?.(this.#via(), move).catch(error => errors.push(error))
    }
    if (errors.length > 0) throw errors[0]
  }

  /** Waits until nothing depends on the disk of a stopped node. Returns the partitions that it remains a replica of. */
  async #outlive(id: NodeId): Promise<GroupName[]> {
    let kept: Placement[] = []
    let commit: Index | undefined
    await this.#until(`the other nodes to take over from n${id}`, all => {
      kept = heldBy(id, all)
      // A member of the ISR may be elected, even with an empty disk.
      const counted = this.#contract.rules.acksFromIsr ? kept.filter(p => p.inSync.includes(id)) : []
      if (counted.length > 0) return `n${id} is still in the ISR of ${someOf(groupsOf(counted))}`
      commit ??= this.#commit
      const voters = this.voters.filter(n => n.state === 'up')
      return this.#missingCopies(id, all) ?? this.#missingMetadata(voters, commit)
    })
    return groupsOf(kept)
  }

  #missingCopies(id: NodeId, all: readonly Placement[]): string | undefined {
    const incomplete = heldBy(id, all).filter(({replicas, inSync}) => {
      // A majority of two replicas is both, so the other has every committed record. It cannot lead alone.
      if (replicas.length === 2 && !this.#contract.rules.acksFromIsr) return false
      return replicas.some(node => node !== id && !inSync.includes(node))
    })
    return incomplete.length > 0 ? `not all replicas of ${someOf(groupsOf(incomplete))} are in sync` : undefined
  }

  #missingMetadata(nodes: readonly NodeHandle[], commit: Index): string | undefined {
    const isCurrent = (n: NodeHandle): boolean =>
      n.state === 'up' && (n.group(this.#contract.metadataGroup)?.commit ?? 0) >= commit
    const behind = nodes.filter(n => !isCurrent(n)).map(n => n.config.node)
    return behind.length > 0 ? `the metadata is not current on ${nodeNames(behind)}` : undefined
  }

  #requireRoom(): void {
    const {spec} = this.context
    const most = maxNodesOf(spec)
    if (spec.nodes.length >= most) throw wrongSize(`A cluster of ${spec.engine} has at most ${most} nodes.`)
    if (this.nextId > NODE_NUMBER_MAX) throw wrongSize(`Node ids are not reused, and n${NODE_NUMBER_MAX} is the last.`)
  }

  #requireRemovable(id: NodeId): void {
    const {membership, spec} = this.context
    if (membership.staticQuorum && !isObserver(spec, id)) {
      const message = `n${id} is a voter of a static controller quorum, which cannot change. Only brokers that do not vote can be removed.`
      throw new ChronikError('CHRONIK_STATIC_QUORUM', EXIT.labState, message, {next: `chronik cluster replace ${id}`})
    }
    const {minNodes = 1} = this.#contract
    if (this.#targets(id).length < minNodes) {
      const size = minNodes === 1 ? 'one broker' : `${minNodes} nodes`
      throw wrongSize(`A cluster of ${spec.engine} needs at least ${size}.`, 'chronik cluster add')
    }
    this.requireQuorumWithout(id, false)
  }

  /** Every replica needs a running node that does not hold its partition yet. */
  #requireTargets(id: NodeId, moving: readonly Placement[]): void {
    const without = (targets: readonly NodeId[]): GroupName[] =>
      groupsOf(moving.filter(p => targets.every(node => p.replicas.includes(node))))
    const full = without(this.#targets(id))
    const waiting = without(this.#targets(id, 'up'))
    if (waiting.length === 0) return
    const [groups, why, next] =
      full.length > 0
        ? [full, 'every other node already has one', 'chronik cluster add']
        : [waiting, 'the nodes without one are not up', 'chronik start']
    const message = `n${id} has replicas of ${someOf(groups)}, which cannot move because ${why}.`
    throw new ChronikError('CHRONIK_NO_PLACE', EXIT.labState, message, {next})
  }

  /** A replica is copied from its leader, and a move is complete only when all replicas are in sync. */
  #requireSources(id: NodeId, moving: readonly Placement[]): void {
    this.#requireOtherReplicas(id, moving)
    const {state} = this.node(id)
    const fewest = this.#contract.rules.acksFromIsr ? 2 : 3
    const stuck = state === 'up' ? [] : groupsOf(moving.filter(p => p.replicas.length < fewest))
    if (stuck.length === 0) return
    const message = `Without n${id}, which is ${state}, there is no leader for ${someOf(stuck)}: data stored only on its disk would be lost.`
    throw new ChronikError('CHRONIK_NO_QUORUM', EXIT.labState, message, {next: 'chronik start'})
  }

  #requireOtherReplicas(id: NodeId, held: readonly Placement[]): void {
    for (const {config, state} of this.context.nodes) {
      const shared = state === 'up' || config.node === id ? [] : groupsOf(heldBy(config.node, held))
      if (shared.length === 0) continue
      const message = `n${id} shares ${someOf(shared)} with n${config.node}, which is ${state}: too few complete copies would remain.`
      throw new ChronikError('CHRONIK_NO_QUORUM', EXIT.labState, message, {next: 'chronik start'})
    }
  }

  /** The other brokers that stay in the cluster. */
  #targets(id: NodeId, state?: 'up'): NodeId[] {
    return brokersAmong(this.context.nodes)
      .filter(n => n.state === (state ?? n.state))
      .map(n => n.config.node)
      .filter(node => node !== id && !this.#specOf(node).leaving)
  }

  #movable(id: NodeId, all: readonly Placement[]): Placement[] {
    return this.context.membership.move ? heldBy(id, all) : []
  }

  #specOf(id: NodeId): SpecNode {
    const {node} = this.node(id).config
    return this.context.spec.nodes.find(n => n.id === node) as SpecNode
  }

  get #contract(): EngineContract {
    return contractOf(this.context.spec)
  }

  /** Of the metadata group; 0 if the engine does not report it. */
  get #commit(): Index {
    return this.context.leader()?.group(this.#contract.metadataGroup)?.commit ?? 0
  }

  async #isListed(id: NodeId): Promise<boolean> {
    return (await this.context.membership.list(this.#via(id))).includes(id)
  }

  #via(except?: NodeId): NodeConfig {
    const up = brokersAmong(this.context.nodes).filter(n => n.state === 'up')
    const via = up.find(n => n === this.context.leader()) ?? up.find(n => n.config.node !== except) ?? up.at(0)
    if (!via) throw new Error('no broker is up')
    return via.config
  }

  /** The placements, once the metadata has a leader. */
  async #survey(): Promise<Placement[]> {
    if (this.context.hasLostQuorum()) throw this.noLeader()
    let found: Placement[] = []
    await this.#until('the state of the cluster', all => {
      found = all
      return undefined
    })
    return found
  }

  /** Throws unless the metadata has a leader, and every broker that runs reports its partitions. */
  async #placements(): Promise<Placement[]> {
    const {leader, leaderless, nodes, spec} = this.context
    const {lacks} = this.#contract
    const running = nodes.filter(n => n.running && !n.paused)
    const readings = await Promise.all(running.map(n => n.ask()))
    if (showsLeader(spec) && !leader()) throw new Error(leaderless())
    if (lacks?.['partition-leaders']) return []
    const reports = readings.flatMap(({live}) => (live && !live.topicsUnknown ? live : []))
    const silent = nodes.filter(n => !reports.some(report => report.node === n.config.node))
    // A node that an interrupted change has removed may refuse to serve.
    const awaited = silent.flatMap(n =>
      running.includes(n) && !this.#specOf(n.config.node).leaving ? n.config.node : [],
    )
    if (reports.length === 0) throw new Error('no node reports its partitions')
    if (awaited.length > 0) throw new Error(`the partitions of ${nodeNames(awaited)} are not known`)
    // With Kafka's protocol, every broker reports every partition.
    return placementsOf(reports, lacks?.['kafka-protocol'] ? silent.flatMap(n => n.live ?? []) : [])
  }

  /** Repeats a step until its phase is complete. An error counts as not complete yet. */
  async #until(what: string, step: Step): Promise<void> {
    const {everyMs, isCancelled, waitingFor, withinMs} = this.context
    let missing: string | undefined
    let lastError: string | undefined
    const poll = async (): Promise<boolean> => {
      if (isCancelled()) throw new ChronikError('CHRONIK_GIVEN_UP', EXIT.interrupted, `Stopped waiting for ${what}.`)
      try {
        missing = await step(await this.#placements())
        return missing === undefined
      } catch (error) {
        if (error instanceof ChronikError && error.exitCode === EXIT.usage) throw error
        lastError = `last error: ${oneLine(messageOf(error)).replace(/\.$/, '')}`
        return false
      }
    }
    if (await waitingFor(what, timeoutClock.until(poll, {withinMs, everyMs}))) return
    const why = [missing, lastError].filter(Boolean).join('; ')
    const message = `Gave up waiting for ${what} after ${withinMs / 1_000} s: ${why}. Repeat the command to continue.`
    throw new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, message, {next: 'chronik status'})
  }
}

function groupsOf(partitions: ReadonlyArray<{group: GroupName}>): GroupName[] {
  return partitions.map(({group}) => group)
}

function wrongSize(message: string, next?: string): ChronikError {
  return new ChronikError('CHRONIK_CLUSTER_SIZE', EXIT.labState, message, {next})
}
