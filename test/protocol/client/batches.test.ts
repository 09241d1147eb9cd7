import {describe, expect, it} from 'vitest'
import {fromUtf8, utf8} from '../../../src/base/bytes.ts'
import {BatchWriter} from '../../../src/protocol/client/batches.ts'
import type {Producer, Sent} from '../../../src/protocol/client/producer.ts'
import {encodeBatch} from '../../../src/protocol/kafka/record-batch.ts'
import {settled} from '../../helpers/fake-clock.ts'

/** Keeps what it is given, and answers when it is told to. */
class SlowProducer {
  readonly batches: Array<{partition: number; values: string[]; bytes: number}> = []
  #answers: Array<(sent: Sent) => void> = []

  sendAll(_topic: string, partition: number, records: ReadonlyArray<{value: Uint8Array}>): Promise<Sent> {
    const {length: bytes} = encodeBatch({records: records.map(r => ({...r, timestamp: 0}))})
    this.batches.push({partition, values: records.map(r => fromUtf8(r.value)), bytes})
    return new Promise(response => this.#answers.push(response))
  }

  async answer(sent: Sent = {result: 'ok', offset: 0}): Promise<void> {
    for (const response of this.#answers.splice(0)) response(sent)
    await settled()
  }
}

function writerOf(producer: SlowProducer, partitions = 1, batchBytesMax = 1_000): BatchWriter {
  const partitionOf = (n: number): number => n % partitions
  return new BatchWriter(producer as unknown as Producer, {topic: 't', key: undefined, partitionOf, batchBytesMax})
}

const account = ({written, unanswered, unsent}: BatchWriter) => ({written, unanswered, unsent})
const values = (...texts: string[]) => texts.map(utf8)

describe('values on their way to a topic', () => {
  it('the first leaves at once; what comes meanwhile goes together, in order', async () => {
    const producer = new SlowProducer()
    const writer = writerOf(producer, 2)
    writer.add(values('a'))
    writer.add(values('b', 'c'))
    writer.add(values('d'))
    expect(account(writer)).toEqual({written: 0, unanswered: 1, unsent: 3})
    await producer.answer()
    expect(producer.batches.map(b => [b.partition, b.values.join('')])).toEqual([
      [0, 'a'],
      [1, 'bd'],
      [0, 'c'],
    ])
    await producer.answer()
    await writer.settled()
    expect(account(writer)).toEqual({written: 4, unanswered: 0, unsent: 0})
  })

  it('no batch is larger than the topic takes it', async () => {
    const producer = new SlowProducer()
    const writer = writerOf(producer)
    writer.add(values(...Array.from({length: 50}, (_, i) => `${i}`.padEnd(90, 'x'))))
    while (writer.written < 50) await producer.answer()
    expect(Math.max(...producer.batches.map(b => b.bytes))).toBeLessThanOrEqual(1_000)
    expect(producer.batches.length).toBeLessThan(8)
    expect(producer.batches.flatMap(b => b.values).map(v => Number.parseInt(v, 10))).toEqual([...Array(50).keys()])
  })

  it('after a failure nothing more is sent, and every value is accounted for', async () => {
    for (const [result, unanswered, unsent] of [
      ['fail', 0, 3],
      ['info', 1, 2],
    ] as const) {
      const producer = new SlowProducer()
      const writer = writerOf(producer)
      writer.add(values('a'))
      await producer.answer()
      writer.add(values('b'))
      writer.add(values('c', 'd'))
      await producer.answer({result, error: 'X', message: 'why'})
      writer.add([])
      await writer.settled()
      expect(account(writer)).toEqual({written: 1, unanswered, unsent})
      expect(writer.failed).toEqual({error: 'X', message: 'why'})
      expect(producer.batches).toHaveLength(2)
    }
  })
})
