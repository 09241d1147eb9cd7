// Decides which node gets how many requests under rapid faults.
import type {NodeId} from '../../base/ids.ts'
import {after} from '../../workloads/after.ts'
import type {EveryNode} from '../../workloads/every-node/pace.ts'
import type {Throttle} from '../../workloads/throttle.ts'
import type {LeaderWatch} from '../schedule/leader-watch.ts'
import type {RequestPlan} from './patterns/step.ts'

/** A node that may lead gets between so many writes and reads in the time of an election. */
const PER_ELECTION = {min: 5, max: 12}
/** The preferred time between two of them. The lower limit takes precedence over their number. */
const EVERY_MS = {min: 15, max: 200}
/** An old leader serves stale reads only briefly, so the first write of its successor must come early. */
const FOR_SUCCESSOR = {perElection: 30, everyMsMin: 10}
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
  #plan: RequestPlan = {}
  #inFlight: Promise<unknown> = Promise.resolve()

  constructor(context: RequestContext) {
    this.#context = context
  }

  /** Begins to send requests to every node. Returns a function that ends that. Those in flight then go on. */
  start(): () => void {
    const {send, signal, throttle} = this.#context
    throttle.everyMsMin = () => this.#everyMs
    const stop = new AbortController()
    const sending = send(this.#target(), AbortSignal.any([stop.signal, signal])).catch(error => {
      this.#errors.push(error)
    })
    this.#inFlight = Promise.all([this.#inFlight, sending])
    return () => {
      stop.abort()
      this.follow({})
      throttle.everyMsMin = undefined
      throttle.beginTurn()
    }
  }

  /** Gives the requests in flight time to end, so that a check has their outcomes. */
  async settle(): Promise<void> {
    const waited = new AbortController()
    await Promise.race([this.#inFlight, after(IN_FLIGHT_ELECTIONS * this.#context.electionMs(), waited.signal)])
    waited.abort()
    this.throwIfFailed()
  }

  /** Changes to the requests of a step. */
  follow(plan: RequestPlan): void {
    this.#plan = plan
    this.#context.throttle.isSuspended = plan.writesOnlyTo !== undefined
  }

  /** A request may outlast its incident, so an error in sending it may come later. */
  throwIfFailed(): void {
    if (this.#errors.length > 0) throw this.#errors[0]
  }

  get #everyMs(): number {
    const electionMs = this.#context.electionMs()
    const preferredMs = Math.min(EVERY_MS.max, electionMs / PER_ELECTION.min)
    return Math.max(EVERY_MS.min, preferredMs, electionMs / PER_ELECTION.max)
  }

  #target(): EveryNode {
    const {electionMs, runningBrokers, watch} = this.#context
    const awaitsSuccessor = (): boolean => this.#plan.oldLeader !== undefined
    return {
      nodes: runningBrokers,
      mayLead: node => awaitsSuccessor() || this.#plan.writesOnlyTo?.includes(node) || watch.mayLead(node),
      oldLeader: () => this.#plan.oldLeader,
      writing: node => watch.writing(node),
      everyMs: () =>
        awaitsSuccessor()
          ? Math.max(FOR_SUCCESSOR.everyMsMin, electionMs() / FOR_SUCCESSOR.perElection)
          : this.#everyMs,
      writesAtOnce: node => {
        const {hasBurst, oldLeader, writesOnlyTo} = this.#plan
        if (writesOnlyTo) return writesOnlyTo.includes(node) ? 1 : 0
        if (node === oldLeader) return 0
        return hasBurst && watch.mayLead(node) ? WRITES_IN_BURST : 1
      },
    }
  }
}
