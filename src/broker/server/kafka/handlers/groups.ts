import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as FindCoordinator from '../../../../protocol/kafka/generated/apis/find-coordinator.ts'
import * as Heartbeat from '../../../../protocol/kafka/generated/apis/heartbeat.ts'
import * as JoinGroup from '../../../../protocol/kafka/generated/apis/join-group.ts'
import * as LeaveGroup from '../../../../protocol/kafka/generated/apis/leave-group.ts'
import * as OffsetCommit from '../../../../protocol/kafka/generated/apis/offset-commit.ts'
import * as OffsetFetch from '../../../../protocol/kafka/generated/apis/offset-fetch.ts'
import * as SyncGroup from '../../../../protocol/kafka/generated/apis/sync-group.ts'
import type * as joinResponses from '../../../../protocol/kafka/generated/join-group-response.ts'
import type * as commitRequests from '../../../../protocol/kafka/generated/offset-commit-request.ts'
import type {Backend} from '../../backend.ts'
import {type Api, api} from '../api.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'
import {hostOf} from '../guards/guard.ts'
import type {TransactionCoordinator} from '../transactions/coordinator.ts'
import {consumerGroupApis} from './consumer-groups.ts'
import {groupReads} from './group-reads.ts'

const SESSION_MS_MIN = 100
const SESSION_MS_MAX = 1_800_000
/** Names are stored with 16-bit lengths, and each character may take 3 bytes. */
const NAME_LENGTH_MAX = 10_000
const GROUP_KEY_TYPE = 0
const TRANSACTION_KEY_TYPE = 1
/** From this version of OffsetCommit and OffsetFetch on, topics are named by id (KIP-848). */
const BY_ID = 10
const NOTHING = new Uint8Array(0)

