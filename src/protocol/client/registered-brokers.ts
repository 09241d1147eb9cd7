import type {Address} from '../../base/io/ports.ts'
import {KafkaError} from '../kafka/errors.ts'
import * as requests from '../kafka/generated/describe-cluster-request.ts'
import * as responses from '../kafka/generated/describe-cluster-response.ts'
import * as unregisterRequests from '../kafka/generated/unregister-broker-request.ts'
import * as unregisterResponses from '../kafka/generated/unregister-broker-response.ts'
import type {Call, KafkaConnection} from './connection.ts'

const CALL: Call<requests.DescribeClusterRequestInit, responses.DescribeClusterResponse> = {
  key: 60,
  version: 2,
  flexible: requests.describeClusterRequestFlexible,
  write: requests.writeDescribeClusterRequest,
  read: responses.readDescribeClusterResponse,
}

const UNREGISTER: Call<unregisterRequests.UnregisterBrokerRequestInit, unregisterResponses.UnregisterBrokerResponse> = {
  key: 64,
  version: 0,
  flexible: unregisterRequests.unregisterBrokerRequestFlexible,
  write: unregisterRequests.writeUnregisterBrokerRequest,
  read: unregisterResponses.readUnregisterBrokerResponse,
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

/** Returns the broker's error code, 0 also if it was not registered. Rejects with `NoResponse`. */
export async function unregisterBroker(via: KafkaConnection, brokerId: number, withinMs: number): Promise<number> {
  const {errorCode} = await via.ask(UNREGISTER, {brokerId}, withinMs)
  return errorCode === KafkaError.BROKER_ID_NOT_REGISTERED ? 0 : errorCode
}
