// A client may ask any broker, also the one that is the last to learn of a change.
import {groupName, METADATA_GROUP, type NodeId} from '../../../base/ids.ts'
import type {Call} from '../../../protocol/client/connection.ts'
import {TOPIC} from '../../../protocol/kafka/config-resources.ts'
import {CALLS} from '../../../workloads/conformance/calls.ts'
import {ConformanceFailure} from '../../../workloads/conformance/client.ts'
import type {Drill, DrillContext} from './drill.ts'

const SLOW_SYNC_MS = 25
/** A new log takes a dozen syncs. */
const RESPONDED_MS = 1_500

export const SLOW_NODE: Drill = {
  name: 'a node with a slow disk answers with what is acknowledged',
  async play(on) {
    const {leader, followers} = await on.roles(METADATA_GROUP)
    const [slow, other] = followers
    on.setSyncs([slow], SLOW_SYNC_MS)
    const brokers = new Brokers(on, {quick: leader, slow})
    await brokers.knowNewTopics()
    await brokers.knowReassignment()
    await brokers.waitForLeaders([slow, leader, other])
  },
}

class Brokers {
  readonly #on: DrillContext
  readonly #quick: NodeId
  readonly #slow: NodeId

  constructor(on: DrillContext, {quick, slow}: {quick: NodeId; slow: NodeId}) {
    this.#on = on
    this.#quick = quick
    this.#slow = slow
  }

  #ask<Q, P>(node: NodeId, call: Call<Q, P>, request: Q): Promise<P> {
    return this.#on.client.ask(call, request, this.#on.client.to(node), RESPONDED_MS)
  }

  #create(suffix: string, brokerIds: NodeId[], timeoutMs = 0): Promise<string> {
    return this.#on.create(suffix, brokerIds, {at: this.#quick, timeoutMs})
  }

  /** The slow node is asked about a topic before it has synced the entry that creates it. */
  async knowNewTopics(): Promise<void> {
    const name = await this.#create('new', [this.#quick])
    const slow = this.#slow
    const resource = {resourceType: TOPIC, resourceName: name}
    const change = {resources: [{...resource, configs: [{name: 'retention.ms', value: '-1'}]}]}
    const more = {topics: [{name, count: 2, assignments: null}], timeoutMs: 0, validateOnly: true}
    const [, ...errors] = await Promise.all([
      this.#on.reassign(slow, name, [this.#quick]),
      this.#ask(slow, CALLS.Metadata, {topics: [{name}], allowAutoTopicCreation: false}).then(a => a.topics[0]),
      this.#ask(slow, CALLS.DescribeTopicPartitions, {topics: [{name}], cursor: null}).then(a => a.topics[0]),
      this.#ask(slow, CALLS.DescribeConfigs, {resources: [{...resource, configurationKeys: null}]}).then(
        a => a.results[0],
      ),
      this.#ask(slow, CALLS.IncrementalAlterConfigs, change).then(a => a.responses[0]),
      this.#ask(slow, CALLS.CreatePartitions, more).then(a => a.results[0]),
    ])
    const codes = errors.map(({errorCode}) => errorCode)
    this.#on.client.expectEqual(`errors of n${slow} about the new ${name}`, codes, [0, 0, 0, 0, 0])
  }

  /** A move to the slow node cannot have ended when that has just learned of it. */
  async knowReassignment(): Promise<void> {
    const name = await this.#create('moved', [this.#quick], RESPONDED_MS)
    await this.#on.reassign(this.#quick, name, [this.#slow])
    const list = async (): Promise<string[]> =>
      (await this.#ask(this.#slow, CALLS.ListPartitionReassignments, {topics: null})).topics.map(topic => topic.name)
    this.#on.client.expectEqual(`reassignments by n${this.#slow}`, await list(), [name])
    await this.#on.client.expectEventually('reassignments in the end', list, [], 2 * RESPONDED_MS)
  }

  /** The slow node is the first leader of new partitions, and the quick one is asked for them. */
  async waitForLeaders(replicas: NodeId[]): Promise<void> {
    const quick = this.#quick
    const isLed = (what: string, name: string, partition = 0): void => {
      if (!this.#on.find(this.#slow, groupName(name, partition))?.leading)
        throw new ConformanceFailure(`n${quick} answers ${what} before ${name}/${partition} has its first leader`)
    }
    const name = await this.#create('asked', replicas)
    const {client: checkingClient} = this.#on
    // Each on its own connection, so that no response waits for another.
    const beside = checkingClient.secondary.ask(
      CALLS.Metadata,
      {topics: null},
      checkingClient.secondary.to(quick),
      RESPONDED_MS,
    )
    await Promise.all([
      beside.then(() => isLed('Metadata for all topics', name)),
      this.#ask(quick, CALLS.Metadata, {topics: [{name}]}).then(() => isLed('Metadata', name)),
    ])
    const described = await this.#create('described', replicas)
    await this.#ask(quick, CALLS.DescribeTopicPartitions, {topics: [{name: described}], cursor: null})
    isLed('DescribeTopicPartitions', described)
    isLed('CreateTopics', await this.#create('awaited', replicas, RESPONDED_MS))
    const topics = [{name, count: 2, assignments: [{brokerIds: replicas}]}]
    await this.#ask(quick, CALLS.CreatePartitions, {topics, timeoutMs: RESPONDED_MS})
    isLed('CreatePartitions', name, 1)
  }
}
