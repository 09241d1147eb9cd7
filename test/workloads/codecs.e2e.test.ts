import {describe, expect, it} from 'vitest'
import {KafkaClients} from '../../src/workloads/clients/kafkajs.ts'
import {batchHolding, PACK, type Packer, packedBatch} from '../helpers/compressed-batch.ts'
import {type Answers, fakeBroker} from '../helpers/fake-broker.ts'

/** What the load's reader, which is kafkajs, finds in a partition that holds this batch. */
async function read(batch: Uint8Array): Promise<string[]> {
  const responses: Answers = {
    Metadata: ({host, port}) => ({
      brokers: [{nodeId: 1, host, port}],
      topics: [{name: 't', partitions: [{partitionIndex: 0, leaderId: 1}]}],
    }),
    Fetch: () => ({responses: [{topic: 't', partitions: [{partitionIndex: 0, highWatermark: 9, records: [batch]}]}]}),
  }
  const broker = await fakeBroker(responses)
  const clients = new KafkaClients(() => [`${broker.at.host}:${broker.at.port}`])
  try {
    const reader = await clients.reader('reader')
    return (await reader.fetch('t', 0, 0, 10)).records.map(r => r.value)
  } finally {
    await clients.closeAll()
    broker.close()
  }
}

describe('what the load reads', () => {
  it('is read in every codec of Kafka', async () => {
    for (const codec of Object.keys(PACK) as Packer[])
      expect(await read(packedBatch(codec, ['a', 'b'])), codec).toEqual(['a', 'b'])
  })

  it('a batch that grows beyond any measure is refused before it has', async () => {
    const members = Buffer.concat(Array(130).fill(PACK.gzip(Buffer.alloc(1 << 20))))
    await expect(read(batchHolding('gzip', members, 1))).rejects.toThrow(/gzip.* \d/)
  })
})
