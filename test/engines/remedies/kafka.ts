import {cpSync, mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {Kafka, logLevel, Partitioners} from 'kafkajs'
import {expect} from 'vitest'
import {crc32} from '../../../src/base/crc32.ts'
import {nodeClock} from '../../../src/base/io/node/clock.ts'
import {nodeNetwork} from '../../../src/base/io/node/network.ts'
import {packageRoot} from '../../../src/base/package-root.ts'
import {takeAny} from '../../../src/cluster/supervisor/files/ports.ts'
import {findKafka} from '../../../src/engines/kafka/find.ts'
import {installKafka} from '../../../src/engines/kafka/install.ts'
import {KafkaConnection} from '../../../src/protocol/client/connection.ts'
import {FETCH} from '../../../src/protocol/client/consumer.ts'
import {METADATA} from '../../../src/protocol/client/metadata.ts'
import {READ_COMMITTED} from '../../../src/protocol/kafka/isolation.ts'
import {BATCH_HEADER_BYTES, readBatchHeader} from '../../../src/protocol/kafka/record-batch.ts'
import {CLUSTER_ID, RealKafka, type WarmBroker} from '../kafka/disk/broker.ts'
import {DAMAGE} from '../kafka/disk/damage.ts'
import {kindOf, orders, Volume} from '../kafka/disk/volume.ts'
import {type Deployment, type Scenario, whileRunning} from './carry-out.ts'
import {edit, empty, find, flip, flipText, remove} from './files.ts'
import {withKafkaTools} from './tools.ts'

/** The leader epoch precedes the checksum. */
const CRC_AT = 17
const RECORDS = 30
/** `pair` needs both replicas in sync, so a broker that stops stays an eligible leader of it. */
const REPLICAS = {orders: [0, 1, 2], pair: [0, 1], local: [0]}
/** Kafka has written it, by test/engines/kafka/disk/workload.ts. */
export const VOLUME = join(packageRoot(), 'test/fixtures/kafka-volume')

/** By the kinds of damage in test/engines/kafka/disk: the first step, and the records that it loses. */
const FIRST_STEPS: Record<string, [id: string, lost?: number]> = {
  'torn tail after a crash': ['start', 1],
  'zeros at the end after a crash': ['start'],
  'bit flip above the recovery point': ['cut-out-damage', 1],
  'bit flip below the recovery point': ['cut-out-damage', 1],
  'bit flip after a clean shutdown': ['cut-out-damage', 1],
  'zeros at the end after a clean shutdown': ['cut-out-damage'],
  'truncated flushed segment': ['cut-out-damage', 1],
  'missing middle segment': ['start-without', 10],
  'missing last segment': ['start+start-without', 10],
  'index without its segment': ['start-without', 10],
  'missing partition directory': ['start-without', 9],
  'log start offset beyond the end': ['remove-checkpoint'],
  'wrong position in a flushed index': ['rebuild-indexes'],
  'missing transaction index': ['rebuild-indexes'],
  'bit flip in a producer snapshot': ['start'],
  'malformed epoch checkpoint': ['write-epochs'],
  'malformed recovery points': ['remove-checkpoint'],
  'malformed high watermarks': ['remove-checkpoint'],
  'wrong topic ID': ['write-topic-id'],
  'missing partition.metadata': ['write-topic-id'],
  'missing meta.properties': ['write-properties'],
  'lost+found': ['remove-foreign-entry'],
  'copy of a segment named *.log': ['remove-foreign-entry'],
  'empty bootstrap.checkpoint': ['remove-bootstrap'],
  'torn metadata log': ['start'],
  'bit flip in the metadata log': ['cut-out-damage'],
  'missing metadata segment': ['start-without'],
  'empty snapshot': ['remove-snapshot'],
  'snapshot without a footer': ['remove-snapshot'],
  'empty quorum-state': ['remove-quorum-state'],
  'missing quorum-state': ['start'],
  'wrong topic ID of the metadata log': ['write-topic-id'],
}

/** These leave a gap between two records. */
const IN_THE_MIDDLE = /^(bit flip below|missing middle)/

const segment = (dir: string, partition: string): string => find(join(dir, partition), /\.log$/)[0]
const inRecord = (topic: string) => (dir: string) => flipText([segment(dir, `${topic}-0`)], `${topic} 7`)
const metadata = (dir: string, name: RegExp): string => find(join(dir, '__cluster_metadata-0'), name).at(-1)!

export const KAFKA_SCENARIOS: Scenario[] = [
  ...DAMAGE.filter(([name]) => FIRST_STEPS[name]).map(([name, , , apply]): Scenario => {
    const [id, lost] = FIRST_STEPS[name]
    return {
      name,
      size: 1,
      steps: [id],
      damage: dir => apply(new Volume(undefined, dir)),
      lost,
      staysReported: IN_THE_MIDDLE.test(name),
    }
  }),
  {
    name: 'an older snapshot',
    size: 1,
    steps: ['remove-producer-snapshot'],
    damage: dir => flip(join(dir, orders(10, 'snapshot')), 3),
  },
  {
    name: 'an offset that no index can hold',
    size: 1,
    steps: ['write-offset'],
    damage: dir => new Volume(undefined, dir).crash(10).flip(orders(10), 2),
  },
  {
    name: 'three files',
    size: 1,
    steps: ['remove-checkpoint+remove-quorum-state+cut-out-damage'],
    damage(dir) {
      for (const at of [70, 400]) flip(join(dir, orders(0)), at)
      flip(join(dir, 'replication-offset-checkpoint'), 0)
      empty(metadata(dir, /quorum-state/))
    },
    lost: 2,
  },
  {name: 'a record', size: 3, steps: ['replace-replica'], damage: inRecord('orders')},
  {name: 'a record, then the leader', size: 3, steps: ['replace-replica'], damage: inRecord('pair'), losesLeader: true},
  {name: 'the only replica', size: 3, steps: ['cut-out-damage'], damage: inRecord('local'), lost: 1},
  {name: 'the metadata log', size: 3, steps: ['fetch-metadata'], damage: dir => flip(metadata(dir, /\.log$/), 300)},
  {name: 'quorum-state', size: 3, steps: ['remove-quorum-state'], damage: dir => empty(metadata(dir, /quorum-state/))},
  {
    name: 'small files',
    size: 3,
    steps: ['remove-foreign-entry+write-properties+write-topic-id+remove-checkpoint+write-epochs'],
    damage(dir) {
      mkdirSync(join(dir, 'lost+found'))
      edit(join(dir, 'meta.properties'), bytes => `${bytes}`.replace(/cluster.id=.*/, ''))
      empty(join(dir, 'orders-0/partition.metadata'))
      flip(join(dir, 'recovery-point-offset-checkpoint'), 0)
      flip(join(dir, 'local-0/leader-epoch-checkpoint'), 0)
    },
  },
  {
    name: 'files that Kafka rebuilds',
    size: 3,
    steps: ['remove-bootstrap+rebuild-indexes+remove-producer-snapshot+remove-snapshot+start'],
    damage(dir) {
      writeFileSync(join(dir, 'bootstrap.checkpoint'), '')
      flip(find(join(dir, 'orders-0'), /\.index$/)[0], 7)
      flip(find(join(dir, 'orders-0'), /\.snapshot$/)[0], 3)
      empty(metadata(dir, /\.checkpoint$/))
      edit(metadata(dir, /\.log$/), bytes => Buffer.concat([bytes, bytes.subarray(0, 30)]))
    },
  },
  {
    name: 'an offset that no index can hold',
    size: 3,
    steps: ['write-offset'],
    damage(dir) {
      flip(segment(dir, 'local-0'), 2)
      remove(find(join(dir, 'local-0'), /\.index$/)[0])
    },
  },
  {
    name: 'the only replica',
    size: 3,
    steps: ['start-without'],
    damage: dir => remove(join(dir, 'local-0')),
    lost: RECORDS,
  },
]

export async function deployKafka(dirs: string[], work: string): Promise<Deployment> {
  const kafka = new RealKafka(findKafka({kafkaHome: await installKafka(() => {})}), work)
  const ports = await takeAny(2 * dirs.length)
  const controllers = dirs.map((_, i) => `127.0.0.1:${ports[2 * i + 1]}`)
  /** The cluster has a dynamic quorum, and the single node a static one. */
  const settingsOf = (i: number): object => ({
    'node.id': i,
    listeners: `PLAINTEXT://127.0.0.1:${ports[2 * i]},CONTROLLER://${controllers[i]}`,
    'controller.quorum.voters': dirs.length > 1 ? '' : `0@${controllers[0]}`,
    ...(dirs.length > 1 && {
      'controller.quorum.bootstrap.servers': controllers.join(),
      'controller.quorum.election.timeout.ms': 1_000,
      'metadata.log.max.record.bytes.between.snapshots': 1_000,
    }),
  })
  const running: Array<WarmBroker & {stop(): Promise<void>}> = []
  const launch = (...all: number[]) =>
    Promise.all(
      all.map(async i => {
        running[i] = await kafka.startWarm(dirs[i], settingsOf(i), 90_000)
      }),
    )
  const onNode = <T>(i: number, get: () => Promise<T>): Promise<T> =>
    whileRunning({hasExited: () => !running[i].isRunning(), output: () => running[i].problems.join('\n')}, get)
  const client = (i: number) =>
    new Kafka({brokers: [`127.0.0.1:${ports[2 * i]}`], logLevel: logLevel.NOTHING, retry: {retries: 0}})
  const connectTo = (i: number): KafkaConnection =>
    new KafkaConnection({clock: nodeClock, network: nodeNetwork}, {host: '127.0.0.1', port: ports[2 * i]}, 'test')
  const produce = (topic: string, value: string, timestamp?: string): Promise<number> =>
    onNode(0, async () => {
      const producer = client(0).producer({
        createPartitioner: Partitioners.DefaultPartitioner,
        allowAutoTopicCreation: false,
      })
      try {
        await producer.connect()
        return Number((await producer.send({topic, messages: [{value, timestamp}]}))[0].baseOffset)
      } finally {
        await producer.disconnect()
      }
    })
  const topics = dirs.length > 1 ? Object.keys(REPLICAS) : ['orders', 'payments']

  /** Each batch and each aborted transaction before a new record. A follower serves them too. */
  async function read(): Promise<string[]> {
    const connection = connectTo(0)
    const fetch = async (topic: string, fetchOffset: number, isolationLevel = 0) => {
      const topics = [{topic, partitions: [{partition: 0, fetchOffset, partitionMaxBytes: isolationLevel ? 1e6 : 1}]}]
      const request = {maxWaitMs: 0, minBytes: 0, maxBytes: 1e6, sessionEpoch: -1, isolationLevel, topics}
      return (await connection.ask(FETCH, request, 20_000)).responses[0].partitions[0]
    }
    const found: string[] = []
    try {
      for (const topic of topics) {
        const end = await produce(topic, 'new')
        await onNode(0, async () => expect(Number((await fetch(topic, end)).highWatermark)).toBeGreaterThan(end))
        for (let offset = 0; offset < Math.min(end, 2 * RECORDS); offset++) {
          const bytes = Buffer.concat([(await fetch(topic, offset)).records ?? []].flat())
          const batch = bytes.length >= BATCH_HEADER_BYTES ? readBatchHeader(bytes) : undefined
          if (batch?.baseOffset === offset)
            found.push(`${topic}-0 ${offset} ${crc32(bytes.subarray(CRC_AT, batch.bytes))}`)
        }
        for (const {firstOffset} of (await fetch(topic, 0, READ_COMMITTED)).abortedTransactions ?? [])
          found.push(`${topic}-0 ${firstOffset} is aborted`)
      }
    } finally {
      connection.close('done')
    }
    return found
  }

  async function stop(): Promise<void> {
    await Promise.all(running.splice(0).map(node => node.stop()))
  }

  /** KafkaJS would throw for a partition without a leader. */
  async function metadataOf(i: number, names: string[]) {
    const connection = connectTo(i)
    try {
      return await connection.ask(
        METADATA,
        {topics: names.map(name => ({name})), allowAutoTopicCreation: false},
        20_000,
      )
    } finally {
      connection.close('done')
    }
  }

  /** Waits until exactly these of the replicas of `orders` and `pair` are in sync. */
  async function untilInSync(...brokers: number[]): Promise<void> {
    await onNode(1, async () => {
      const partitions = (await metadataOf(1, ['orders', 'pair'])).topics.flatMap(topic => topic.partitions)
      expect(partitions).toHaveLength(2)
      for (const {replicaNodes, isrNodes} of partitions)
        expect(isrNodes.toSorted()).toEqual(replicaNodes.filter(id => brokers.includes(id)))
    })
  }

  async function writeCluster(): Promise<void> {
    const initial = controllers.map((address, i) => `${i}@${address}:${`directory${i}`.padEnd(21, '_')}A`).join()
    for (const [i, dir] of dirs.entries()) await kafka.format(dir, settingsOf(i), ['--initial-controllers', initial])
    await launch(0, 1, 2)
    const admin = client(0).admin()
    for (const [topic, replicas] of Object.entries(REPLICAS)) {
      const settings = {
        'segment.ms': 9_500,
        'index.interval.bytes': 150,
        'min.insync.replicas': topic === 'pair' ? 2 : 1,
      }
      const configEntries = Object.entries(settings).map(([name, value]) => ({name, value: `${value}`}))
      const config = {topic, configEntries, replicaAssignment: [{partition: 0, replicas}]}
      await onNode(0, () => admin.createTopics({topics: [config], waitForLeaders: false, timeout: 60_000}))
      // Kafka rolls segments by the timestamps of records.
      for (let n = 0; n < RECORDS; n++) await produce(topic, `${topic} ${n}`, `${1_700_000_000_000 + n * 1_000}`)
    }
    await admin.disconnect()
  }

  return {
    dirs,
    env: {CLUSTER_ID, BOOTSTRAP: `127.0.0.1:${ports[2]}`, PATH: await withKafkaTools(work)},
    async write() {
      if (dirs.length > 1) {
        await writeCluster()
        const records = await read()
        // If the first broker were the last one in sync, the others would have no leader without it.
        await untilInSync(0, 1, 2)
        await running[0].stop()
        await untilInSync(1, 2)
        running.shift()
        return records
      }
      // Reading appends a record, and the scenarios expect the directory without it.
      const reset = (): void => cpSync(VOLUME, dirs[0], {recursive: true})
      reset()
      await launch(0)
      const records = await read()
      await stop()
      remove(dirs[0])
      reset()
      return records
    },
    async prepare() {
      if (dirs.length === 1) return
      await launch(1, 2)
      await untilInSync(1, 2)
    },
    start: async () => void (await launch(0)),
    async startWithoutLeader() {
      await running[1].stop()
      await launch(0)
      // The controller elects a leader for `pair`, if any, in the step in which it changes the brokers.
      await onNode(2, async () => {
        const {brokers} = await metadataOf(2, [])
        expect(brokers.map(({nodeId}) => nodeId).sort()).toEqual([0, 2])
      })
      await launch(1)
    },
    read,
    includes(loss, record) {
      const [partition, offset] = record.split(' ')
      return loss.kind === 'tail' && loss.log === partition && Number(offset) >= loss.from
    },
    stop,
    close: () => kafka.close(),
    kindOf: file => (/^(latest|__consumer|__transaction)/.test(file) ? undefined : kindOf(file)),
  }
}