/** The APIs of the classic group protocol, and those for the offsets of all groups. */
export function groupApis(coordinator: GroupCoordinator, transactions: TransactionCoordinator): Api[] {
  const find = api(FindCoordinator.server, {
    async respond(request, {version}) {
      const keys = version >= 4 ? request.coordinatorKeys : [request.key]
      const coordinators = await Promise.all(
        keys.map(async key => {
          const found =
            request.keyType === GROUP_KEY_TYPE
              ? await coordinator.find(key)
              : request.keyType === TRANSACTION_KEY_TYPE
                ? await transactions.find(key)
                : {error: KafkaError.INVALID_REQUEST, message: `key type ${request.keyType} is not known`}
          const broker = 'broker' in found ? found.broker : undefined
          return {
            key,
            nodeId: broker?.node ?? -1,
            host: broker?.host ?? '',
            port: broker?.port ?? -1,
            errorCode: found.error,
            errorMessage: found.message ?? null,
          }
        }),
      )
      const [first] = coordinators
      return version >= 4 ? {coordinators} : {...first}
    },
  })

  const join = api(JoinGroup.server, {
    async respond(request, {version, clientId, remote}) {
      const refuse = (errorCode: number, memberId = request.memberId): joinResponses.JoinGroupResponseInit => ({
        errorCode,
        generationId: -1,
        protocolName: version >= 7 ? null : '',
        memberId,
      })
      const names = [request.groupId, request.protocolType, request.groupInstanceId, clientId]
      if ([...names, ...request.protocols.map(p => p.name)].some(name => (name?.length ?? 0) > NAME_LENGTH_MAX))
        return refuse(KafkaError.INVALID_REQUEST)
      if (request.groupId === '') return refuse(KafkaError.INVALID_GROUP_ID)
      const {sessionTimeoutMs} = request
      if (sessionTimeoutMs < SESSION_MS_MIN || sessionTimeoutMs > SESSION_MS_MAX)
        return refuse(KafkaError.INVALID_SESSION_TIMEOUT)
      if (request.protocols.length === 0 || request.protocolType === '')
        return refuse(KafkaError.INCONSISTENT_GROUP_PROTOCOL)
      // A member with an id belongs to a group that exists.
      const group = await coordinator.current(request.groupId, request.memberId === '' ? 'make' : 'known')
      if (typeof group === 'number') return refuse(group)
      if (!group) return refuse(KafkaError.UNKNOWN_MEMBER_ID)
      const joined = await group.join({
        memberId: request.memberId,
        newMemberId: coordinator.newMemberId(request.groupInstanceId ?? clientId ?? ''),
        clientId: clientId ?? '',
        clientHost: `/${hostOf(remote)}`,
        instanceId: request.groupInstanceId,
        sessionTimeoutMs,
        rebalanceTimeoutMs: request.rebalanceTimeoutMs > 0 ? request.rebalanceTimeoutMs : sessionTimeoutMs,
        protocolType: request.protocolType,
        // Copied, because a view would keep the whole frame in memory.
        protocols: request.protocols.map(p => ({name: p.name, metadata: p.metadata.slice()})),
        idRequired: version >= 4,
        maySkipAssignment: version >= 9,
      })
      if (joined.error) return refuse(joined.error, joined.memberId)
      return {
        errorCode: 0,
        generationId: joined.generation,
        protocolType: joined.protocolType,
        protocolName: joined.protocol,
        leader: joined.leader,
        skipAssignment: joined.skipAssignment,
        memberId: joined.memberId,
        members: joined.members.map(m => ({memberId: m.memberId, groupInstanceId: m.instanceId, metadata: m.metadata})),
      }
    },
  })

  const sync = api(SyncGroup.server, {
    async respond(request) {
      const group = await coordinator.current(request.groupId, 'known')
      if (typeof group === 'number') return {errorCode: group, assignment: NOTHING}
      if (!group) return {errorCode: KafkaError.UNKNOWN_MEMBER_ID, assignment: NOTHING}
      const synced = await group.sync({
        memberId: request.memberId,
        instanceId: request.groupInstanceId,
        generation: request.generationId,
        protocolType: request.protocolType,
        protocol: request.protocolName,
        assignments: request.assignments.map(a => ({memberId: a.memberId, assignment: a.assignment.slice()})),
      })
      const {error: errorCode, assignment, protocolType, protocol: protocolName} = synced
      return errorCode ? {errorCode, assignment} : {errorCode, assignment, protocolType, protocolName}
    },
  })

  const heartbeat = api(Heartbeat.server, {
    async respond(request) {
      const group = await coordinator.current(request.groupId, 'known')
      if (typeof group === 'number') return {errorCode: group}
      const {memberId, groupInstanceId, generationId} = request
      if (!group) return {errorCode: KafkaError.UNKNOWN_MEMBER_ID}
      return {errorCode: await group.heartbeat(memberId, groupInstanceId, generationId)}
    },
  })

  const leave = api(LeaveGroup.server, {
    async respond(request, {version}) {
      const group = await coordinator.current(request.groupId, 'known')
      if (typeof group === 'number') return {errorCode: group}
      const leaves = async (memberId: string, instanceId: string | null): Promise<number> =>
        group ? group.leave(memberId, instanceId) : KafkaError.UNKNOWN_MEMBER_ID
      if (version < 3) return {errorCode: await leaves(request.memberId, null)}
      const members = await Promise.all(
        request.members.map(async ({memberId, groupInstanceId}) => ({
          memberId,
          groupInstanceId,
          errorCode: await leaves(memberId, groupInstanceId),
        })),
      )
      return {errorCode: 0, members}
    },
  })

  const commit = api(OffsetCommit.server, {
    async respond(request, {version, backend}) {
      const nameOf = (t: commitRequests.OffsetCommitRequestTopic): string | undefined =>
        version >= BY_ID ? backend.metadata.topicById(t.topicId)?.name : t.name
      const offsets = request.topics.flatMap(t =>
        t.partitions.map(p => ({
          topic: nameOf(t),
          partition: p.partitionIndex,
          offset: p.committedOffset,
          leaderEpoch: p.committedLeaderEpoch,
          metadata: p.committedMetadata ?? '',
        })),
      )
      const wrong = await coordinator.mayCommit(request, offsets)
      const errors = wrong ? offsets.map(() => wrong) : await coordinator.commit(request.groupId, offsets)
      let next = 0
      return {
        topics: request.topics.map(t => ({
          name: t.name,
          topicId: t.topicId,
          partitions: t.partitions.map(p => ({partitionIndex: p.partitionIndex, errorCode: errors[next++]})),
        })),
      }
    },
  })

  const fetch = api(OffsetFetch.server, {
    async respond(request, {version, backend}) {
      const nameOf =
        version >= BY_ID ? (t: Asked) => backend.metadata.topicById(t.topicId ?? '')?.name : (t: Asked) => t.name
      const ids = version < 8 ? [request.groupId] : request.groups.map(g => g.groupId)
      const current = await Promise.all(ids.map(id => readable(coordinator, backend, id)))
      const {requireStable} = request
      if (version < 8) return offsetsOf(coordinator, current[0], request.groupId, request.topics, nameOf, requireStable)
      return {
        groups: request.groups.map((g, i) => {
          const group = current[i] ? coordinator.group(g.groupId, 'known') : undefined
          const wrong = typeof group === 'object' ? group.mayFetch(g.memberId, g.memberEpoch) : 0
          if (wrong) return {groupId: g.groupId, errorCode: wrong}
          const {errorCode, topics} = offsetsOf(coordinator, current[i], g.groupId, g.topics, nameOf, requireStable)
          const idOf = (name: string): string | undefined => backend.metadata.topic(name)?.id
          return {
            groupId: g.groupId,
            errorCode,
            topics: topics.map(t => ({...t, topicId: t.topicId ?? idOf(t.name)})),
          }
        }),
      }
    },
  })

  return [
    find,
    join,
    sync,
    heartbeat,
    leave,
    commit,
    fetch,
    ...groupReads(coordinator),
    ...consumerGroupApis(coordinator),
  ]
}

