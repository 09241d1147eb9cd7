// Decides which node gets how many requests under rapid faults.
import type {NodeId} from '../../base/ids.ts'
import type {RapidStep} from '../../cluster/faults/rapid/step.ts'
import {after} from '../../workloads/after.ts'
import type {EveryNode} from '../../workloads/every-node/pace.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import type {LeaderWatch} from './leader-watch.ts'

/** A node that may lead gets between so many writes and reads in the time of an election. */
const PER_ELECTION = {min: 5, max: 12}
/** The preferred time between two of them. The lower limit takes precedence over their number. */
const EVERY_MS = {min: 15, max: 200}
const WRITES_IN_BURST = 4
/** In election times: how long the requests in flight get to end after a heal. */
const IN_FLIGHT_ELECTIONS = 3

export interface RequestContext {
  /** Sends requests until `stop` is aborted, and resolves once those in flight have ended. */
  send(target: EveryNode, stop: AbortSignal): Promise<void>
  /** Controls the lab's own load. */
  throttle: Pick<Throttle, 'beginTurn' | 'everyMsMin' | 'isSuspended'>
  watch: Pick<LeaderWatch, 'mayLead' | 'writing'>
  runningBrokers(): NodeId[]
  electionMs(): number
  signal: AbortSignal
}

export class RapidRequests {
  readonly #context: RequestContext
  readonly #errors: unknown[] = []
  /** Undefined: every node gets writes. */
  #writable: readonly NodeId[] | undefined
  #hasBurst = false
  #inFlight: Promise<unknown> = Promise.resolve()

  constructor(context: RequestContext) {
    this.#context = context
  }

  /** Runs `work` while requests are sent to every node. Those in flight go on. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    const {send, signal, throttle} = this.#context
    throttle.everyMsMin = () => this.#everyMs
    const stop = new AbortController()
    const sending = send(this.#target(), AbortSignal.any([stop.signal, signal])).catch(error => {
      this.#errors.push(error)
    })
    this.#inFlight = Promise.all([this.#inFlight, sending])
    const result = await work().finally(() => {
      stop.abort()
      this.#restrictWrites(undefined)
      throttle.everyMsMin = undefined
      throttle.beginTurn()
    })
    this.throwIfFailed()
    return result
  }

  /** Gives the requests in flight time to end, so that a check has their outcomes. */
  async settle(): Promise<void> {
    const waited = new AbortController()
    await Promise.race([this.#inFlight, after(IN_FLIGHT_ELECTIONS * this.#context.electionMs(), waited.signal)])
    waited.abort()
    this.throwIfFailed()
  }

  /** Changes to the requests of a step, while `inject` puts its faults in force. */
  async beginStep({hasBurst = false, writesOnlyTo}: RapidStep, inject: () => Promise<void>): Promise<void> {
    this.#hasBurst = hasBurst
    // Until the links have changed, a write could be replicated by either the old or the new leader.
    this.#restrictWrites(writesOnlyTo === undefined ? undefined : [])
    await inject()
    if (writesOnlyTo !== undefined) this.#restrictWrites([writesOnlyTo])
  }

  /** A request may outlast `during`, so an error in sending it may come later. */
  throwIfFailed(): void {
    if (this.#errors.length > 0) throw this.#errors[0]
  }

  #restrictWrites(writable: readonly NodeId[] | undefined): void {
    this.#writable = writable
    this.#context.throttle.isSuspended = writable !== undefined
  }

  get #everyMs(): number {
    const electionMs = this.#context.electionMs()
    const preferredMs = Math.min(EVERY_MS.max, electionMs / PER_ELECTION.min)
    return Math.max(EVERY_MS.min, preferredMs, electionMs / PER_ELECTION.max)
  }

  #target(): EveryNode {
    const {runningBrokers, watch} = this.#context
    return {
      nodes: runningBrokers,
      mayLead: node => this.#writable?.includes(node) || watch.mayLead(node),
      writing: node => watch.writing(node),
      everyMs: () => this.#everyMs,
      writesAtOnce: node => {
        if (this.#writable) return this.#writable.includes(node) ? 1 : 0
        return this.#hasBurst && watch.mayLead(node) ? WRITES_IN_BURST : 1
      },
    }
  }
}
