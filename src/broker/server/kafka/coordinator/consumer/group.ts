import type {Cancellable, Clock} from '../../../../../base/io/ports.ts'
import {KafkaError} from '../../../../../protocol/kafka/errors.ts'
import {applyHeartbeat, type GroupContext, type Heartbeat, isRefused, left, type Refused, removed} from './decisions.ts'
import {type CurrentAssignment, MEMBER_STATE} from './reconciliation.ts'
import type {ConsumerRecord} from './records.ts'
import {Draft, GroupState} from './state.ts'

const NO_GROUP: Refused = {error: KafkaError.GROUP_ID_NOT_FOUND, message: 'no such consumer group'}

/** The delay before a failed write is retried. */
const RETRY_MS = 1_000

/** The timers of one member. */
interface Timers {
  session: Cancellable
  /** The timeout for revoking partitions, with the epoch in which that was requested. */
  revoking?: {epoch: number; timer: Cancellable}
  /** The timeout for a classic member's next expected call. */
  expected?: {call: ClassicCall; timer: Cancellable}
}

type ClassicCall = 'JoinGroup' | 'SyncGroup'

interface Host extends GroupContext {
  clock: Clock
  /** The session timeout. Classic members set their own. */
  sessionMs(): number
  /** Writes all or nothing. Returns 0, or the error when this node no longer coordinates the group. */
  persist(records: readonly ConsumerRecord[]): Promise<number>
  /** Called synchronously once the written records are applied. */
  persisted(): void
  /** Is it a classic group with members? */
  isClassic(): boolean
  /** Puts the members of that classic group into the draft, or says why it cannot. */
  upgrade(draft: Draft): Refused | undefined
}

/**
 * One KIP-848 consumer group: the coordinator computes assignments, and delivers them in heartbeat responses. Changes
 * are serialised, and take effect once they are in the log. The next coordinator therefore has the same members, and
 * gives each a full session to reconnect.
 */
export class ConsumerGroup {
  readonly #host: Host
  readonly #timers = new Map<string, Timers>()
  #state = new GroupState()
  #turn: Promise<unknown> = Promise.resolve()
  /** How many joins are being decided. */
  #joins = 0
  #dropped = false

  constructor(host: Host) {
    this.#host = host
  }

  get state(): GroupState {
    return this.#state
  }

  /** It has members, or joins in progress. */
  get isUsed(): boolean {
    return this.#joins > 0 || this.#state.members.size > 0
  }

  /** Applies a record from the log. */
  replay(record: ConsumerRecord): void {
    this.#state.apply(record)
  }

  resume(): void {
    for (const id of this.#state.members.keys()) {
      this.#alive(id)
      this.#watchRevoking(id)
    }
  }

