import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {readHistory} from '../../src/checks/history.ts'
import {readHistoryFile} from '../../src/lab/evidence/read-history.ts'
import {KafkaClients} from '../../src/workloads/clients/kafkajs.ts'
import {GroupWorkload} from '../../src/workloads/groups/group.ts'
import {HistoryFile} from '../../src/workloads/history-file.ts'
import {Workloads} from '../../src/workloads/workload.ts'
import {Nodes, until} from '../helpers/nodes.ts'
import {tempDir} from '../helpers/temp-dir.ts'

let dir: string
let nodes: Nodes | undefined
beforeEach(() => {
  dir = tempDir()
})
afterEach(async () => {
  await nodes?.remove()
})

describe('a consumer group of the load', {timeout: 60_000}, () => {
  it('what the member reads it commits; what is asked of it is in the history, which reads back the same', async () => {
    nodes = await Nodes.create({count: 1, settings: {'min.insync.replicas': 1}})
    await nodes.startAll()
    const clients = new KafkaClients(() => nodes?.configs.map(c => `${c.kafka.host}:${c.kafka.port}`) ?? [])
    const history = new HistoryFile(join(dir, 'history.jsonl'), () => performance.now())
    try {
      await clients.createTopic('grouped', 1, 1)
      const producer = await clients.producer('test', true)
      const messages = ['a', 'b', 'c'].map(value => ({value, partition: 0}))
      await producer.send({topic: 'grouped', acks: -1, messages})
      const group = new GroupWorkload('the-group', {
        history,
        clients,
        topic: 'grouped',
        partitions: 1,
        fromBeginning: true,
      })
      const workloads = new Workloads()
      await workloads.start(group)
      const {operations} = history
      await until(async () => operations.some(o => o.do === 'committed' && o.offset === 3) || undefined, {
        what: 'an answer of 3',
        withinMs: 20_000,
      })
      await workloads.stop(group)
      await workloads.finalRead(5_000)
      expect(operations.filter(o => o.do === 'commit').at(-1)).toMatchObject({
        offset: 3,
        result: 'ok',
        group: 'the-group',
      })
      expect(operations.at(-1)).toMatchObject({do: 'committed', offset: 3, result: 'ok'})
      const read = operations.filter(o => o.do === 'read').flatMap(o => o.records ?? [])
      expect(read.map(r => r.value)).toEqual(['a', 'b', 'c'])
      const {questions, anomalies} = readHistory(operations)
      expect(questions.groupOffsets).toBeGreaterThan(0)
      expect(anomalies.filter(a => a.kind === 'group-offset-regress')).toEqual([])
      expect(readHistoryFile(join(dir, 'history.jsonl')).map(o => [o.do, o.offset])).toEqual(
        operations.map(o => [o.do, o.offset]),
      )
    } finally {
      await clients.closeAll()
      history.close()
    }
  })

  it('a member whose connection is gone before it has asked for the topic begins anew', async () => {
    const made: string[] = []
    const consumer = async () => {
      const number = made.push('connected')
      return {
        on: () => undefined,
        subscribe: async () => {
          if (number === 1) throw new Error('Broker not connected')
        },
        run: async () => {
          made[number - 1] = 'runs'
        },
        disconnect: async () => {
          made[number - 1] = 'closed'
        },
        pause: () => undefined,
      }
    }
    const admin = async () => ({fetchOffsets: async () => [{partitions: []}]})
    const history = new HistoryFile(join(dir, 'history.jsonl'), () => performance.now())
    const clients = {consumer, admin, drop: async () => undefined} as unknown as KafkaClients
    const group = new GroupWorkload('g', {history, clients, topic: 't', partitions: 1, fromBeginning: true})
    try {
      await group.setup()
      expect(made).toEqual(['closed', 'runs'])
    } finally {
      history.close()
    }
  })
})
