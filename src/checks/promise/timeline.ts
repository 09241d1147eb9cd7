import {brokersOf} from '../../base/contracts/layout.ts'
import type {PartitionState} from '../../base/contracts/node-state.ts'
import {type CpuWaits, endOfLimit, startOfLimit} from '../../base/cpu-waits.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import type {About, Evidence, FaultRecord} from '../evidence.ts'
import {mayHaveMoved} from '../node-changes.ts'
import {replicasOf} from '../replicas.ts'

/** Brokers are polled for their metadata, at worst every 2 s. A change may be observed this much after it happened. */
export const OBSERVATION_LAG_MS = 3_000

/** A period of the run, ends included. */
export interface Period {
  fromMs: number
  toMs: number
}

/** A change in what one broker process reports about the partition. */
interface View {
  node: NodeId
  incarnation: string
  atMs: number
  state: PartitionState
  /** Its previous report; undefined for its first. */
  before: PartitionState | undefined
}

/** Faults that stay in force until they are healed. */
const LASTING: ReadonlySet<string> = new Set(['pause', 'partition', 'link', 'request'])

/** What happened to the replicas of one partition: injected faults, and observed changes of leader and ISR. */
export class PartitionTimeline {
  readonly replicas: readonly NodeId[]
  /** False: no node reports the replicas, so all brokers stand for them. */
  readonly isReported: boolean
  /** The faults of the whole run that hit a replica. */
  readonly faults: readonly FaultRecord[]
  readonly cpuWaits: CpuWaits
  readonly #readings: Evidence['readings']
  readonly #starts: Evidence['starts']
  readonly #catchUpMs: number
  readonly #views: View[] = []
  /** The leaders' views, if nodes were added or removed. */
  readonly #placements: readonly View[]
  /** The nodes that were a replica at any time. */
  readonly #holders: readonly NodeId[]
  readonly #elections: number[] = []
  readonly #outsideIsr = new Map<NodeId, Period[]>()

