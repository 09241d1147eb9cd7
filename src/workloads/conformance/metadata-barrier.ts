// Kafka's brokers apply the metadata log asynchronously, in order. A broker that shows a later change has therefore
// applied all earlier ones, and its responses can be compared exactly instead of being retried until they fit.
import type {KafkaConnection} from '../../protocol/client/connection.ts'
import {CALLS} from './calls.ts'

const CHANGES = /^(Create|Alter|IncrementalAlter|ElectLeaders|DeleteTopics|DeleteAcls)/
const ENTITY = {entityType: 'client-id', entityName: 'chronik-metadata-barrier'}

export function changesMetadata(api: string, request: unknown): boolean {
  return CHANGES.test(api) && !(request as {validateOnly?: boolean}).validateOnly
}

/** The barrier is the quota of a client that does not exist. Returns the error code. */
export async function writeBarrier(to: KafkaConnection, value: number, withinMs: number): Promise<number> {
  const entries = [{entity: [ENTITY], ops: [{key: 'producer_byte_rate', value}]}]
  return (await to.ask(CALLS.AlterClientQuotas, {entries}, withinMs)).entries[0].errorCode
}

export async function readBarrier(from: KafkaConnection, withinMs: number): Promise<number> {
  const components = [{entityType: ENTITY.entityType, matchType: 0, match: ENTITY.entityName}]
  return (await from.ask(CALLS.DescribeClientQuotas, {components}, withinMs)).entries?.[0]?.values[0]?.value ?? 0
}
