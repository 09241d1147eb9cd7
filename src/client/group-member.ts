import type {NodeId} from '../base/ids.ts'
import * as beatRequests from '../formats/kafka/generated/heartbeat-request.ts'
import * as beatResponses from '../formats/kafka/generated/heartbeat-response.ts'
import * as joinRequests from '../formats/kafka/generated/join-group-request.ts'
import * as joinResponses from '../formats/kafka/generated/join-group-response.ts'
import * as syncRequests from '../formats/kafka/generated/sync-group-request.ts'
import * as syncResponses from '../formats/kafka/generated/sync-group-response.ts'
import type {Call} from './connection.ts'
import {GroupOffsets} from './group-offsets.ts'
import type {KafkaCluster} from './metadata.ts'
import {nameOf} from './producer.ts'

/** Version 3 makes a client a member at once; later ones first send it away with an id, to come back with it. */
const JOIN_GROUP: Call<joinRequests.JoinGroupRequestInit, joinResponses.JoinGroupResponse> = {
  key: 11,
  version: 3,
  flexible: joinRequests.joinGroupRequestFlexible,
  write: joinRequests.writeJoinGroupRequest,
  read: joinResponses.readJoinGroupResponse,
}

export const SYNC_GROUP: Call<syncRequests.SyncGroupRequestInit, syncResponses.SyncGroupResponse> = {
  key: 14,
  version: 3,
  flexible: syncRequests.syncGroupRequestFlexible,
  write: syncRequests.writeSyncGroupRequest,
  read: syncResponses.readSyncGroupResponse,
}

export const HEARTBEAT: Call<beatRequests.HeartbeatRequestInit, beatResponses.HeartbeatResponse> = {
  key: 12,
  version: 3,
  flexible: beatRequests.heartbeatRequestFlexible,
  write: beatRequests.writeHeartbeatRequest,
  read: beatResponses.readHeartbeatResponse,
}

const PROTOCOL = 'range'

export interface MemberTimes {
  /** A member that is silent for so long is removed. */
  sessionMs: number
  /** How long the group waits for its members to join again. */
  rebalanceMs: number
  /** How long an answer may take that does not depend on other members. */
  answerMs: number
}

/**
 * A member of a consumer group. It joins, sends heartbeats, commits and leaves, but does not care which partitions it
 * is assigned.
 */
export class GroupMember {
  readonly #offsets: GroupOffsets
  readonly #group: string
  readonly #times: MemberTimes
  #memberId = ''
  #generation = -1

  constructor(cluster: KafkaCluster, group: string, times: MemberTimes) {
    this.#group = group
    this.#times = times
    this.#offsets = new GroupOffsets(cluster, group, times.answerMs)
  }

  /** The node that gave the last answer; undefined after an error. */
  get coordinator(): NodeId | undefined {
    return this.#offsets.coordinator
  }

  /** Joins, or joins again. Settles when the member belongs to a generation. */
  async join(): Promise<{joined: true} | {error: string}> {
    const {sessionMs, rebalanceMs, answerMs} = this.#times
    return this.#offsets.ask(async coordinator => {
      const joined = await coordinator.ask(
        JOIN_GROUP,
        {
          groupId: this.#group,
          sessionTimeoutMs: sessionMs,
          rebalanceTimeoutMs: rebalanceMs,
          memberId: this.#memberId,
          protocolType: 'consumer',
          protocols: [{name: PROTOCOL}],
        },
        rebalanceMs + answerMs,
      )
      if (joined.errorCode !== 0) return this.#refused(joined.errorCode)
      this.#memberId = joined.memberId
      this.#generation = joined.generationId
      const synced = await coordinator.ask(
        SYNC_GROUP,
        {
          groupId: this.#group,
          generationId: this.#generation,
          memberId: this.#memberId,
          assignments: joined.members.map(({memberId}) => ({memberId})),
        },
        rebalanceMs + answerMs,
      )
      return synced.errorCode === 0 ? {joined: true} : this.#refused(synced.errorCode)
    })
  }

  /** Sends a heartbeat. An error means that it has to join again. */
  async beat(): Promise<{member: true} | {error: string}> {
    return this.#offsets.ask(async coordinator => {
      const about = {groupId: this.#group, generationId: this.#generation, memberId: this.#memberId}
      const {errorCode} = await coordinator.ask(HEARTBEAT, about, this.#times.answerMs)
      return errorCode === 0 ? {member: true} : this.#refused(errorCode)
    })
  }

  commit(topic: string, partition: number, offset: number): Promise<{committed: true} | {error: string}> {
    return this.#offsets.commit(topic, partition, offset, {memberId: this.#memberId, generation: this.#generation})
  }

  leave(): Promise<{left: true} | {error: string}> {
    return this.#offsets.leave(this.#memberId)
  }

  #refused(code: number): {error: string} {
    const error = nameOf(code)
    // A member whose id is unknown joins as a new one.
    if (error === 'UNKNOWN_MEMBER_ID') this.#memberId = ''
    return {error}
  }
}
