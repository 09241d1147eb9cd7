import {afterEach, describe, expect, it} from 'vitest'
import {KafkaError} from '../../src/protocol/kafka/errors.ts'
import {Nodes, until} from '../helpers/nodes.ts'
import {ask} from './kafka-port.setup.ts'

describe('the Kafka port of real nodes', {timeout: 60_000}, () => {
  let nodes: Nodes | undefined

  afterEach(() => nodes?.remove())

  it('a topic whose logs would take the last descriptors is refused; as many as are taken survive a restart', async () => {
    nodes = await Nodes.create({count: 1})
    nodes.openFilesMax = 400
    await nodes.startAll()
    await nodes.leader()
    const {port} = nodes.config(1).kafka
    const create = async (name: string, numPartitions: number) => {
      const topics = [{name, numPartitions, replicationFactor: 1}]
      return (await ask(port, 'CreateTopics', {topics, timeoutMs: 20_000}, 5))?.topics[0]
    }
    expect(await create('fits', 260)).toMatchObject({errorCode: 0})
    expect(await create('more', 200)).toMatchObject({
      errorCode: KafkaError.POLICY_VIOLATION,
      errorMessage: 'n1 would hold 460 replicas; 400 open files (ulimit -n) are enough for 270',
    })
    expect(await nodes.end(1, 'SIGTERM')).toBe(0)
    await nodes.startAll()
    const leads = async (): Promise<number | undefined> => (await nodes?.state(1))?.groups.filter(g => g.serving).length
    await until(async () => ((await leads()) === 261 ? true : undefined), {what: 'all are led', withinMs: 30_000})
  })
})
