import type {NodeId} from '../../base/ids.ts'
import type {KafkaConnection} from '../../protocol/client/connection.ts'
import type {Coordinator} from '../../protocol/client/coordinator.ts'
import {GROUP} from '../../protocol/kafka/config-resources.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'
import {
  askCoordinator,
  type Consumer,
  type KnownGroup,
  NewConsumer,
  partitionsIn,
  partitionsOf,
  SESSION_MS,
} from './consumer.ts'
import {coordinatorOf, nextCoordinatorOf} from './coordinator.ts'
import type {Nodes} from './target.ts'

const POLL_EVERY_MS = 20
/** A rebalance is a few rounds of heartbeats, and each of them may be a write. */
const BALANCED_MS = 2_000
/** Kafka resolves regular expressions at most this often. */
const REGEX_REFRESH_MS = 10_000

/**
 * A consumer group whose assignments the client tracks. Two properties must always hold: no partition is ever owned by
 * two members, and each member soon has its fair share.
 */
export class ConformanceGroup implements KnownGroup {
  readonly client: CheckingClient
  readonly groupId: string
  readonly topics = new Map<string, {id: string; partitions: number}>()
  /** Null: Kafka's default, `uniform`. */
  readonly assignor: string | null
  members: Consumer[] = []
  #coordinator: Coordinator

  private constructor(client: CheckingClient, groupId: string, assignor: string | null, coordinator: Coordinator) {
    this.client = client
    this.groupId = groupId
    this.assignor = assignor
    this.#coordinator = coordinator
  }

  static async of(
    client: CheckingClient,
    topics: readonly string[],
    assignor: string | null,
  ): Promise<ConformanceGroup> {
    const groupId = `readers-of-${topics[0]}`
    const configs = [{name: 'consumer.session.timeout.ms', configOperation: 0, value: `${client.timeout(SESSION_MS)}`}]
    const resources = [{resourceType: GROUP, resourceName: groupId, configs}]
    const {responses} = await client.ask(CALLS.IncrementalAlterConfigs, {resources})
    client.expectEqual('the session timeout of a group is set', responses[0]?.errorCode, 0)
    const group = new ConformanceGroup(client, groupId, assignor, await coordinatorOf(client, 'group', groupId))
    const found = await client.ask(CALLS.Metadata, {topics: topics.map(name => ({name}))})
    for (const name of topics)
      for (const {partitions, topicId} of found.topics.filter(topic => topic.name === name))
        group.topics.set(name, {id: topicId, partitions: partitions.length})
    return group
  }

  get coordinator(): KafkaConnection {
    return this.#coordinator.connection
  }

  /** The member polls at once. */
  async join<C extends Consumer>(member: C): Promise<C> {
    this.members.push(member)
    await this.#poll(member)
    return member
  }

  /** Stops tracking a member, whether or not the coordinator knows that it is gone. */
  forget(member: Consumer): void {
    this.members = this.members.filter(other => other !== member)
  }

  /** Polls each member once. Returns false if nothing changed. */
  async round(): Promise<boolean> {
    let hasChanged = false
    for (const member of this.members) hasChanged = (await this.#poll(member)) || hasChanged
    return hasChanged
  }

  async #poll(member: Consumer): Promise<boolean> {
    const hasChanged = await member.poll()
    this.readsAlone(member)
    return hasChanged
  }

  /** Fails if another member owns one of its partitions. */
  readsAlone(member: Consumer): void {
    for (const other of this.members) {
      const shared = other === member ? undefined : [...member.reads].find(partition => other.reads.has(partition))
      if (shared) throw new ConformanceFailure(`${shared} is read by both ${member.id} and ${other.id}`)
    }
  }

  /** Polls until each member has its share and the coordinator agrees. `moreMs`: extra time for a timeout to expire. */
  async balance(after: string, moreMs = 0): Promise<void> {
    const isOver = this.client.deadline(
      BALANCED_MS + moreMs + (this.client.differs('linearizable-metadata') ? 0 : REGEX_REFRESH_MS),
    )
    for (;;) {
      const wrong = (await this.round()) ? 'the members do not come to rest' : await this.#whyUnbalanced()
      if (wrong === undefined) return
      if (isOver()) throw new ConformanceFailure(`after ${after}: ${wrong}`)
      await this.client.kafka.pause(moreMs > 0 ? 5 * POLL_EVERY_MS : POLL_EVERY_MS)
    }
  }

