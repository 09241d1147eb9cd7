import {randomBytes} from 'node:crypto'
import type {NodeEffect, Requester} from '../../../base/contracts/action.ts'
import {describeFact} from '../../../base/contracts/describe-facts.ts'
import type {ActionOutcome, Fact, MembersFact} from '../../../base/contracts/fact.ts'
import {isObserver} from '../../../base/contracts/first-members.ts'
import {rolesOf} from '../../../base/contracts/layout.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {majorityOf} from '../../../base/majority.ts'
import {contractOf} from '../../../engines/index.ts'
import {putAside} from '../files/node-folder.ts'
import {createNodeFolder} from '../files/plan.ts'
import {claimPorts, portsOfNewNode} from '../files/ports.ts'
import {type ClusterSpec, type SpecNode, writeSpec} from '../files/spec.ts'
import type {Journal} from '../journal.ts'
import type {NodeHandle} from '../processes/node-handle.ts'

export interface MembersContext {
  spec: ClusterSpec
  dir: string
  journal: Journal
  nodes: readonly NodeHandle[]
  /** The time limit for each phase of a change. */
  withinMs: number
  /** Creates and removes node handles after a change of the specification. */
  changed(): Promise<void>
  /** Throws if the node does not start. */
  start(n: NodeHandle): Promise<unknown>
  stop(n: NodeHandle): Promise<unknown>
  /** The message `No leader of …`. */
  leaderless(): string
  hasLostQuorum(): boolean
  report(fact: Fact): void
}

/**
 * One change of the nodes of a running cluster: what is the same for every engine. An interrupted change resumes when
 * it is requested again.
 */
export abstract class MembershipChange<Context extends MembersContext = MembersContext> {
  protected readonly context: Context
  protected readonly by: string
  readonly #facts: Fact[] = []
  readonly #begunMs = performance.now()

  constructor(context: Context, by: Requester) {
    this.context = context
    this.by = `by ${by.name} (pid ${by.pid})`
  }

  /** `rebalance`: the new node takes over its share of the replicas. */
  abstract add(rebalance?: boolean): Promise<ActionOutcome>
  abstract remove(id: NodeId): Promise<ActionOutcome>
  abstract replace(id: NodeId): Promise<ActionOutcome>

  protected get nextId(): NodeId {
    const {lastNodeId = 0, nodes} = this.context.spec
    return Math.max(lastNodeId, ...nodes.map(n => n.id)) + 1
  }

  /** The node of an interrupted `add`, or a new one. `fields` and `layout` are stored with a new one. */
  protected async joiningNode(fields: Partial<SpecNode> = {}, layout?: Partial<ClusterSpec>): Promise<SpecNode> {
    const {spec, dir, journal} = this.context
    const interrupted = spec.nodes.find(n => n.joining)
    if (interrupted) return interrupted
    const node = {...(await this.#newNode()), ...fields}
    journal.add('cluster', `n${node.id} is added ${this.by}`, {node: node.id, data: {directoryId: node.directoryId}})
    createNodeFolder(dir, spec.clusterId, node)
    this.#specify([...spec.nodes, node], layout)
    claimPorts(spec)
    await this.context.changed()
    return node
  }

  protected async startJoining(id: NodeId): Promise<void> {
    const handle = this.node(id)
    if (!handle.running) await this.context.start(handle)
    handle.restarts = 0
    const {config} = handle
    const raft = rolesOf(config, id).includes('controller') ? at(config.raft) : undefined
    this.report({fact: 'member started', node: id, kafka: at(config.kafka), raft, pid: handle.id?.pid})
  }

  protected joined(node: SpecNode): ActionOutcome {
    delete node.joining
    writeSpec(this.context.dir, this.context.spec)
    return this.done(node.id, 'added')
  }

  /** Takes a stopped node out of the specification. */
  protected async drop(id: NodeId): Promise<void> {
    const {addedBrokers = [], nodes} = this.context.spec
    const left = addedBrokers.filter(other => other !== id)
    this.#specify(
      nodes.filter(n => n.id !== id),
      {addedBrokers: left.length > 0 ? left : undefined},
    )
    await this.context.changed()
  }

  protected putAside(id: NodeId, {replaced}: {replaced: boolean}): void {
    const to = putAside(this.context.dir, id, this.context.journal.number + 1)
    if (to) this.report({fact: 'data put aside', node: id, to, replaced})
  }

  /** Changes the nodes of the specification on disk first, then in memory. */
  #specify(nodes: SpecNode[], layout: Partial<ClusterSpec> = {}): void {
    const {spec, dir} = this.context
    const {voters = spec.nodes.map(n => n.id), lastNodeId = 0} = spec
    const ids = [...spec.nodes, ...nodes].map(n => n.id)
    const change = {nodes, voters, lastNodeId: Math.max(lastNodeId, ...ids), ...layout}
    writeSpec(dir, {...spec, ...change})
    Object.assign(spec, change)
  }

