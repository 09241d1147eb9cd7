import {GROUP, TOPIC} from '../../../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../../../protocol/kafka/errors.ts'
import type {AlterClientQuotasRequest} from '../../../../protocol/kafka/generated/alter-client-quotas-request.ts'
import type {AlterClientQuotasResponseInit} from '../../../../protocol/kafka/generated/alter-client-quotas-response.ts'
import type {AlterReplicaLogDirsRequest} from '../../../../protocol/kafka/generated/alter-replica-log-dirs-request.ts'
import type {AlterReplicaLogDirsResponseInit} from '../../../../protocol/kafka/generated/alter-replica-log-dirs-response.ts'
import type {AlterUserScramCredentialsRequest} from '../../../../protocol/kafka/generated/alter-user-scram-credentials-request.ts'
import type {AlterUserScramCredentialsResponseInit} from '../../../../protocol/kafka/generated/alter-user-scram-credentials-response.ts'
import type {CreateAclsRequest} from '../../../../protocol/kafka/generated/create-acls-request.ts'
import type {CreateAclsResponseInit} from '../../../../protocol/kafka/generated/create-acls-response.ts'
import type {DeleteAclsRequest} from '../../../../protocol/kafka/generated/delete-acls-request.ts'
import type {DeleteAclsResponseInit} from '../../../../protocol/kafka/generated/delete-acls-response.ts'
import type {DescribeClusterRequest} from '../../../../protocol/kafka/generated/describe-cluster-request.ts'
import type {DescribeClusterResponseInit} from '../../../../protocol/kafka/generated/describe-cluster-response.ts'
import type {ElectLeadersRequest} from '../../../../protocol/kafka/generated/elect-leaders-request.ts'
import type {ElectLeadersResponseInit} from '../../../../protocol/kafka/generated/elect-leaders-response.ts'
import {type Guard, OPERATION, ofCluster, type Permissions, parted} from './guard.ts'
import {clusterOperationsOf} from './operations.ts'

const errorMessage = 'Cluster authorization failed.'

/** Broker addresses need no authorization. */
export const describeCluster: Guard<DescribeClusterRequest, DescribeClusterResponseInit> = (request, may) => ({
  request,
  respond: response => ({
    ...response,
    clusterAuthorizedOperations: clusterOperationsOf(may, request.includeClusterAuthorizedOperations),
  }),
})

/** For requests whose response has a single error code. */
export const toDescribe: Guard<object, {errorCode?: number}> = ofCluster(OPERATION.DESCRIBE, (_, errorCode) => ({
  errorCode,
}))
export const toAlter: Guard<object, {errorCode?: number; errorMessage?: string | null}> = ofCluster(
  OPERATION.ALTER,
  (_, errorCode) => ({errorCode, errorMessage}),
)
export const toDescribeConfigs: Guard<object, {errorCode?: number}> = ofCluster(
  OPERATION.DESCRIBE_CONFIGS,
  (_, errorCode) => ({errorCode}),
)

export const electLeaders: Guard<ElectLeadersRequest, ElectLeadersResponseInit> = ofCluster(
  OPERATION.ALTER,
  ({topicPartitions}, errorCode) => ({
    errorCode,
    replicaElectionResults: (topicPartitions ?? []).map(({topic, partitions}) => ({
      topic,
      partitionResult: partitions.map(partitionId => ({partitionId, errorCode, errorMessage})),
    })),
  }),
)

export const alterQuotas: Guard<AlterClientQuotasRequest, AlterClientQuotasResponseInit> = ofCluster(
  OPERATION.ALTER_CONFIGS,
  ({entries}, errorCode) => ({entries: entries.map(({entity}) => ({errorCode, errorMessage, entity}))}),
)

export const alterLogDirs: Guard<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponseInit> = ofCluster(
  OPERATION.ALTER,
  ({dirs}, errorCode) => ({
    results: dirs
      .flatMap(dir => dir.topics)
      .map(({name, partitions}) => ({
        topicName: name,
        partitions: partitions.map(partitionIndex => ({partitionIndex, errorCode})),
      })),
  }),
)

interface Resource {
  resourceType: number
  resourceName: string
}

function mayConfigure(may: Permissions, operation: number, {resourceType, resourceName}: Resource): boolean {
  if (resourceType === TOPIC) return may.topic(operation, resourceName)
  return resourceType === GROUP ? may.group(operation, resourceName) : may.cluster(operation)
}

function refusal({resourceType, resourceName}: Resource) {
  const codes: Record<number, number> = {
    [TOPIC]: KafkaError.TOPIC_AUTHORIZATION_FAILED,
    [GROUP]: KafkaError.GROUP_AUTHORIZATION_FAILED,
  }
  const errorCode = codes[resourceType] ?? KafkaError.CLUSTER_AUTHORIZATION_FAILED
  return {resourceType, resourceName, errorCode, errorMessage: 'Authorization failed.'}
}

type Refusal = ReturnType<typeof refusal>

export function describeConfigs<
  R extends Resource,
  Q extends {resources: R[]},
  P extends {results?: readonly object[]},
>(request: Q, may: Permissions) {
  const [resources, denied] = parted(request.resources, r => mayConfigure(may, OPERATION.DESCRIBE_CONFIGS, r))
  return {
    request: {...request, resources},
    respond: (response: P | undefined) =>
      ({...response, results: [...(response?.results ?? []), ...denied.map(refusal)]}) as P & {results: Refusal[]},
  }
}

export function alterConfigs<R extends Resource, Q extends {resources: R[]}, P extends {responses?: readonly object[]}>(
  request: Q,
  may: Permissions,
) {
  const [resources, denied] = parted(request.resources, r => mayConfigure(may, OPERATION.ALTER_CONFIGS, r))
  return {
    request: {...request, resources},
    respond: (response: P | undefined) =>
      ({...response, responses: [...(response?.responses ?? []), ...denied.map(refusal)]}) as P & {
        responses: Refusal[]
      },
  }
}

export const createAcls: Guard<CreateAclsRequest, CreateAclsResponseInit> = ofCluster(
  OPERATION.ALTER,
  ({creations}, errorCode) => ({results: creations.map(() => ({errorCode, errorMessage}))}),
)

export const deleteAcls: Guard<DeleteAclsRequest, DeleteAclsResponseInit> = ofCluster(
  OPERATION.ALTER,
  ({filters}, errorCode) => ({filterResults: filters.map(() => ({errorCode, errorMessage}))}),
)

export const alterCredentials: Guard<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponseInit> =
  ofCluster(OPERATION.ALTER, ({deletions, upsertions}, errorCode) => {
    const users = new Set([...deletions, ...upsertions].map(({name}) => name))
    return {results: [...users].map(user => ({user, errorCode, errorMessage}))}
  })
