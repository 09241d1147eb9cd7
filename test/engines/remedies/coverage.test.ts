import {expect, it} from 'vitest'
import {REMEDIES as OF_ETCD} from '../../../src/engines/etcd/disk/next-steps.ts'
import {REMEDIES as OF_KAFKA} from '../../../src/engines/kafka/disk/next-steps.ts'
import {REMEDIES as OF_NATS} from '../../../src/engines/nats/disk/next-steps.ts'
import {REMEDIES as OF_RABBITMQ} from '../../../src/engines/rabbitmq/disk/next-steps.ts'
import {ETCD_SCENARIOS, OLD_ETCD_SCENARIOS, YOUNG_ETCD_SCENARIOS} from './etcd.ts'
import {KAFKA_SCENARIOS} from './kafka.ts'
import {NATS_SCENARIOS} from './nats.ts'
import {RABBITMQ_SCENARIOS} from './rabbitmq.ts'

/** The remedies that need peers, and those whose commands are carried out on one node only. */
const BROKERS = [
  [
    'etcd',
    OF_ETCD,
    [...ETCD_SCENARIOS, ...YOUNG_ETCD_SCENARIOS, ...OLD_ETCD_SCENARIOS],
    ['replace-member'],
    ['truncate-wal'],
  ],
  ['NATS', OF_NATS, NATS_SCENARIOS, ['reset-metadata', 'reset-replica'], ['write-checksum', 'create-stream']],
  ['Kafka', OF_KAFKA, KAFKA_SCENARIOS, ['fetch-metadata', 'replace-replica'], []],
  ['RabbitMQ', OF_RABBITMQ, RABBITMQ_SCENARIOS, ['replace-member', 'replace-node'], ['remove-terms']],
] as const

it.each(BROKERS)('a long test carries out each command for %s', (_, remedies, scenarios, needsPeers, needsNone) => {
  const ids = remedies.filter(({commands}) => commands).map(({id}) => id)
  for (const [size, never] of [
    [1, needsPeers],
    [3, needsNone],
  ] as const) {
    const carriedOut = scenarios.filter(one => one.size === size).flatMap(({steps}) => steps.at(-1)?.split('+') ?? [])
    expect(new Set([...carriedOut, ...never]), `with ${size} nodes`).toEqual(new Set(ids))
  }
})
