import {BROKER, TOPIC} from '../../protocol/kafka/config-resources.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {CheckingClient} from './client.ts'
import {RETENTION_MS} from './topics.ts'

const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3]

/** Alters the configs of a topic from `createTopic`, and reads them from every broker. */
export async function changeConfigs(client: CheckingClient, topic: string): Promise<void> {
  const shown = async (name: string, node = client.nodes[0]): Promise<unknown> => {
    const resources = [{resourceType: TOPIC, resourceName: topic, configurationKeys: [name]}]
    const {results} = await client.ask(CALLS.DescribeConfigs, {resources}, client.to(node))
    return results[0]?.configs.map(c => `${c.name}=${c.value} of ${c.configSource}`).join()
  }
  const alter = async (...steps: Array<[name: string, configOperation: number, value: string | null]>) => {
    const configs = steps.map(([name, configOperation, value]) => ({name, configOperation, value}))
    const resources = [{resourceType: TOPIC, resourceName: topic, configs}]
    return (await client.ask(CALLS.IncrementalAlterConfigs, {resources})).responses[0]?.errorCode
  }
  const wrong: Array<[step: [string, number, string | null], right: number]> = [
    [['colour', SET, 'red'], KafkaError.INVALID_CONFIG],
    [['cleanup.policy', SET, 'burn'], KafkaError.INVALID_CONFIG],
    [['cleanup.policy', SET, null], KafkaError.INVALID_REQUEST],
    [['retention.ms', APPEND, '1'], KafkaError.INVALID_CONFIG],
  ]
  // Kafka fails on an unknown operation with an internal error.
  if (client.differs('strict-validation'))
    for (const operation of [4, -1]) wrong.push([['retention.ms', operation, '1'], KafkaError.INVALID_REQUEST])
  for (const [step, expected] of wrong) client.expectEqual(`configuration ${step}`, await alter(step), expected)
  const twice = await alter(['retention.ms', SET, '1'], ['retention.ms', SET, '2'])
  client.expectEqual('a configuration named twice', twice, KafkaError.INVALID_REQUEST)
  client.expectEqual('retention.ms as it was made', await shown('retention.ms'), `retention.ms=${RETENTION_MS} of 1`)
  const changed = await alter(['retention.ms', DELETE, null], ['cleanup.policy', APPEND, 'compact'])
  client.expectEqual('a change of configurations', changed, 0)
  for (const node of client.nodes) {
    await client.expectEventually(
      `cleanup.policy by n${node}`,
      () => shown('cleanup.policy', node),
      'cleanup.policy=delete,compact of 1',
    )
    await client.expectEventually(
      `retention.ms by n${node}`,
      () => shown('retention.ms', node),
      'retention.ms=604800000 of 5',
    )
  }
  client.expectEqual('a word taken from a list', await alter(['cleanup.policy', SUBTRACT, 'compact']), 0)
  await replaceConfigs(client, topic)
  for (const node of client.nodes) {
    const size = 'max.message.bytes=300 of 1'
    await client.expectEventually(
      `cleanup.policy replaced, by n${node}`,
      () => shown('cleanup.policy', node),
      'cleanup.policy=delete of 5',
    )
    await client.expectEventually(`max.message.bytes by n${node}`, () => shown('max.message.bytes', node), size)
  }
}

/** AlterConfigs resets every omitted config to its default. */
async function replaceConfigs(client: CheckingClient, topic: string): Promise<void> {
  const alter = async (resourceType: number, resourceName: string, more = {}): Promise<number | undefined> => {
    const configs = [{name: 'max.message.bytes', value: '300'}]
    const request = {resources: [{resourceType, resourceName, configs}], ...more}
    return (await client.ask(CALLS.AlterConfigs, request)).responses[0]?.errorCode
  }
  client.expectEqual('configurations of no topic', await alter(TOPIC, 'nowhere'), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  client.expectEqual('configurations of no broker', await alter(BROKER, '99'), KafkaError.INVALID_REQUEST)
  client.expectEqual('configurations of something else', await alter(9, topic), KafkaError.INVALID_REQUEST)
  client.expectEqual('all configurations of a topic', await alter(TOPIC, topic), 0)
  const {configResources} = await client.ask(CALLS.ListConfigResources, {resourceTypes: [BROKER]})
  const brokers = configResources.map(r => Number(r.resourceName)).sort()
  client.expectEqual('brokers with configurations', brokers, [...client.nodes].sort())
  const [one, other] = client.nodes
  const resources = [one, other].map(n => ({resourceType: BROKER, resourceName: `${n}`, configurationKeys: null}))
  const {results} = await client.ask(CALLS.DescribeConfigs, {resources}, client.to(one))
  const codes = results.map(r => r.errorCode)
  client.expectEqual(
    'configurations of this broker and another',
    codes,
    [0, KafkaError.INVALID_REQUEST].slice(0, codes.length),
  )
}
