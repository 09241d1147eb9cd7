import {type ActionResult, hadEffect} from '../../base/contracts/action.ts'
import type {JournalEvent} from '../../base/contracts/journal.ts'
import type {GroupChange, NodeLive} from '../../base/contracts/node-state.ts'
import type {ClusterSnapshot, NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import type {CpuWaits} from '../../base/cpu-waits.ts'
import {EXIT} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {merged} from '../../base/merged.ts'
import {isDamage, lastingDamage} from '../../checks/damage.ts'
import {
  type DiskReading,
  type Evidence,
  type EvidenceSet,
  emptyEvidence,
  type MetadataReading,
  type StartRecord,
  type TopicOrder,
  type WindowRecord,
} from '../../checks/evidence.ts'
import {type Action, changesNodes} from '../../cluster/faults/catalogue.ts'
import {EqualParts} from './equal-parts.ts'
import {HeldSyncs} from './held-syncs.ts'
import type {FileDamage} from './node-files.ts'
import {NodesDown} from './nodes-down.ts'
import {unrequestedExit} from './unrequested-exit.ts'

/** The number of elements of each kind at the start of a step. */
export type Mark = Record<keyof EvidenceSet, number>

const DEAD = ['killed', 'stopped', 'CRASHED']
const STILL: ReadonlySet<string> = new Set([...DEAD, 'paused'])

/** Collects what checks judge. All times are on the run's time axis. */
export class EvidenceBook {
  onChange: EvidenceBook['change'] | undefined
  /** Runs before the lab's change of a node's files is recorded. */
  onDamage: (() => void) | undefined
  readonly evidence: EvidenceSet = emptyEvidence()
  readonly now: () => number
  readonly #cpuWaits: () => CpuWaits
  readonly #crashes = new Set<string>()
  readonly #incarnations = new Map<NodeId, string[]>()
  readonly #firstResponses = new Set<string>()
  readonly #parts = new EqualParts()
  readonly #down = new NodesDown()
  readonly #heldSyncs = new HeldSyncs()
  /** When each node was first observed down or paused. */
  readonly #stillMs = new Map<NodeId, number>()
  readonly #withoutMajority = new Map<WindowRecord, string>()
  /** A disk fault was injected, so a node whose write or fsync fails is expected to exit. */
  #disksFail = false
  #wasDisturbed = false
  /** By incarnation: the leaders and ISRs that it reported last. */
  readonly #replication = new Map<string, string>()

  constructor(now: () => number, cpuWaits: () => CpuWaits = () => []) {
    this.now = now
    this.#cpuWaits = cpuWaits
  }

  /** For a cluster that starts again from other disks. All its nodes must be down. */
  clear(): void {
    Object.assign(this.evidence, emptyEvidence())
    for (const kept of [this.#crashes, this.#incarnations, this.#firstResponses, this.#replication]) kept.clear()
  }

  event(e: JournalEvent): void {
    this.evidence.events.push(e)
    this.#followRequestFault(e)
  }

  change(g: GroupChange & {node: NodeId; incarnation: string}): void {
    this.onChange?.(g)
    this.#live(g.node, g.incarnation)
    this.evidence.changes.push(merged(g, {number: this.evidence.changes.length + 1, atMs: this.now()}))
  }

  /** Records crashes, the first response of each incarnation, and changes of leaders and ISRs. */
  recordSnapshot(s: ClusterSnapshot): void {
    this.#down.recordSnapshot(s, this.now())
    for (const node of s.nodes) {
      const {live} = node
      if (!STILL.has(node.state)) this.#stillMs.delete(node.id)
      else if (!this.#stillMs.has(node.id)) this.#stillMs.set(node.id, this.now())
      if (live) {
        this.#live(node.id, live.incarnation)
        if (this.#replicationChanged(live) || !this.#firstResponses.has(live.incarnation)) {
          this.#firstResponses.add(live.incarnation)
          this.evidence.readings.push({
            node: node.id,
            source: s.attached ? 'kafka' : 'control',
            pushed: true,
            incarnation: live.incarnation,
            monotonicMs: this.now(),
            wallMs: node.asOfWallMs ?? node.sinceWallMs,
            live,
          })
        }
      }
      const exit = unrequestedExit(node, s)
      const key = `${node.id} ${node.sinceWallMs}`
      if (!exit || this.#crashes.has(key)) continue
      this.#crashes.add(key)
      const afterDiskError =
        node.failure?.diskError !== undefined || (this.#disksFail && node.detail === `exit ${EXIT.diskFailed}`)
      const incarnation = node.incarnation ?? this.lastIncarnation(node.id)
      const afterDamage = lastingDamage(this.evidence, node.id).length > 0 || undefined
      this.evidence.exits.push({
        node: node.id,
        incarnation,
        asked: false,
        atMs: this.now(),
        ...exit,
        ...(afterDiskError && {afterDiskError}),
        ...(afterDamage && {afterDamage}),
      })
    }
  }

  /** Only for nodes whose partitions are not Raft groups: the others push every change. */
  #replicationChanged({groups, incarnation, partitions}: NodeLive): boolean {
    if (groups.length > 1 || partitions.length === 0) return false
    const now = partitions.map(p => `${p.leader} ${p.epoch} ${p.isr}`).join(';')
    const before = this.#replication.get(incarnation)
    this.#replication.set(incarnation, now)
    return now !== before
  }

  /** Has the lab injected a fault, or changed the cluster in another way? */
  get wasDisturbed(): boolean {
    return this.#wasDisturbed
  }

  readings(readings: readonly NodeReading[]): NodeReading[] {
    const own = readings.map(r => ({...r, monotonicMs: this.now()}))
    for (const r of own) {
      this.#parts.share(r)
      if (r.live) {
        this.#live(r.node, r.live.incarnation)
        this.#firstResponses.add(r.live.incarnation)
      }
      this.evidence.readings.push(r)
    }
    return own
  }

  topics(responses: readonly MetadataReading[]): void {
    this.evidence.metadata.push(...responses)
  }

  disk(d: DiskReading): void {
    this.evidence.disks.push(d)
  }

  window(w: WindowRecord): void {
    this.evidence.windows.push(w)
    const why = this.#down.noMajoritySince(w.fromMs)
    if (why !== undefined && this.#wasDisturbed) this.#withoutMajority.set(w, why)
  }

  /** Why no write could succeed in this whole period: the lab's own actions left no majority. */
  whyNoMajority(w: WindowRecord): string | undefined {
    return this.#withoutMajority.get(w)
  }

  /** Why no write or read can succeed now, if the lab's own actions left no majority. */
  get noMajority(): string | undefined {
    return this.#down.noMajoritySince(this.now())
  }

  started(s: StartRecord): void {
    this.#live(s.node, s.incarnation)
    this.evidence.starts.push(s)
  }

  awaitsCatchUp(node: NodeId): void {
    const start = this.evidence.starts.findLast(s => s.node === node)
    if (start) start.awaitedAtMs ??= this.now()
  }

  caughtUp(node: NodeId, incarnation: string): void {
    for (const s of this.evidence.starts)
      if (s.node === node && s.incarnation === incarnation) s.caughtUpAtMs ??= this.now()
  }

  /** Call before an action, which may crash a node before it returns. */
  beforeAction(action: Action): void {
    if (action.do !== 'mark') this.#wasDisturbed = true
    if (action.do === 'disk' && action.trouble.eio) this.#disksFail = true
  }

  /** Records the fault of a completed action, and the exits that it caused. */
  acted(
    action: Action,
    result: ActionResult,
    o: {atMs: number; doneAtMs: number; before: ReadonlyMap<NodeId, string>; snapshot: ClusterSnapshot},
  ): void {
    if (action.do === 'heal') {
      this.#healed(result, o.doneAtMs, !action.who && !action.faults)
      this.#heldSyncs.healed(result)
      this.#disksFail &&= o.snapshot.faults?.some(f => f.kind === 'disk') ?? false
    }
    if (action.do === 'resume')
      for (const fault of this.evidence.faults)
        if (fault.what === 'pause' && fault.nodes.every(n => !this.#stillMs.has(n))) fault.healedAtMs ??= o.doneAtMs
    if (action.do === 'partition' || action.do === 'link') this.#cutOff(action, result, o)
    if (action.do === 'disk' && action.trouble.holdsSyncs) this.#heldSyncs.began(result, o.doneAtMs)
    if (action.do === 'request') this.#armed(result, o.atMs)
    if (changesNodes(action))
      for (const {node, event} of result.did) {
        const {atMs, doneAtMs} = o
        this.evidence.faults.push({what: action.do, nodes: [node], atMs, landed: true, doneAtMs, event})
      }
    if (action.do === 'transfer')
      for (const {node} of result.did.filter(hadEffect)) {
        const {atMs, doneAtMs} = o
        this.evidence.faults.push({what: action.do, nodes: [node], atMs, landed: true, doneAtMs, healedAtMs: doneAtMs})
      }
    if (action.do === 'damage')
      for (const {node} of result.did)
        this.damaged(node, {what: 'damage', file: action.path ?? 'a log', at: action.byte})
    if (action.do !== 'kill' && action.do !== 'stop' && action.do !== 'pause' && action.do !== 'restart') return
    const nodes = result.did.map(d => d.node)
    // A node that was started to crash may have had an incarnation that was never polled.
    if (action.do === 'kill' && (action.at ?? action.afterStartMs) !== undefined)
      for (const {id, incarnation} of o.snapshot.nodes) if (nodes.includes(id)) this.#live(id, incarnation ?? '')
    const states = new Map(o.snapshot.nodes.map(n => [n.id, n.state]))
    // A node that had already crashed counts as killed. Its crash is reported separately.
    const wanted = action.do === 'pause' ? ['paused'] : DEAD
    const incarnations = new Map(o.snapshot.nodes.map(n => [n.id, n.incarnation]))
    const landed = (node: NodeId): boolean =>
      action.do === 'restart' ? incarnations.get(node) !== o.before.get(node) : wanted.includes(states.get(node) ?? '')
    const missed = nodes.filter(n => !landed(n))
    const ended = action.do === 'pause' ? [] : nodes.filter(landed).map(n => o.before.get(n) ?? '')
    const seenMs = nodes.map(n => this.#stillMs.get(n) ?? o.doneAtMs)
    const isPowerLoss = action.do === 'kill' && action.powerLoss
    const heldSyncs = action.do === 'pause' ? undefined : this.#heldSyncs.ended(nodes, o.snapshot.nodes.length)
    this.evidence.faults.push({
      what: isPowerLoss ? 'power loss' : action.do,
      nodes,
      atMs: o.atMs,
      landed: nodes.length > 0 && missed.length === 0,
      // Not earlier: the action may have been queued, and the node responded until then.
      landedAtMs: Math.min(o.doneAtMs, Math.max(o.atMs, ...seenMs)),
      doneAtMs: o.doneAtMs,
      ended,
      ...(isPowerLoss && heldSyncs && {heldSyncs}),
      ...(result.did.some(d => d.removed) ? {removed: result.did.flatMap(d => d.removed ?? [])} : {}),
      forMs: action.do === 'pause' ? action.forMs : undefined,
      ...(result.did[0]?.event === undefined ? {} : {event: result.did[0].event}),
      ...(missed.length > 0 ? {why: missed.map(n => `n${n} is ${states.get(n) ?? 'unknown'}`).join(', ')} : {}),
    })
    if (action.do === 'pause') return
    for (const did of result.did)
      if (landed(did.node))
        this.evidence.exits.push({
          node: did.node,
          incarnation: o.before.get(did.node) ?? '',
          how: did.effect,
          asked: true,
          ...(did.event === undefined ? {} : {event: did.event}),
        })
  }

  /** Records a membership change that did not complete in time. Its replicas may go on moving. */
  unfinished(action: Action, atMs: number, why: string): void {
    if (changesNodes(action)) this.evidence.faults.push({what: action.do, nodes: [], atMs, landed: false, why})
  }

  #cutOff(
    action: Extract<Action, {do: 'partition' | 'link'}>,
    result: ActionResult,
    o: {atMs: number; doneAtMs: number},
  ): void {
    const nodes = result.did.map(d => d.node)
    const event = result.did[0]?.event
    const landed = nodes.length > 0 && result.did.every(d => d.outcome !== 'unconfirmed')
    this.evidence.faults.push({
      what: action.do,
      nodes,
      atMs: o.atMs,
      landed,
      landedAtMs: o.doneAtMs,
      forMs: action.forMs,
      ...(action.do === 'partition' && action.who ? {cutOff: nodes} : {}),
      ...(event === undefined ? {} : {event}),
      ...(landed ? {} : {why: result.did[0]?.why ?? 'not seen in force'}),
    })
  }

  #armed({did}: ActionResult, atMs: number): void {
    const [{event = 0}] = did
    const nodes = did.map(d => d.node)
    this.evidence.faults.push({what: 'request', nodes, atMs, landed: false, event, why: 'no message matched'})
    // A message may have matched before the action returned.
    for (const e of this.evidence.events) if (e.number > event) this.#followRequestFault(e)
  }

  /** A request fault takes effect, and may end, some time after its action. Only the journal says when. */
  #followRequestFault({kind, node, data}: JournalEvent): void {
    if (data?.fault === undefined) return
    const fault = this.evidence.faults.findLast(f => f.what === 'request' && `f${f.event}` === data.fault)
    if (!fault) return
    const nodes = node === undefined ? fault.nodes : [node]
    if (kind === 'proven') Object.assign(fault, {nodes, landed: true, landedAtMs: this.now(), why: undefined})
    if (kind === 'healed') fault.healedAtMs ??= this.now()
  }

  #healed(result: ActionResult, atMs: number, isAll: boolean): void {
    const events = new Set(result.did.map(d => d.event))
    for (const fault of this.evidence.faults)
      if ((isAll && !fault.ended?.length) || (fault.event !== undefined && events.has(fault.event)))
        fault.healedAtMs ??= atMs
  }

  topicOrder(o: TopicOrder): void {
    this.evidence.topicOrders.push(o)
  }

  /** Records that the lab changed the files of a stopped node. */
  damaged(node: NodeId, {what, file, at}: FileDamage): void {
    this.onDamage?.()
    const atMs = this.now()
    const why = file === undefined ? 'every file' : at === undefined ? file : `${file}@${at}`
    this.evidence.faults.push({what, nodes: [node], atMs, landed: true, landedAtMs: atMs, ended: [], file, why})
  }

  /** The lab has made a backup of a node's files. Restoring one file, or all, undoes the damage since then. */
  saved(node: NodeId): {restored(file?: string): void} {
    const {faults} = this.evidence
    const since = faults.length
    return {
      restored: file => {
        for (const fault of faults.slice(since))
          if (isDamage(fault) && fault.nodes.includes(node) && fault.file === (file ?? fault.file))
            Object.assign(fault, {restored: true, restoredAtMs: fault.restoredAtMs ?? this.now()})
      },
    }
  }

  /** The newest known incarnation of a node; empty if there is none. */
  lastIncarnation(node: NodeId): string {
    return this.#incarnations.get(node)?.at(-1) ?? ''
  }

  /** The incarnation that followed `previous`, if it is known. */
  incarnationAfter(node: NodeId, previous: string): string | undefined {
    const incarnations = this.#incarnations.get(node) ?? []
    const at = incarnations.indexOf(previous)
    return at < 0 ? undefined : incarnations[at + 1]
  }

  mark(): Mark {
    const counts = {} as Mark
    for (const key of Object.keys(this.evidence) as Array<keyof EvidenceSet>) counts[key] = this.evidence[key].length
    return counts
  }

  /**
   * The evidence for a step's checks: faults, copies, starts, windows and topic lists of this step; changes, responses,
   * exits and history of the whole run.
   */
  since(mark: Mark | undefined): Evidence {
    const cpuWaits = this.#cpuWaits()
    if (!mark) return {...this.evidence, cpuWaits}
    const {disks, faults, starts, windows, metadata, replicas} = this.evidence
    return {
      ...this.evidence,
      cpuWaits,
      runFaults: faults,
      runStarts: starts,
      disks: disks.slice(mark.disks),
      faults: faults.slice(mark.faults),
      starts: starts.slice(mark.starts),
      windows: windows.slice(mark.windows),
      metadata: metadata.slice(mark.metadata),
      replicas: replicas.slice(mark.replicas),
    }
  }

  #live(node: NodeId, incarnation: string): void {
    if (!incarnation) return
    const incarnations = this.#incarnations.get(node)
    if (!incarnations) this.#incarnations.set(node, [incarnation])
    else if (!incarnations.includes(incarnation)) incarnations.push(incarnation)
  }
}
