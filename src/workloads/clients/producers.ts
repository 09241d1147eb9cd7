import {pathToFileURL} from 'node:url'
import {programPath} from '../../base/package-root.ts'
import type {LoadProducer} from './driver.ts'
import type {KafkaClients} from './kafkajs.ts'

/**
 * After these errors, kafkajs keeps using the same node. A plain `Error` is "Broker not connected": a starting broker
 * responded to ApiVersions too late, and kafkajs never retries on that connection.
 */
const KEEPS_SAME_NODE: ReadonlySet<string> = new Set(['KafkaJSRequestTimeoutError', 'LEADER_NOT_AVAILABLE', 'Error'])

export async function kafkajsProducer(clients: KafkaClients, name: string, idempotent: boolean): Promise<LoadProducer> {
  const producer = await clients.producer(name, idempotent)
  return {
    retries: idempotent,
    async send({topic, partition, value, acks}) {
      const [response] = await producer.send({topic, acks, timeout: 1_200, messages: [{value, partition}]})
      return acks === 0 ? undefined : Number(response.baseOffset)
    },
    // kafkajs refreshes its metadata only after a stale-metadata error, and from a node that it is already connected
    // to. A partitioned node knows no leader.
    findsLeaderAfter: error => !idempotent && !KEEPS_SAME_NODE.has(error),
    close: () => clients.drop(producer),
  }
}

type Second = typeof import('./second-client.ts')
let second: Promise<Second> | undefined

/** The second client library, loaded lazily from its own bundle. */
export function secondClient(): Promise<Second> {
  second ??= import(pathToFileURL(programPath('second-client')).href).then(launcher => launcher.default)
  return second
}
