import * as groupRequests from '../../../../protocol/kafka/generated/delete-groups-request.ts'
import * as groupResponses from '../../../../protocol/kafka/generated/delete-groups-response.ts'
import * as offsetRequests from '../../../../protocol/kafka/generated/offset-delete-request.ts'
import * as offsetResponses from '../../../../protocol/kafka/generated/offset-delete-response.ts'
import {type Api, api} from '../api.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'

export function groupDeletions(coordinator: GroupCoordinator): Api[] {
  const deleteGroups = api<groupRequests.DeleteGroupsRequest, groupResponses.DeleteGroupsResponseInit>({
    key: 42,
    name: 'DeleteGroups',
    versions: groupRequests.deleteGroupsRequestVersions,
    flexible: groupRequests.deleteGroupsRequestFlexible,
    read: groupRequests.readDeleteGroupsRequest,
    write: groupResponses.writeDeleteGroupsResponse,
    async respond({groupsNames}) {
      const results = groupsNames.map(async groupId => ({groupId, errorCode: await coordinator.delete(groupId)}))
      return {results: await Promise.all(results)}
    },
  })

  const deleteOffsets = api<offsetRequests.OffsetDeleteRequest, offsetResponses.OffsetDeleteResponseInit>({
    key: 47,
    name: 'OffsetDelete',
    versions: offsetRequests.offsetDeleteRequestVersions,
    flexible: offsetRequests.offsetDeleteRequestFlexible,
    read: offsetRequests.readOffsetDeleteRequest,
    write: offsetResponses.writeOffsetDeleteResponse,
    async respond({groupId, topics}) {
      const topicPartitions = topics.flatMap(t => t.partitions.map(p => ({topic: t.name, partition: p.partitionIndex})))
      const errors = await coordinator.deleteOffsets(groupId, topicPartitions)
      if (typeof errors === 'number') return {errorCode: errors}
      let next = 0
      return {
        topics: topics.map(({name, partitions}) => ({
          name,
          partitions: partitions.map(({partitionIndex}) => ({partitionIndex, errorCode: errors[next++]})),
        })),
      }
    },
  })

  return [deleteGroups, deleteOffsets]
}