  /** `replicas` replaces those that the nodes report. */
  constructor(partition: GroupName, e: Evidence, about: About, replicas?: readonly NodeId[]) {
    this.#starts = e.runStarts ?? e.starts
    this.cpuWaits = e.cpuWaits ?? []
    this.#readings = e.readings
    this.#catchUpMs = about.leaderWithinMs
    const reported = replicas ?? replicasOf(e.readings, partition)
    this.isReported = reported !== undefined
    this.replicas = reported ?? brokersOf(about)
    const last = new Map<string, PartitionState>()
    for (const {node, live, monotonicMs: atMs} of e.readings) {
      const state = live?.partitions.find(p => `${p.topic}/${p.partition}` === partition)
      if (!live || !state) continue
      const before = last.get(live.incarnation)
      if (before && summaryOf(before) === summaryOf(state)) continue
      last.set(live.incarnation, state)
      this.#views.push({node, incarnation: live.incarnation, atMs, state, before})
    }
    const hasMoves = !replicas && mayHaveMoved(e, {fromMs: -Infinity, toMs: Infinity})
    this.#placements = hasMoves ? this.#views.filter(v => v.state.leader === v.node) : []
    this.#holders = [...new Set([...this.replicas, ...this.#placements.flatMap(v => v.state.replicas)])]
    this.faults = (e.runFaults ?? e.faults).filter(f => f.landed && f.nodes.some(n => this.#holders.includes(n)))
    this.#findElections(partition, e)
    for (const node of this.#holders) this.#outsideIsr.set(node, this.#absences(node))
  }

  replicasAt(atMs: number): readonly NodeId[] {
    return (this.#placements.findLast(v => v.atMs <= atMs) ?? this.#placements.at(0))?.state.replicas ?? this.replicas
  }

  /** Was a new leader, or a new leader epoch, observed that may date from this period? */
  sawElection({fromMs, toMs}: Period): boolean {
    const seenByMs = endOfLimit(this.cpuWaits, toMs, OBSERVATION_LAG_MS)
    return this.#elections.some(atMs => atMs >= fromMs && atMs <= seenByMs)
  }

  faultsIn({fromMs, toMs}: Period): FaultRecord[] {
    return this.faults.filter(f => f.atMs <= toMs && endOf(f) >= fromMs)
  }

  /** Was there an election in this period, or a fault in force on a node that led when the fault began? */
  leaderDisturbed(period: Period): boolean {
    return this.sawElection(period) || this.faultsIn(period).some(f => this.#mayHaveLed(f.nodes, f.atMs))
  }

  /** Did this node lead throughout the period, as far as is known, with no fault on it? */
  ledUndisturbed(node: NodeId, period: Period): boolean {
    return this.#leaderAt(period.fromMs) === node && !this.leaderDisturbed(period)
  }

  /** Could a replaced leader still respond in this period? Not if every fault on a leader ended its process. */
  formerLeaderMayRespond(period: Period): boolean {
    const onLeader = this.faultsIn(period).filter(f => this.#mayHaveLed(f.nodes, f.atMs))
    return onLeader.length === 0 || onLeader.some(f => f.what !== 'kill' && f.what !== 'power loss')
  }

  /** When the newest process of a replica was first observed, up to this time. It had started by then. */
  lastStartedBy(atMs: number): number {
    const seen = new Map<string, number>()
    for (const {node, live, monotonicMs} of this.#readings)
      if (live && monotonicMs <= atMs && this.#holders.includes(node) && !seen.has(live.incarnation))
        seen.set(live.incarnation, monotonicMs)
    return seen.size === 0 ? atMs : Math.max(...seen.values())
  }

  /**
   * The latest time before `fault` at which the node may have written its copy of something that was committed by
   * `committedMs`. That is later for a replica that had to catch up: after a fault before the commit, or after one
   * that destroyed its copy.
   */
  wroteCopyBy(node: NodeId, committedMs: number, fault: FaultRecord, destroys: (f: FaultRecord) => boolean): number {
    if (this.replicas.length === 1) return committedMs
    if (this.wasOutsideIsr(node, {fromMs: committedMs, toMs: committedMs})) return Infinity
    const earlier = this.faults.filter(
      f => f.nodes.includes(node) && f.atMs < fault.atMs && (f.atMs <= committedMs || destroys(f)),
    )
    return Math.max(
      committedMs,
      ...earlier.map(f => endOfLimit(this.cpuWaits, this.#runsAgainAt(node, f), this.#catchUpMs)),
    )
  }

  #runsAgainAt(node: NodeId, fault: FaultRecord): number {
    if (LASTING.has(fault.what)) return endOf(fault)
    const isBack = ({node: of, live, monotonicMs}: Evidence['readings'][number]): boolean =>
      of === node && monotonicMs > endOf(fault) && !!live && !fault.ended?.includes(live.incarnation)
    return this.#readings.find(isBack)?.monotonicMs ?? Infinity
  }

  /** How many replicas were certainly in the ISR at this time. */
  inSyncAt(atMs: number): number {
    return this.replicasAt(atMs).filter(node => !this.wasOutsideIsr(node, {fromMs: atMs, toMs: atMs})).length
  }

  wasOutsideIsr(node: NodeId, {fromMs, toMs}: Period): boolean {
    return this.#outsideIsr.get(node)?.some(out => out.fromMs <= fromMs && toMs <= out.toMs) ?? false
  }

  /**
   * The replicas whose copy of something written at `fromMs` was destroyed by one of these faults, and not fetched
   * again by `toMs`.
   */
  withoutCopy({fromMs, toMs}: Period, destroys: (fault: FaultRecord, node: NodeId) => boolean): NodeId[] {
    const faults = this.faultsIn({fromMs, toMs})
    return this.replicasAt(toMs).filter(node =>
      faults.some(f => f.nodes.includes(node) && destroys(f, node) && toMs <= this.#rejoinedAt(node, f)),
    )
  }

  /**
   * When the node was back in the ISR, by its own report: other brokers list a dead node until its session expires.
   * Without any report about the partition, a copy is only known to be missing until the node starts again.
   */
  #rejoinedAt(node: NodeId, fault: FaultRecord): number {
    if (this.#views.length === 0) {
      if (!this.faults.some(f => f.atMs > endOf(fault))) return Infinity
      const start = this.#starts.find(s => s.node === node && s.orderedAtMs >= fault.atMs)
      return Math.max(endOf(fault), start?.readyAtMs ?? start?.orderedAtMs ?? -Infinity)
    }
    const isBack = (v: View): boolean =>
      v.node === node && v.atMs > endOf(fault) && !fault.ended?.includes(v.incarnation) && v.state.isr.includes(node)
    return this.#views.find(isBack)?.atMs ?? Infinity
  }

  #mayHaveLed(nodes: readonly NodeId[], atMs: number): boolean {
    const leader = this.#leaderAt(atMs)
    return leader === undefined || nodes.includes(leader)
  }

  /** The leader of the highest epoch that had been reported by this time. */
  #leaderAt(atMs: number): NodeId | undefined {
    const known = this.#views.filter(v => v.atMs <= atMs && v.state.leader !== 0)
    if (known.length === 0) return undefined
    return known.reduce((a, b) => (b.state.epoch >= a.state.epoch ? b : a)).state.leader
  }

  #findElections(partition: GroupName, {changes}: Evidence): void {
    let epoch = this.#views[0]?.state.epoch ?? 0
    for (const {atMs, before, state} of this.#views) {
      if (state.epoch > epoch || (before && before.leader !== state.leader)) this.#elections.push(atMs)
      epoch = Math.max(epoch, state.epoch)
    }
    let term: number | undefined
    for (const c of changes) {
      if (c.group !== partition || c.role !== 'leader') continue
      if (term !== undefined && c.term > term) this.#elections.push(c.atMs)
      term = Math.max(term ?? 0, c.term)
    }
  }

  #absences(node: NodeId): Period[] {
    const periods: Period[] = []
    let open: Period | undefined
    for (const {atMs, before, state} of this.#views) {
      const isIn = state.isr.includes(node)
      if (before?.isr.includes(node) === isIn) continue
      if (isIn && open) {
        open.toMs = atMs
        open = undefined
      } else if (!isIn && !open) {
        // It did not leave before the fault that made it leave.
        const cause = this.faults.findLast(f => f.nodes.includes(node) && f.atMs <= atMs)
        open = {
          fromMs: Math.max(startOfLimit(this.cpuWaits, atMs, OBSERVATION_LAG_MS), cause?.atMs ?? -Infinity),
          toMs: Infinity,
        }
        periods.push(open)
      }
    }
    return periods
  }
}

function summaryOf({leader, epoch, isr, replicas}: PartitionState): string {
  return `${leader} ${epoch} ${isr} ${replicas}`
}

/** A command may wait before it acts, so a kill counts until its command has returned. */
export function endOf(f: FaultRecord): number {
  const doneAtMs = f.doneAtMs ?? f.landedAtMs ?? f.atMs
  return LASTING.has(f.what) ? Math.min(f.healedAtMs ?? Infinity, doneAtMs + (f.forMs ?? Infinity)) : doneAtMs
}
