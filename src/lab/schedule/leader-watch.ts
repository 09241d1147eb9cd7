// Follows who leads under rapid faults, from the best evidence that the engine gives. It never waits for a node.

import type {LinkTraffic} from '../../base/contracts/faults.ts'
import type {NodeLive} from '../../base/contracts/node-state.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import type {GroupName, NodeId, Term} from '../../base/ids.ts'
import type {PushedChange} from '../../checks/evidence.ts'
import {leaderBetween} from '../leader-by-traffic.ts'

/**
 * - `terms`: the nodes report their roles and terms.
 * - `claims`: they only say whether they lead.
 * - `acknowledgements`: only the leader accepts writes.
 * - `traffic`: the leader exchanges messages with every node. That shows only while no link has a fault.
 */
export type LeaderSource = 'terms' | 'claims' | 'acknowledgements' | 'traffic'

export interface Leadership {
  node: NodeId
  term?: Term
  /** When it was first seen. */
  atMs: number
}

export interface WatchedCluster {
  group: GroupName
  snapshot(): ClusterSnapshot
  /** All changes that the nodes have reported. The list grows. */
  changes: readonly PushedChange[]
  now(): number
}

export class LeaderWatch {
  /** Undefined: nothing shows a leader. */
  source: LeaderSource | undefined
  /** In the order in which they were seen. */
  readonly leaderships: Leadership[] = []
  /** Two nodes have reported that they lead the same term. */
  hasTwoInOneTerm = false
  /** When the newest acknowledged write was sent. */
  newestAcknowledgedMs = 0
  readonly #cluster: WatchedCluster
  readonly #byTerm = new Map<Term, NodeId>()
  /** Whether the last write through each node was acknowledged. */
  readonly #accepts = new Map<NodeId, boolean>()
  #claimants = new Set<NodeId>()
  #changesRead = 0
  #newest: Leadership | undefined

  constructor(cluster: WatchedCluster, source: LeaderSource | undefined) {
    this.#cluster = cluster
    this.source = source
  }

  /** The newest leader. It may have been deposed without a successor. */
  get leader(): NodeId | undefined {
    return this.#newest?.node
  }

  /** Can a new leader be seen while links have faults? */
  get seesElections(): boolean {
    return this.source !== undefined && this.source !== 'traffic'
  }

  /** Takes in what the nodes have reported since the last call. */
  update(): void {
    if (this.source === 'terms') this.#readTerms()
    if (this.source === 'claims') this.#readClaims()
  }

  /** A deposed leader may not know that yet, and a candidate may have won since it last reported. */
  mayLead(node: NodeId): boolean {
    if (this.#accepts.get(node) ?? true) return true
    const live = this.#cluster.snapshot().nodes.find(({id}) => id === node)?.live
    const role = live?.groups.find(({group}) => group === this.#cluster.group)?.role
    return role === 'leader' || role === 'candidate' || (live !== undefined && this.#claims(live))
  }

  /** Call this as a write is sent, and its result with the outcome. */
  writing(node: NodeId): (isAcknowledged: boolean) => void {
    const sentAtMs = this.#cluster.now()
    return isAcknowledged => {
      this.#accepts.set(node, isAcknowledged)
      if (!isAcknowledged) return
      this.newestAcknowledgedMs = Math.max(this.newestAcknowledgedMs, sentAtMs)
      // A deposed leader may still acknowledge a write that it had received earlier.
      if (this.source === 'acknowledgements' && sentAtMs > (this.#newest?.atMs ?? 0)) this.saw(node)
    }
  }

  /** The node that accepts writes, if each of the others has refused one. */
  onlyAcceptingNode(nodes: readonly NodeId[]): NodeId | undefined {
    const accepting = nodes.filter(node => this.#accepts.get(node) !== false)
    return accepting.length === 1 && this.#accepts.get(accepting[0]) ? accepting[0] : undefined
  }

  /** Takes two readings of the traffic, between which no link had a fault. */
  sawTraffic(before: readonly LinkTraffic[], after: readonly LinkTraffic[], nodes: readonly NodeId[]): void {
    const leader = leaderBetween(before, after, nodes)
    if (leader !== undefined) this.saw(leader)
  }

  /** Without terms, a node that is elected twice in a row counts once. */
  saw(node: NodeId): void {
    if (node === this.leader) return
    this.#newest = {node, atMs: this.#cluster.now()}
    this.leaderships.push(this.#newest)
  }

  #readTerms(): void {
    const {changes, group, now, snapshot} = this.#cluster
    for (; this.#changesRead < changes.length; this.#changesRead++) {
      const {node, term, role, atMs, group: reported} = changes[this.#changesRead]
      if (reported === group && role === 'leader') this.#addTerm({node, term, atMs})
    }
    if (this.#newest) return
    // A leader that was elected before the lab began may have had no change to report.
    for (const {id: node, live} of snapshot().nodes) {
      const state = live?.groups.find(one => one.group === group)
      if (state?.role === 'leader') this.#addTerm({node, term: state.term, atMs: now()})
    }
  }

  #addTerm(leadership: Required<Leadership>): void {
    const {node, term} = leadership
    if (this.#byTerm.get(term) === node) return
    this.hasTwoInOneTerm ||= this.#byTerm.has(term)
    this.#byTerm.set(term, node)
    this.leaderships.push(leadership)
    if (term >= (this.#newest?.term ?? 0)) this.#newest = leadership
  }

  /** An old leader may go on claiming, so only a claim that begins shows a new one. */
  #readClaims(): void {
    const running = this.#cluster.snapshot().nodes.filter(({state}) => state === 'up')
    const claimants = new Set(running.filter(({live}) => live && this.#claims(live)).map(({id}) => id))
    for (const node of claimants) if (!this.#claimants.has(node)) this.saw(node)
    this.#claimants = claimants
  }

  #claims({isLeader, node, partitions}: NodeLive): boolean {
    const {group} = this.#cluster
    return (
      isLeader ?? partitions.some(({topic, partition, leader}) => leader === node && `${topic}/${partition}` === group)
    )
  }
}
