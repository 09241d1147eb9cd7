import {Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll} from 'vitest'
import {Nodes} from '../helpers/nodes.ts'

export const WITHIN_MS = 60_000
export let nodes: Nodes
export let kafka: Kafka

beforeAll(async () => {
  nodes = await Nodes.create()
  await nodes.startAll()
  await nodes.leader()
  const retry = {initialRetryTime: 30, maxRetryTime: 500, retries: 60}
  kafka = new Kafka({brokers: nodes.bootstrap, logLevel: logLevel.NOTHING, retry})
}, 120_000)

afterAll(() => nodes.remove())
