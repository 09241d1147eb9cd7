import * as beatRequests from '../kafka/generated/heartbeat-request.ts'
import * as beatResponses from '../kafka/generated/heartbeat-response.ts'
import * as joinRequests from '../kafka/generated/join-group-request.ts'
import * as joinResponses from '../kafka/generated/join-group-response.ts'
import * as leaveRequests from '../kafka/generated/leave-group-request.ts'
import * as leaveResponses from '../kafka/generated/leave-group-response.ts'
import * as commitRequests from '../kafka/generated/offset-commit-request.ts'
import * as commitResponses from '../kafka/generated/offset-commit-response.ts'
import * as fetchRequests from '../kafka/generated/offset-fetch-request.ts'
import * as fetchResponses from '../kafka/generated/offset-fetch-response.ts'
import * as syncRequests from '../kafka/generated/sync-group-request.ts'
import * as syncResponses from '../kafka/generated/sync-group-response.ts'
import type {Call, Send} from './connection.ts'

/** Version 3 admits a member at once; later versions first return MEMBER_ID_REQUIRED. */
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

export interface Membership {
  memberId: string
  generationId: number
  /** Set for a static member. */
  groupInstanceId?: string | null
}

/** The requests of the classic consumer group protocol. Each method sends one request; numbers are error codes. */
export class GroupRequests {
  readonly groupId: string
  readonly #send: Send

  /** `send` reaches the group's coordinator. */
  constructor(groupId: string, send: Send) {
    this.groupId = groupId
    this.#send = send
  }

  join(memberId: string, fields: joinRequests.JoinGroupRequestInit): Promise<joinResponses.JoinGroupResponse> {
    const defaults = {protocolType: 'consumer', protocols: [{name: 'range'}]}
    return this.#send(JOIN_GROUP, {groupId: this.groupId, memberId, ...defaults, ...fields})
  }

  /** Only the group's leader sends assignments. */
  assign(
    member: Membership,
    assignments: syncRequests.SyncGroupRequestInit['assignments'],
  ): Promise<syncResponses.SyncGroupResponse> {
    return this.#send(SYNC_GROUP, {...this.#identityFields(member), assignments})
  }

  async beat(member: Membership): Promise<number> {
    return (await this.#send(HEARTBEAT, this.#identityFields(member))).errorCode
  }

  async commit(
    member: Membership,
    topic: string,
    committedOffset: number,
    {partition = 0, metadata = ''}: {partition?: number; metadata?: string} = {},
  ): Promise<number> {
    const partitions = [{partitionIndex: partition, committedOffset, committedMetadata: metadata}]
    const request = {...this.#identityFields(member), generationIdOrMemberEpoch: member.generationId}
    const response = await this.#send(OFFSET_COMMIT, {...request, topics: [{name: topic, partitions}]})
    return response.topics[0]?.partitions[0]?.errorCode ?? -1
  }

  /** Before version 3, the request names one member and the response has one error code. */
  leave(...members: Array<Omit<Membership, 'generationId'>>): Promise<leaveResponses.LeaveGroupResponse> {
    return this.#send(LEAVE_GROUP, {groupId: this.groupId, memberId: members[0].memberId, members})
  }

  #identityFields({generationId, groupInstanceId = null, memberId}: Membership): Membership & {groupId: string} {
    return {groupId: this.groupId, memberId, generationId, groupInstanceId}
  }
}
