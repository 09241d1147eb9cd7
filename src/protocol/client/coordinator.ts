import type {NodeId} from '../../base/ids.ts'
import * as requests from '../kafka/generated/find-coordinator-request.ts'
import * as responses from '../kafka/generated/find-coordinator-response.ts'
import type {Call, KafkaConnection} from './connection.ts'
import type {KafkaCluster} from './metadata.ts'

const FIND_COORDINATOR: Call<requests.FindCoordinatorRequestInit, responses.FindCoordinatorResponse> = {
  key: 10,
  version: 3,
  flexible: requests.findCoordinatorRequestFlexible,
  write: requests.writeFindCoordinatorRequest,
  read: responses.readFindCoordinatorResponse,
}

const KEY_TYPES = {group: 0, transactions: 1}

export interface Coordinator {
  node: NodeId
  connection: KafkaConnection
}

/** The coordinator of a consumer group or transactional id; undefined if none is available. */
export async function findCoordinator(
  cluster: KafkaCluster,
  of: keyof typeof KEY_TYPES,
  key: string,
  withinMs: number,
): Promise<Coordinator | undefined> {
  const response = await cluster.any().ask(FIND_COORDINATOR, {key, keyType: KEY_TYPES[of]}, withinMs)
  const {errorCode, host, nodeId, port} = response
  return errorCode === 0 ? {node: nodeId, connection: cluster.to({host, port})} : undefined
}