  drop(): void {
    this.#dropped = true
    for (const id of [...this.#timers.keys()]) this.#forget(id)
  }

  get isDropped(): boolean {
    return this.#dropped
  }

  /** Applies the group's deletion. */
  clear(): void {
    this.#state = new GroupState()
    for (const id of [...this.#timers.keys()]) this.#forget(id)
  }

  /** Runs when all earlier changes are done, and before every later one. */
  inTurn<T>(run: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(run)
    this.#turn = done.catch(() => undefined)
    return done
  }

  async heartbeat(beat: Heartbeat): Promise<Refused | CurrentAssignment> {
    const joins = beat.epoch === 0
    this.heardFrom(beat.memberId)
    if (joins) this.#joins++
    try {
      return await this.#change(draft => {
        const isClassic = this.#host.isClassic()
        if (!joins && !draft.state.exists) return NO_GROUP
        return (joins && isClassic ? this.#host.upgrade(draft) : undefined) ?? applyHeartbeat(draft, beat, this.#host)
      })
    } finally {
      if (joins) this.#joins--
    }
  }

  async leave(beat: Heartbeat): Promise<Refused | undefined> {
    return this.#change(draft => (draft.state.exists ? left(draft, beat, this.#host) : NO_GROUP))
  }

  #change<T>(decide: (draft: Draft) => Refused | T): Promise<Refused | T> {
    return this.inTurn(() => this.decide(decide))
  }

  /** Call within `inTurn`. The decision takes effect once it is in the log. */
  async decide<T>(decide: (draft: Draft) => Refused | T): Promise<Refused | T> {
    if (this.#dropped) return notWritten(KafkaError.NOT_COORDINATOR)
    const draft = new Draft(this.#state)
    const decided = decide(draft)
    if (isRefused(decided) || draft.records.length === 0) return decided
    const error = await this.#host.persist(draft.records)
    if (error) return notWritten(error)
    if (this.#dropped) return notWritten(KafkaError.NOT_COORDINATOR)
    this.#state = draft.state
    this.#host.persisted()
    for (const id of new Set(draft.records.map(r => (r.kind === 'member' || r.kind === 'standing' ? r.id : ''))))
      if (!this.#state.members.has(id)) this.#forget(id)
      else {
        if (!this.#timers.has(id)) this.#alive(id)
        this.#watchRevoking(id)
      }
    return decided
  }

  /** Restarts the member's session timer, if it is a member. */
  heardFrom(id: string): void {
    if (this.#timers.has(id)) this.#alive(id)
  }

  /**
   * A classic member sends heartbeats from a background thread even while its application hangs. It is therefore
   * removed unless it makes this call within its rebalance timeout, counted from when it was first expected.
   */
  expectCall(id: string, call: ClassicCall): void {
    const timers = this.#timers.get(id)
    if (!timers || timers.expected?.call === call) return
    timers.expected?.timer.cancel()
    const timer = this.#host.clock.after(this.#state.members.get(id)?.rebalanceTimeoutMs ?? 0, () =>
      this.#expire(id, () => this.#timers.get(id)?.expected?.timer === timer),
    )
    timers.expected = {call, timer}
  }

  called(id: string, call: ClassicCall): void {
    const timers = this.#timers.get(id)
    if (timers?.expected?.call !== call) return
    timers.expected.timer.cancel()
    timers.expected = undefined
  }

  #alive(id: string): void {
    const timers = this.#timers.get(id)
    timers?.session.cancel()
    const ms = this.#state.members.get(id)?.classic?.sessionTimeoutMs ?? this.#host.sessionMs()
    const session = this.#host.clock.after(ms, () => this.#expire(id, () => this.#hasSession(id, session)))
    this.#timers.set(id, {...timers, session})
  }

  #hasSession(id: string, session: Cancellable): boolean {
    return this.#timers.get(id)?.session === session
  }

  /** A member must revoke partitions within its rebalance timeout. */
  #watchRevoking(id: string): void {
    const timers = this.#timers.get(id)
    if (!timers) return
    const {epoch, state} = this.#state.standing(id)
    const isRevoking = state === MEMBER_STATE.UNREVOKED
    if (isRevoking && timers.revoking?.epoch === epoch) return
    timers.revoking?.timer.cancel()
    timers.revoking = undefined
    const ms = this.#state.members.get(id)?.rebalanceTimeoutMs ?? 0
    if (!isRevoking || ms <= 0) return
    const isLate = (): boolean => {
      const now = this.#state.standing(id)
      return now.state === MEMBER_STATE.UNREVOKED && now.epoch === epoch
    }
    timers.revoking = {epoch, timer: this.#host.clock.after(ms, () => this.#expire(id, isLate))}
  }

  /** Removes a member if `isOver` still holds when the change runs. */
  #expire(id: string, isOver: () => boolean): void {
    void this.#change(draft => (draft.state.members.has(id) && isOver() ? removed(draft, id, this.#host) : undefined))
      .catch(() => notWritten(KafkaError.COORDINATOR_NOT_AVAILABLE))
      .then(respond => {
        if (isRefused(respond) && !this.#dropped) this.#host.clock.after(RETRY_MS, () => this.#expire(id, isOver))
      })
  }

  #forget(id: string): void {
    const timers = this.#timers.get(id)
    timers?.session.cancel()
    timers?.revoking?.timer.cancel()
    timers?.expected?.timer.cancel()
    this.#timers.delete(id)
  }
}

function notWritten(error: number): Refused {
  return {error, message: 'the change could not be written'}
}
