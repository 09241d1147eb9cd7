import * as DeleteGroups from '../../../../protocol/kafka/generated/apis/delete-groups.ts'
import * as OffsetDelete from '../../../../protocol/kafka/generated/apis/offset-delete.ts'
import {type Api, api} from '../api.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'

export function groupDeletions(coordinator: GroupCoordinator): Api[] {
  const deleteGroups = api(DeleteGroups.server, {
    async respond({groupsNames}) {
      const results = groupsNames.map(async groupId => ({groupId, errorCode: await coordinator.delete(groupId)}))
      return {results: await Promise.all(results)}
    },
  })

  const deleteOffsets = api(OffsetDelete.server, {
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
