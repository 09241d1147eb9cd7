import type {NodeId} from '../../base/ids.ts'
import {GroupOffsets} from './group-offsets.ts'
import type {Membership} from './group-requests.ts'
import type {KafkaCluster} from './metadata.ts'
import {nameOf} from './producer.ts'

export interface MemberTimes {
  /** The session timeout. */
  sessionMs: number
  /** The rebalance timeout. */
  rebalanceMs: number
  /** The timeout for responses that do not depend on other members. */
  responseTimeoutMs: number
}

/**
 * A member of a consumer group. It joins, sends heartbeats, commits and leaves, but does not care which partitions it
 * is assigned.
 */
export class GroupMember {
  readonly #offsets: GroupOffsets
  readonly #times: MemberTimes
  #member: Membership = {memberId: '', generationId: -1}

  constructor(cluster: KafkaCluster, group: string, times: MemberTimes) {
    this.#times = times
    this.#offsets = new GroupOffsets(cluster, group, times.responseTimeoutMs)
  }

  /** The node that sent the last response; undefined after an error. */
  get coordinator(): NodeId | undefined {
    return this.#offsets.coordinator
  }

  /** Joins or rejoins. Resolves when the member belongs to a generation. */
  async join(): Promise<{joined: true} | {error: string}> {
    const {sessionMs, rebalanceMs, responseTimeoutMs} = this.#times
    return this.#offsets.ask(async coordinator => {
      const group = this.#offsets.requests(coordinator, rebalanceMs + responseTimeoutMs)
      const times = {sessionTimeoutMs: sessionMs, rebalanceTimeoutMs: rebalanceMs}
      const {errorCode, generationId, memberId, members} = await group.join(this.#member.memberId, times)
      if (errorCode !== 0) return this.#refused(errorCode)
      this.#member = {memberId, generationId}
      const assignments = members.map(member => ({memberId: member.memberId}))
      const synced = await group.assign(this.#member, assignments)
      return synced.errorCode === 0 ? {joined: true} : this.#refused(synced.errorCode)
    })
  }

  /** After an error, the member has to rejoin. */
  async beat(): Promise<{member: true} | {error: string}> {
    return this.#offsets.ask(async coordinator => {
      const errorCode = await this.#offsets.requests(coordinator).beat(this.#member)
      return errorCode === 0 ? {member: true} : this.#refused(errorCode)
    })
  }

  commit(topic: string, partition: number, offset: number): Promise<{committed: true} | {error: string}> {
    return this.#offsets.commit(topic, partition, offset, this.#member)
  }

  leave(): Promise<{left: true} | {error: string}> {
    return this.#offsets.leave(this.#member.memberId)
  }

  #refused(code: number): {error: string} {
    const error = nameOf(code)
    // A member whose id is unknown joins as a new one.
    if (error === 'UNKNOWN_MEMBER_ID') this.#member = {...this.#member, memberId: ''}
    return {error}
  }
}
