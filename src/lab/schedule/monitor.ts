import {setTimeout as sleep} from 'node:timers/promises'
import type {GroupName} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {abstractState, type GroupView, groupView} from '../../cluster/faults/roles.ts'
import type {ClusterSnapshot, ClusterState, LabContext} from '../api.ts'

/** The supervisor pushes changes in any case, so the nodes are queried only while a wait depends on that. */
const QUERY_EVERY_MS = 100
const POLL_MS = 10

/** Queries the nodes in the background, so that a node that does not respond delays no trigger. */
export class ScheduleMonitor {
  /** The result of the last query. Its `changes` are always current. */
  latest: ClusterState | undefined
  readonly #context: LabContext
  readonly #onState: ((state: string) => void) | undefined
  readonly #states = new Set<string>()
  #nextQueryMs = 0
  #failure: {error: unknown} | undefined

  constructor(context: LabContext, onState?: (state: string) => void) {
    this.#context = context
    this.#onState = onState
  }

  /** Begins a query, if one is due. A wait for a state of the nodes calls this whenever it looks. */
  querySoon(): void {
    if (this.#failure) throw this.#failure.error
    if (performance.now() < this.#nextQueryMs) return
    this.#nextQueryMs = Number.POSITIVE_INFINITY
    this.#query().catch(error => {
      this.#failure = {error}
    })
  }

  async #query(): Promise<void> {
    this.latest = await this.#context.cluster.seen(state => state, {withinMs: 0})
    this.#nextQueryMs = performance.now() + QUERY_EVERY_MS
    this.recordStates()
  }

  recordStates(): void {
    if (!this.#onState) return
    const snapshot = this.snapshot()
    for (const partition of [undefined, ...this.#context.load.progress().keys()]) {
      const kind = partition === undefined ? 'metadata' : 'partition'
      const state = `${kind}: ${abstractState(groupView(snapshot, this.group(partition)))}`
      if (!this.#states.has(state)) this.#onState(state)
      this.#states.add(state)
    }
  }

  /** The supervisor's snapshot, with the responses that are newer. */
  snapshot(): ClusterSnapshot {
    const snapshot = this.#context.cluster.snapshot()
    const nodes = snapshot.nodes.map(node => {
      const reading = this.latest?.readings.find(r => r.node === node.id)
      return reading && reading.wallMs > (node.asOfWallMs ?? 0) ? {...node, live: reading.live} : node
    })
    return {...snapshot, nodes}
  }

  group(partition: number | undefined): GroupName {
    const {cluster, load} = this.#context
    // A broker that creates topics automatically may have fewer partitions than were requested.
    return partition === undefined ? cluster.snapshot().group : load.group(partition % load.progress().length)
  }

  view(partition: number | undefined): GroupView {
    return groupView(this.snapshot(), this.group(partition))
  }

  /** Returns undefined on timeout. */
  async until<T>(condition: () => T | undefined | false, withinMs: number): Promise<T | undefined> {
    const {signal} = this.#context
    for (const timeout = timeoutClock.start(withinMs); ; await sleep(POLL_MS, undefined, {signal})) {
      const found = condition()
      if (found !== undefined && found !== false) return found
      if (timeout.isOver) return undefined
    }
  }
}
