import {BROKER, TOPIC} from '../../formats/kafka/config-resources.ts'
import {KafkaError} from '../../formats/kafka/errors.ts'
import {CALLS} from './calls.ts'
import type {Asker} from './client.ts'
import {RETENTION_MS} from './topics.ts'

const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3]

/** Changes configurations of a topic that `createTopic` has made, and reads them from every broker. */
export async function changeConfigs(asker: Asker, topic: string): Promise<void> {
  const shown = async (name: string, node = asker.nodes[0]): Promise<unknown> => {
    const resources = [{resourceType: TOPIC, resourceName: topic, configurationKeys: [name]}]
    const {results} = await asker.ask(CALLS.DescribeConfigs, {resources}, asker.to(node))
    return results[0]?.configs.map(c => `${c.name}=${c.value} of ${c.configSource}`).join()
  }
  const alter = async (...steps: Array<[name: string, configOperation: number, value: string | null]>) => {
    const configs = steps.map(([name, configOperation, value]) => ({name, configOperation, value}))
    const resources = [{resourceType: TOPIC, resourceName: topic, configs}]
    return (await asker.ask(CALLS.IncrementalAlterConfigs, {resources})).responses[0]?.errorCode
  }
  const wrong: Array<[step: [string, number, string | null], right: number]> = [
    [['colour', SET, 'red'], KafkaError.INVALID_CONFIG],
    [['cleanup.policy', SET, 'burn'], KafkaError.INVALID_CONFIG],
    [['cleanup.policy', SET, null], KafkaError.INVALID_REQUEST],
    [['retention.ms', APPEND, '1'], KafkaError.INVALID_CONFIG],
  ]
  // Kafka fails on an unknown operation with an internal error.
  if (!asker.foreign)
    for (const operation of [4, -1]) wrong.push([['retention.ms', operation, '1'], KafkaError.INVALID_REQUEST])
  for (const [step, right] of wrong) asker.same(`configuration ${step}`, await alter(step), right)
  const twice = await alter(['retention.ms', SET, '1'], ['retention.ms', SET, '2'])
  asker.same('a configuration named twice', twice, KafkaError.INVALID_REQUEST)
  asker.same('retention.ms as it was made', await shown('retention.ms'), `retention.ms=${RETENTION_MS} of 1`)
  const changed = await alter(['retention.ms', DELETE, null], ['cleanup.policy', APPEND, 'compact'])
  asker.same('a change of configurations', changed, 0)
  for (const node of asker.nodes) {
    await asker.soon(
      `cleanup.policy by n${node}`,
      () => shown('cleanup.policy', node),
      'cleanup.policy=delete,compact of 1',
    )
    await asker.soon(`retention.ms by n${node}`, () => shown('retention.ms', node), 'retention.ms=604800000 of 5')
  }
  asker.same('a word taken from a list', await alter(['cleanup.policy', SUBTRACT, 'compact']), 0)
  await setAnew(asker, topic)
  for (const node of asker.nodes) {
    const size = 'max.message.bytes=300 of 1'
    await asker.soon(
      `cleanup.policy set anew, by n${node}`,
      () => shown('cleanup.policy', node),
      'cleanup.policy=delete of 5',
    )
    await asker.soon(`max.message.bytes by n${node}`, () => shown('max.message.bytes', node), size)
  }
}

/** Whatever is not named gets its default again. */
async function setAnew(asker: Asker, topic: string): Promise<void> {
  const alter = async (resourceType: number, resourceName: string, more = {}): Promise<number | undefined> => {
    const configs = [{name: 'max.message.bytes', value: '300'}]
    const request = {resources: [{resourceType, resourceName, configs}], ...more}
    return (await asker.ask(CALLS.AlterConfigs, request)).responses[0]?.errorCode
  }
  asker.same('configurations of no topic', await alter(TOPIC, 'nowhere'), KafkaError.UNKNOWN_TOPIC_OR_PARTITION)
  asker.same('configurations of no broker', await alter(BROKER, '99'), KafkaError.INVALID_REQUEST)
  asker.same('configurations of something else', await alter(9, topic), KafkaError.INVALID_REQUEST)
  asker.same('all configurations of a topic', await alter(TOPIC, topic), 0)
  const {configResources} = await asker.ask(CALLS.ListConfigResources, {resourceTypes: [BROKER]})
  const brokers = configResources.map(r => Number(r.resourceName)).sort()
  asker.same('brokers with configurations', brokers, [...asker.nodes].sort())
  const [one, other] = asker.nodes
  const resources = [one, other].map(n => ({resourceType: BROKER, resourceName: `${n}`, configurationKeys: null}))
  const {results} = await asker.ask(CALLS.DescribeConfigs, {resources}, asker.to(one))
  const codes = results.map(r => r.errorCode)
  asker.same('configurations of this broker and another', codes, [0, KafkaError.INVALID_REQUEST].slice(0, codes.length))
}