  async #whyUnbalanced(): Promise<string | undefined> {
    const read = this.members.flatMap(member => [...member.reads]).sort()
    const wanted = partitionsOf(this, [...new Set(this.members.flatMap(member => member.topics))]).sort()
    if (read.join() !== wanted.join()) return `the members read ${read.join(' ')}, and want ${wanted.join(' ')}`
    const [said, expected] = [await this.#described(), ['Stable', ...this.#known()]].map(all => all.join('; '))
    if (said !== expected) return `the coordinator knows ${said} instead of ${expected}`
    return this.members.flatMap(one => this.members.flatMap(other => this.#unfair(one, other) ?? []))[0]
  }

  /** `range` balances each topic separately; `uniform` balances all topics that both members subscribe to. */
  #unfair(one: Consumer, other: Consumer): string | undefined {
    const unwanted = [...one.reads].find(partition => !partitionsOf(this, one.topics).includes(partition))
    if (unwanted) return `${one.id} reads ${unwanted}, which it does not want`
    const common = one.topics.filter(topic => other.topics.includes(topic))
    const areAlike = common.length === one.topics.length && common.length === other.topics.length
    for (const topics of this.assignor === 'range' ? common.map(topic => [topic]) : areAlike ? [common] : []) {
      const [more, fewer] = [one, other].map(m => partitionsOf(this, topics).filter(p => m.reads.has(p)).length)
      if (more > fewer + 1) return `of ${topics.join(' ')}, ${one.id} reads ${more} partitions and ${other.id} ${fewer}`
    }
    return undefined
  }

  get #isClassic(): boolean {
    return !this.members.some(member => member instanceof NewConsumer)
  }

  #known(): string[] {
    const epochOf = (member: Consumer): number | undefined => (this.#isClassic ? undefined : member.epoch)
    return this.members.map(m => formatMember(m.id, m.instanceId, epochOf(m), m.reads)).sort()
  }

  /** The state of the group, then its members. */
  async #described(): Promise<string[]> {
    if (this.#isClassic) {
      const [{groupState, members}] = (await askCoordinator(this, CALLS.DescribeGroups, {groups: [this.groupId]}))
        .groups
      const each = members.map(m =>
        formatMember(m.memberId, m.groupInstanceId, undefined, partitionsIn(m.memberAssignment)),
      )
      return [groupState, ...each.sort()]
    }
    const {groupState, members} = await this.describe()
    const each = members.map(({assignment, instanceId, memberEpoch, memberId}) => {
      const reads = assignment.topicPartitions.flatMap(t => t.partitions.map(p => `${t.topicName}/${p}`))
      return formatMember(memberId, instanceId, memberEpoch, reads)
    })
    return [groupState, ...each.sort()]
  }

  /** Sends ConsumerGroupDescribe. */
  async describe() {
    return (await askCoordinator(this, CALLS.ConsumerGroupDescribe, {groupIds: [this.groupId]})).groups[0]
  }

  /**
   * Kills the coordinator's node and finds the next one. Returns the killed node; kills none if that would leave the
   * group without a coordinator.
   */
  async killCoordinator(nodes: Nodes): Promise<NodeId | undefined> {
    const {replicas} = await this.client.partition('__consumer_offsets', 0)
    if (replicas.length < 3) return undefined
    const {node} = this.#coordinator
    await nodes.kill(node)
    this.#coordinator = await nextCoordinatorOf(this.client, 'group', this.groupId)
    return node
  }
}

function formatMember(id: string, instanceId: string | null, epoch: number | undefined, reads: Iterable<string>) {
  const of = [instanceId === null ? [] : `instance ${instanceId}`, epoch === undefined ? [] : `epoch ${epoch}`].flat()
  return `${[id, ...of].join(', ')}: ${[...reads].sort().join(' ')}`
}
