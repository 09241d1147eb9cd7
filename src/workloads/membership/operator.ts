import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Process, WorkloadContext} from '../calls/definition.ts'
import type {MembershipCalls, ReplicaSet} from './client.ts'
import {type Change, isChange, isReached} from './target.ts'

type Context = WorkloadContext<MembershipCalls>

const REPLICAS_MAX = 3
const POLL_MS = 150
/** The longest pause is a fifth of the failover timeout, and at most this. */
const PAUSE_MS_MAX = 4_000
/** In failover timeouts: how long a change may take before another one replaces it. */
const REPLACED_AFTER = 0.5

/** Changes the replicas of one topic, again and again, whether or not their nodes are up. */
export class Operator {
  readonly #context: Context
  readonly #topic: string
  readonly #process: Process<MembershipCalls>
  readonly #changes: Change[]
  #nodes: number[] = []

  constructor(context: Context, topic: string) {
    this.#context = context
    this.#topic = topic
    this.#process = context.process(`operator of ${topic}`)
    this.#changes = context.calls.filter(call => call.request.topic === topic).filter(isChange)
  }

  /** `first`: the replica counts that it begins with, without a pause. */
  async run(first: readonly number[]): Promise<void> {
    const {failoverTimeoutMs, random, signal} = this.#context
    const pauseMs = Math.min(PAUSE_MS_MAX, failoverTimeoutMs / 5)
    const script = this.#changes.every(call => call.f === 'create') ? [...first] : []
    while (!signal.aborted) {
      await this.#awaitCompletion()
      if (script.length === 0) await this.#context.pause((pauseMs * (1 + random.below(8))) / 8)
      const state = await this.#describe()
      if (state && !signal.aborted) await this.#change(state, script.shift())
    }
  }

  async #awaitCompletion(): Promise<void> {
    const {failoverTimeoutMs, signal} = this.#context
    const last = this.#changes.findLast(call => call.result !== 'fail')
    const timeout = timeoutClock.start(REPLACED_AFTER * failoverTimeoutMs)
    while (!timeout.isOver && !signal.aborted) {
      const state = await this.#describe()
      const isInSync = state?.replicas.every(
        node => state.inSync.includes(node) || state.available?.includes(node) === false,
      )
      if (isInSync && (last?.result === 'ok' ? isReached(last, state) : !state?.isChanging)) return
      await this.#context.pause(POLL_MS)
    }
  }

  async #describe(): Promise<ReplicaSet | undefined> {
    const {value: state} = await this.#process.call('describe', {topic: this.#topic})
    const brokers = this.#context.brokers()
    const seen = [...new Set([...this.#nodes, ...(state?.available ?? [])])]
    // More ids than nodes: one has been removed from the cluster.
    if (state) this.#nodes = state.available ? (seen.length > brokers.length ? state.available : seen) : brokers
    return state ?? undefined
  }

  async #change(state: ReplicaSet, count?: number): Promise<void> {
    const topic = this.#topic
    const nodes = this.#target(state, count)
    const isMove = nodes.length === state.replicas.length
    if (isMove && nodes.every(node => state.replicas.includes(node))) return
    let call: Change | undefined
    if (!isMove && this.#has('scale'))
      call = await this.#record(this.#process.call('scale', {topic, replicas: nodes.length}))
    if (isMove && this.#has('replace') && this.#canReplace(state) && this.#context.random.below(2) === 0)
      call = await this.#record(this.#process.call('replace', {topic, node: this.#shuffled(state.replicas)[0]}))
    if (!call || call.unsupported) await this.#record(this.#process.call('assign', {topic, nodes}))
  }

  #target({replicas, inSync}: ReplicaSet, count?: number): number[] {
    const {random} = this.#context
    const behind = replicas.filter(node => !inSync.includes(node))
    // The change that a broker has to be most careful with: it drops a complete copy, and keeps an incomplete one.
    if (behind.length > 0 && inSync.length > 1 && random.below(3) > 0)
      return [...this.#shuffled(inSync).slice(1), ...behind]
    const most = Math.min(REPLICAS_MAX, this.#nodes.length)
    // Half of the changes of a smaller topic restore the full count.
    const size = count ?? (replicas.length < most && random.below(2) === 0 ? most : 1 + random.below(most))
    return this.#shuffled(this.#nodes).slice(0, size)
  }

  /** Removing a replica deletes its copy at once, so another one must be known to be complete. */
  #canReplace(state: ReplicaSet): boolean {
    const last = this.#changes.findLast(call => call.result === 'ok')
    const isCertain =
      last !== undefined && isReached(last, state) && !this.#changes.some(call => call.result === 'info')
    return isCertain && state.replicas.length > 1 && state.replicas.every(node => state.inSync.includes(node))
  }

  #has(method: 'scale' | 'replace'): boolean {
    return !this.#changes.some(call => call.f === method && call.unsupported)
  }

  async #record(pending: Promise<Change>): Promise<Change> {
    const call = await pending
    this.#changes.push(call)
    return call
  }

  #shuffled(nodes: readonly number[]): number[] {
    const left = [...nodes]
    return nodes.flatMap(() => left.splice(this.#context.random.below(left.length), 1))
  }
}
