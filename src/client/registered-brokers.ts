import * as requests from '../formats/kafka/generated/describe-cluster-request.ts'
import * as responses from '../formats/kafka/generated/describe-cluster-response.ts'
import type {Address} from '../io/ports.ts'
import type {Call, KafkaConnection} from './connection.ts'

const CALL: Call<requests.DescribeClusterRequestInit, responses.DescribeClusterResponse> = {
  key: 60,
  version: 2,
  flexible: requests.describeClusterRequestFlexible,
  write: requests.writeDescribeClusterRequest,
  read: responses.readDescribeClusterResponse,
}

/** All brokers, including those that are down (KIP-1073). Undefined before Kafka 4.0. Rejects with `NoResponse`. */
export async function registeredBrokers(
  from: KafkaConnection,
  withinMs: number,
): Promise<Map<number, Address> | undefined> {
  const [, newest = 0] = (await from.versions(withinMs)).get(CALL.key) ?? []
  if (newest < CALL.version) return undefined
  const {errorCode, brokers} = await from.ask(CALL, {includeFencedBrokers: true}, withinMs)
  return errorCode === 0 ? new Map(brokers.map(({brokerId, host, port}) => [brokerId, {host, port}])) : undefined
}
