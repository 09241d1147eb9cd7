import {type Consumer, Kafka, logLevel, Partitioners} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {nodeFiles} from '../../src/base/io/node/read-only-files.ts'
import {groupPlaces} from '../../src/engines/wal/node.ts'
import {verifyGroup} from '../../src/engines/wal/verify.ts'
import {statesIn} from '../helpers/logged-states.ts'
import {Nodes, until} from '../helpers/nodes.ts'

const WITHIN_MS = 60_000
const ROUNDS = 40

interface Read {
  offset: number
  key: string
  value: string | undefined
}

describe('a compacted topic of three node programs', {timeout: 300_000}, () => {
  let nodes: Nodes
  let kafka: Kafka
  let readers = 0

  beforeAll(async () => {
    nodes = await Nodes.create({settings: {'log.retention.check.interval.ms': 100}})
    await nodes.startAll()
    await nodes.leader()
    const retry = {initialRetryTime: 30, maxRetryTime: 500, retries: 60}
    kafka = new Kafka({brokers: nodes.bootstrap, logLevel: logLevel.NOTHING, retry})
  }, 120_000)

  afterAll(() => nodes.remove())

  /** Everything that a new consumer reads, up to the record with this value. */
  async function read(last: string): Promise<Read[]> {
    const consumer: Consumer = kafka.consumer({groupId: `reader-${++readers}`})
    await consumer.connect()
    await consumer.subscribe({topic: 'table', fromBeginning: true})
    const found: Read[] = []
    await consumer.run({
      eachMessage: async ({message: {key, offset, value}}) =>
        void found.push({offset: Number(offset), key: String(key), value: value?.toString()}),
    })
    await until(async () => found.at(-1)?.value === last || undefined, {what: `record ${last}`, withinMs: WITHIN_MS})
    await consumer.disconnect()
    return found
  }

  it('kafkajs: reads the newest value of each key at its offset, from whichever node leads, and all disks are sound', async () => {
    const admin = kafka.admin()
    await admin.connect()
    const configs = {'cleanup.policy': 'compact', 'segment.bytes': '4096', 'min.cleanable.dirty.ratio': '0.01'}
    const configEntries = Object.entries(configs).map(([name, value]) => ({name, value}))
    await admin.createTopics({topics: [{topic: 'table', numPartitions: 1, configEntries}], waitForLeaders: true})
    await admin.disconnect()
    const producer = kafka.producer({createPartitioner: Partitioners.DefaultPartitioner})
    await producer.connect()
    await expect(producer.send({topic: 'table', messages: [{value: 'without a key'}]})).rejects.toThrow(
      /INVALID_RECORD|87|record/i,
    )
    const written: Read[] = []
    for (let round = 0; round < ROUNDS; round++) {
      const messages = ['a', 'b', 'c'].map(key => ({key, value: key === 'b' && round > 0 ? null : `${key}${round}`}))
      const [{baseOffset}] = await producer.send({topic: 'table', messages})
      for (const [n, {key, value}] of messages.entries())
        written.push({offset: Number(baseOffset) + n, key, value: value ?? undefined})
    }
    await producer.disconnect()

    const compacted = (node: number): boolean => statesIn(nodes.log(node), 'table/0').includes('compacted by key')
    await until(async () => [1, 2, 3].every(compacted) || undefined, {what: 'compactions', withinMs: WITHIN_MS})
    const last = `c${ROUNDS - 1}`
    for (let leaders = 0; leaders < 2; leaders++) {
      const found = await read(last)
      expect(found.length).toBeLessThan(written.length / 2)
      for (const one of found) expect(written[one.offset - written[0].offset]).toEqual(one)
      const newest = new Map(found.map(({key, value}) => [key, value]))
      expect([newest.get('a'), newest.get('b'), newest.get('c')]).toEqual([`a${ROUNDS - 1}`, undefined, last])
      if (leaders === 0) await nodes.end(await nodes.leader('table/0', WITHIN_MS), 'SIGKILL')
    }

    for (const {dataDir, node} of nodes.configs) {
      await nodes.end(node, 'SIGTERM')
      for (const place of groupPlaces(nodeFiles, dataDir).filter(p => p.topic === 'table')) {
        const {segments, snapshots} = verifyGroup(nodeFiles, place)
        expect(snapshots.map(({why}) => why)).toEqual([undefined])
        expect(segments.filter(({verdict}) => verdict !== 'OK' && verdict !== 'TORN')).toEqual([])
      }
    }
  })
})