/** May this node serve the group's offsets? It also needs current metadata, to know which topics were deleted. */
async function readable(coordinator: GroupCoordinator, backend: Backend, groupId: string): Promise<boolean> {
  if (!(await coordinator.readable(groupId))) return false
  const group = coordinator.group(groupId, 'known')
  if (!group || typeof group === 'number' || !coordinator.hasForeignOffsets(group)) return true
  return (await backend.metadata.caughtUp()) && (await coordinator.readable(groupId))
}

interface Asked {
  name: string
  topicId?: string
  partitionIndexes: number[]
}

function offsetsOf(
  coordinator: GroupCoordinator,
  current: boolean,
  groupId: string,
  asked: readonly Asked[] | null,
  nameOf: (topic: Asked) => string | undefined,
  requireStable: boolean,
) {
  const known = coordinator.group(groupId, 'known')
  // Another node may coordinate the group by now, and have newer offsets.
  const group = current || typeof known === 'number' ? known : KafkaError.NOT_COORDINATOR
  const errorCode = typeof group === 'number' ? group : 0
  const owner = typeof group === 'number' ? undefined : group
  const undecided = requireStable ? coordinator.undecided(groupId) : new Set()
  const offset = (topic: string, partition: number) => coordinator.offsetOf(owner, topic, partition)
  const wanted: readonly Asked[] =
    asked ?? byTopic([...(owner?.offsets.keys() ?? [])], (topic, partition) => offset(topic, partition) !== undefined)
  return {
    errorCode,
    topics: wanted.map(t => {
      const name = asked ? nameOf(t) : t.name
      return {
        name: t.name,
        topicId: t.topicId,
        partitions: t.partitionIndexes.map(partitionIndex => {
          // KIP-447: a consumer waits until its predecessor's transactions have ended.
          if (undecided.has(`${name}/${partitionIndex}`))
            return {partitionIndex, committedOffset: -1, metadata: '', errorCode: KafkaError.UNSTABLE_OFFSET_COMMIT}
          const found = name === undefined ? undefined : offset(name, partitionIndex)
          return {
            partitionIndex,
            committedOffset: found?.offset ?? -1,
            committedLeaderEpoch: found?.leaderEpoch ?? -1,
            metadata: found?.metadata ?? '',
            errorCode: errorCode || (name === undefined ? KafkaError.UNKNOWN_TOPIC_ID : 0),
          }
        }),
      }
    }),
  }
}

function byTopic(keys: readonly string[], has: (topic: string, partition: number) => boolean): Asked[] {
  const topics = new Map<string, number[]>()
  for (const key of keys) {
    const slash = key.lastIndexOf('/')
    const name = key.slice(0, slash)
    const partition = Number(key.slice(slash + 1))
    if (has(name, partition)) topics.set(name, [...(topics.get(name) ?? []), partition])
  }
  return [...topics].map(([name, partitionIndexes]) => ({name, partitionIndexes}))
}
