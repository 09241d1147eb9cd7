import {type KafkaConnection, NoResponse} from './connection.ts'
import type {KafkaCluster} from './metadata.ts'
import {nameOf} from './producer.ts'

/** The part of a response for one partition. */
interface PartitionResponse {
  errorCode: number
}

/** Sends a request to a partition's leader. After any failure, the next call looks the leader up again. */
export async function askLeader<P extends PartitionResponse>(
  cluster: KafkaCluster,
  {topic, partition, withinMs}: {topic: string; partition: number; withinMs: number},
  ask: (leader: KafkaConnection) => Promise<P | undefined>,
): Promise<P | {error: string}> {
  const leader = await cluster.leader(topic, partition, withinMs)
  if (!leader) return {error: 'no leader known'}
  const one = await responseOrError(() => ask(leader))
  if ('error' in one) cluster.forget(topic, partition)
  return one
}

/** The response, or a description of its error. */
export async function responseOrError<P extends PartitionResponse>(
  ask: () => Promise<P | undefined>,
): Promise<P | {error: string}> {
  try {
    const one = await ask()
    if (!one) return {error: 'a response without the partition'}
    return one.errorCode === 0 ? one : {error: nameOf(one.errorCode)}
  } catch (error) {
    if (!(error instanceof NoResponse)) throw error
    return {error: error.message}
  }
}