  protected report(fact: MembersFact): void {
    this.#facts.push(fact)
    this.context.report(fact)
  }

  protected done(node: NodeId, effect: string): ActionOutcome {
    const afterMs = Math.round(performance.now() - this.#begunMs)
    const voters = this.voters.map(n => n.config.node)
    const fact: MembersFact = {
      fact: 'members changed',
      node,
      how: effect,
      group: contractOf(this.context.spec).metadataGroup,
      voters,
      afterMs,
      quorum: majorityOf(voters.length),
      nodes: voters.length,
    }
    this.report(fact)
    const event = this.context.journal.add('cluster', describeFact(fact).join(), {node})
    const pid = this.context.nodes.find(n => n.config.node === node)?.id?.pid
    const did: NodeEffect = {
      node,
      outcome: 'applied',
      effect,
      afterMs,
      event: event.number,
      ...(pid === undefined ? {} : {pid}),
    }
    return {did: [did], facts: this.#facts}
  }

  protected get voters(): NodeHandle[] {
    return this.context.nodes.filter(n => !isObserver(this.context.spec, n.config.node))
  }

  protected node(id: NodeId): NodeHandle {
    const found = this.context.nodes.find(n => n.config.node === id)
    if (found) return found
    const there = this.context.nodes.map(n => `n${n.config.node}`).join(' ')
    throw new ChronikError('CHRONIK_NO_NODE', EXIT.usage, `Unknown node n${id}: the cluster has ${there}.`)
  }

  async #newNode(): Promise<SpecNode> {
    const {spec} = this.context
    const ports = await portsOfNewNode(spec)
    return {id: this.nextId, directoryId: randomBytes(16).toString('hex'), ...ports, joining: true}
  }

  /** Throws while another node is still being added: it cannot take over replicas yet. */
  protected requireNoPendingAdd(id: NodeId): void {
    const half = this.context.spec.nodes.find(n => n.joining && n.id !== id)
    if (!half) return
    const message = `n${half.id} is still being added.`
    throw new ChronikError('CHRONIK_BUSY', EXIT.labState, message, {next: 'chronik cluster add'})
  }

  /** Throws unless both the new and the joint configuration have a quorum. */
  protected requireQuorumWithout(id: NodeId, itHelps: boolean): void {
    const stay = this.voters.filter(n => n.config.node !== id)
    const able = stay.filter(n => n.state === 'up')
    const needed = majorityOf(stay.length)
    const both = Math.max(needed, majorityOf(this.voters.length) - Number(itHelps))
    if (stay.length > 0 && able.length >= both) return
    const others = stay.map(n => `n${n.config.node} is ${n.state}`).join(', ')
    throw new ChronikError(
      'CHRONIK_NO_QUORUM',
      EXIT.labState,
      stay.length === 0
        ? `n${id} is the only ${this.context.nodes.length > 1 ? 'voter' : 'node'}.`
        : `Without n${id} there would be no quorum: ${others}; it needs ${both}.`,
      {next: stay.length === 0 ? 'chronik cluster add' : 'chronik start'},
    )
  }

  protected noLeader(): ChronikError {
    return new ChronikError('CHRONIK_NO_LEADER', EXIT.labState, `${this.context.leaderless()}.`, {
      next: 'chronik start',
    })
  }
}

const at = ({host, port}: {host: string; port: number}): string => `${host}:${port}`
