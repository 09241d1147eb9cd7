import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import * as DescribeGroups from '../../../../protocol/kafka/generated/apis/describe-groups.ts'
import * as ListGroups from '../../../../protocol/kafka/generated/apis/list-groups.ts'
import type * as describeResponses from '../../../../protocol/kafka/generated/describe-groups-response.ts'
import {type Api, api} from '../api.ts'
import type {GroupCoordinator} from '../coordinator/coordinator.ts'
import {operationsOf} from '../guards/operations.ts'

/** From this version of DescribeGroups on, an unknown group is an error (KIP-1043); before, its state is Dead. */
const UNKNOWN_IS_ERROR = 6

/** Requests that read consumer groups. They are linearizable (read index). */
export function groupReads(coordinator: GroupCoordinator): Api[] {
  const list = api(ListGroups.server, {
    async respond({statesFilter, typesFilter}) {
      const groups = await coordinator.list()
      if (typeof groups === 'number') return {errorCode: groups}
      const wanted = (filter: readonly string[], word: string): boolean =>
        filter.length === 0 || filter.some(w => w.toLowerCase() === word.toLowerCase())
      return {
        groups: groups
          .map(({classic, consumer, id: groupId, type: groupType}) =>
            groupType === 'consumer'
              ? {groupId, groupType, protocolType: 'consumer', groupState: consumer.state.stateName}
              : {groupId, groupType, protocolType: classic.protocolType, groupState: classic.described().state},
          )
          .filter(({groupState, groupType}) => wanted(statesFilter, groupState) && wanted(typesFilter, groupType)),
      }
    },
  })

  const describe = api(DescribeGroups.server, {
    async respond(request, {version}) {
      const authorizedOperations = operationsOf('group', request.includeAuthorizedOperations)
      const one = async (groupId: string): Promise<describeResponses.DescribedGroupInit> => {
        const current = await coordinator.readable(groupId)
        const known = coordinator.group(groupId, 'known')
        const group = current || typeof known === 'number' ? known : KafkaError.NOT_COORDINATOR
        if (typeof group === 'number') return {groupId, errorCode: group}
        if (group?.type !== 'classic') {
          if (version < UNKNOWN_IS_ERROR) return {groupId, groupState: 'Dead', authorizedOperations}
          const errorMessage = group ? `${groupId} does not speak the classic protocol` : `no group ${groupId}`
          return {groupId, groupState: 'Dead', errorCode: KafkaError.GROUP_ID_NOT_FOUND, errorMessage}
        }
        const {state, protocolType, protocol, members} = group.classic.described()
        return {
          groupId,
          groupState: state,
          protocolType,
          protocolData: protocol,
          members: members.map(m => ({
            memberId: m.memberId,
            groupInstanceId: m.instanceId,
            clientId: m.clientId,
            clientHost: m.clientHost,
            memberMetadata: m.metadata,
            memberAssignment: m.assignment,
          })),
          authorizedOperations,
        }
      }
      return {groups: await Promise.all(request.groups.map(one))}
    },
  })

  return [list, describe]
}
