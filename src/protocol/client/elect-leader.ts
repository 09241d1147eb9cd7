import * as requests from '../kafka/generated/elect-leaders-request.ts'
import * as responses from '../kafka/generated/elect-leaders-response.ts'
import type {Call} from './connection.ts'
import type {KafkaCluster} from './metadata.ts'

const ELECT_LEADERS: Call<requests.ElectLeadersRequestInit, responses.ElectLeadersResponse> = {
  key: 43,
  version: 2,
  flexible: requests.electLeadersRequestFlexible,
  write: requests.writeElectLeadersRequest,
  read: responses.readElectLeadersResponse,
}

/** Requests that the first replica of a partition becomes its leader (KIP-460). The metadata shows whether it has. */
export async function electPreferredLeader(
  cluster: KafkaCluster,
  {partition, topic}: {topic: string; partition: number},
  withinMs: number,
): Promise<void> {
  const request = {topicPartitions: [{topic, partitions: [partition]}], timeoutMs: withinMs}
  await cluster.any().ask(ELECT_LEADERS, request, withinMs)
}
