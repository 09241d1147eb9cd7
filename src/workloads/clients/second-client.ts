// A separate bundle entry point, loaded only when a workload starts.
import {type Broker, GenericError, kGetConnection, Producer} from '@platformatic/kafka'
import type {Access} from '../../base/io/node/client-ports.ts'
import type {LoadProducer} from './driver.ts'
import {securedPlatformatic} from './secured.ts'

type Bytes = Producer<Buffer, Buffer, Buffer, Buffer>

/**
 * Metadata may name a leader that is missing from the brokers of the same response, because Kafka can fence a broker
 * between reading the two. The library would then throw an uncatchable error.
 */
class PatchedProducer extends Producer<Buffer, Buffer, Buffer, Buffer> {
  override [kGetConnection](broker: Broker | undefined, done: Parameters<Bytes[typeof kGetConnection]>[1]): void {
    if (broker) super[kGetConnection](broker, done)
    else done(new Error('the leader is none of the brokers'), undefined)
  }
}

/** A producer of @platformatic/kafka, which has its own codec. It never retries, so it never appends twice. */
export function secondProducer(name: string, bootstrap: readonly string[], access: Access = {}): LoadProducer {
  const producer = new PatchedProducer({
    clientId: `chronik-verify-${name}`,
    bootstrapBrokers: [...bootstrap],
    ...securedPlatformatic(access, bootstrap),
    connectTimeout: 1_000,
    requestTimeout: 1_500,
    // The broker-side timeout.
    timeout: 1_200,
    retries: 0,
    metadataMaxAge: 60_000,
    repeatOnStaleMetadata: false,
    autocreateTopics: false,
  })
  // Connection errors are reported by the send that they fail.
  producer.on('error', () => undefined)
  // A connection that is reset during a SASL login emits two errors, and the library listens only for the first.
  for (const event of ['client:broker:connect', 'client:broker:failed'] as const)
    producer.on(event, ({connection}) => connection.on('error', () => undefined))
  return {
    retries: false,
    async send({topic, partition, value, acks}) {
      try {
        const {offsets} = await producer.send({acks, messages: [{topic, partition, value: Buffer.from(value)}]})
        const offset = offsets?.[0]?.offset
        return offset === undefined ? undefined : Number(offset)
      } catch (error) {
        throw asKafkajsError(error)
      }
    },
    // It fetches metadata only from its first node, which may be stale.
    findsLeaderAfter: () => false,
    async close() {
      await new Promise<void>(closed => producer.close(true, () => closed()))
    },
  }
}

/** Converts a broker error to the form of kafkajs, so that both are classified alike. Other errors pass through. */
function asKafkajsError(error: unknown): unknown {
  const protocol = GenericError.isGenericError(error as Error)
    ? (error as GenericError).findBy('code', 'PLT_KFK_PROTOCOL')
    : null
  if (!protocol) return error
  const {apiCode, apiId} = protocol as {apiCode?: number; apiId?: string}
  return Object.assign(new Error(apiId), {name: 'ProtocolError', type: apiId, code: apiCode})
}
