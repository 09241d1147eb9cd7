import type {NodeId} from '../base/ids.ts'
import * as leaveRequests from '../formats/kafka/generated/leave-group-request.ts'
import * as leaveResponses from '../formats/kafka/generated/leave-group-response.ts'
import * as commitRequests from '../formats/kafka/generated/offset-commit-request.ts'
import * as commitResponses from '../formats/kafka/generated/offset-commit-response.ts'
import * as fetchRequests from '../formats/kafka/generated/offset-fetch-request.ts'
import * as fetchResponses from '../formats/kafka/generated/offset-fetch-response.ts'
import {type Call, type KafkaConnection, Unanswered} from './connection.ts'
import {type Coordinator, findCoordinator} from './coordinator.ts'
import type {KafkaCluster} from './metadata.ts'
import {nameOf} from './producer.ts'

export const OFFSET_COMMIT: Call<commitRequests.OffsetCommitRequestInit, commitResponses.OffsetCommitResponse> = {
  key: 8,
  version: 8,
  flexible: commitRequests.offsetCommitRequestFlexible,
  write: commitRequests.writeOffsetCommitRequest,
  read: commitResponses.readOffsetCommitResponse,
}

export const OFFSET_FETCH: Call<fetchRequests.OffsetFetchRequestInit, fetchResponses.OffsetFetchResponse> = {
  key: 9,
  version: 7,
  flexible: fetchRequests.offsetFetchRequestFlexible,
  write: fetchRequests.writeOffsetFetchRequest,
  read: fetchResponses.readOffsetFetchResponse,
}

export const LEAVE_GROUP: Call<leaveRequests.LeaveGroupRequestInit, leaveResponses.LeaveGroupResponse> = {
  key: 13,
  version: 4,
  flexible: leaveRequests.leaveGroupRequestFlexible,
  write: leaveRequests.writeLeaveGroupRequest,
  read: leaveResponses.readLeaveGroupResponse,
}

/** The member in whose name offsets are committed, if it is one. */
export interface Membership {
  memberId: string
  generation: number
}

/**
 * Access to a consumer group for somebody who is not a member: reads its offsets, commits them while the group has no
 * members, and removes members.
 */
export class GroupOffsets {
  readonly #cluster: KafkaCluster
  readonly #group: string
  readonly #withinMs: number
  #coordinator: Coordinator | undefined

  constructor(cluster: KafkaCluster, group: string, withinMs: number) {
    this.#cluster = cluster
    this.#group = group
    this.#withinMs = withinMs
  }

  /** The node that gave the last answer; undefined after an error. */
  get coordinator(): NodeId | undefined {
    return this.#coordinator?.node
  }

  async commit(
    topic: string,
    partition: number,
    offset: number,
    {memberId, generation}: Membership = {memberId: '', generation: -1},
  ): Promise<{committed: true} | {error: string}> {
    return this.ask(async coordinator => {
      const answer = await coordinator.ask(
        OFFSET_COMMIT,
        {
          groupId: this.#group,
          generationIdOrMemberEpoch: generation,
          memberId,
          topics: [{name: topic, partitions: [{partitionIndex: partition, committedOffset: offset}]}],
        },
        this.#withinMs,
      )
      const code = answer.topics[0]?.partitions[0]?.errorCode ?? -1
      return code === 0 ? {committed: true} : {error: nameOf(code)}
    })
  }

  /** -1: no offset was ever committed. */
  async read(topic: string, partition: number): Promise<{offset: number} | {error: string}> {
    return this.ask(async coordinator => {
      const answer = await coordinator.ask(
        OFFSET_FETCH,
        {groupId: this.#group, topics: [{name: topic, partitionIndexes: [partition]}], requireStable: true},
        this.#withinMs,
      )
      const one = answer.topics[0]?.partitions[0]
      const code = answer.errorCode !== 0 ? answer.errorCode : (one?.errorCode ?? -1)
      return code === 0 && one ? {offset: one.committedOffset} : {error: nameOf(code)}
    })
  }

  /** Removes a member that is gone, so that the others need not wait for its session to end. */
  async leave(memberId: string): Promise<{left: true} | {error: string}> {
    return this.ask(async coordinator => {
      const answer = await coordinator.ask(LEAVE_GROUP, {groupId: this.#group, members: [{memberId}]}, this.#withinMs)
      const code = answer.errorCode !== 0 ? answer.errorCode : (answer.members[0]?.errorCode ?? -1)
      return code === 0 ? {left: true} : {error: nameOf(code)}
    })
  }

  /** Asks the group's coordinator. After an error the next call looks for the coordinator again. */
  async ask<T extends object>(
    run: (coordinator: KafkaConnection) => Promise<T | {error: string}>,
  ): Promise<T | {error: string}> {
    try {
      this.#coordinator ??= await findCoordinator(this.#cluster, 'group', this.#group, this.#withinMs)
      if (!this.#coordinator) return {error: 'no coordinator'}
      const done = await run(this.#coordinator.connection)
      if ('error' in done) this.#coordinator = undefined
      return done
    } catch (error) {
      if (!(error instanceof Unanswered)) throw error
      this.#coordinator = undefined
      return {error: error.message}
    }
  }
}
