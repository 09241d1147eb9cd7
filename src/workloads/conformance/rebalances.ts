import type {NodeId} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'
import {askCoordinator, ClassicConsumer, type Consumer, NewConsumer, REBALANCE_MS, SESSION_MS} from './consumer.ts'
import {ConformanceGroup} from './consumer-group.ts'
import type {ConformanceTarget} from './target.ts'
import {addPartitions, createTopic} from './topics.ts'

/** Kafka requires this version of KIP-848 members. */
const OFFSET_COMMIT = {...CALLS.OffsetCommit, version: 9}
const ACTIONS = 14
const MEMBERS_MAX = 5

/**
 * Members of both protocols join and leave one group in a seeded random order, and its coordinator is killed once. One
 * KIP-848 member stays throughout, so the coordinator computes the assignments.
 */
export async function joinAndLeave(
  client: CheckingClient,
  target: ConformanceTarget,
  assignor: 'uniform' | 'range',
): Promise<void> {
  const {nodes, random, topic} = target
  const topics = [topic, `${topic}-too`]
  await createTopic(client, topics[1])
  // Members that name no assignor get `uniform`.
  const group = await ConformanceGroup.of(
    client,
    topics,
    assignor === 'range' ? assignor : oneOf(random, [null, assignor]),
  )
  const actions = new GroupActions(group, target)
  const first = await group.join(actions.newConsumer())
  const killedAt = ACTIONS / 2 + random.below(ACTIONS / 2)
  let killed: NodeId | undefined
  for (let n = 0; n < ACTIONS; n++) {
    const others = group.members.filter(member => member !== first)
    const isJoin = others.length === 0 || (group.members.length < MEMBERS_MAX && random.below(3) === 0)
    const did = await (isJoin ? actions.join() : actions.applyRandom(oneOf(random, others), killed === undefined))
    // The next action may happen in the middle of a rebalance.
    if (random.below(2) === 0) await group.round()
    if (n === killedAt) killed = await group.killCoordinator(nodes)
    if (random.below(3) > 0) await group.balance(did)
  }
  await actions.restartStatic()
  await group.balance('all that has happened')
  await commit(group, first)
  // `first` leaves last, or Kafka would downgrade the group.
  for (const member of group.members.toReversed()) await member.leave()
  const {groupState, members} = await group.describe()
  client.expectEqual('the group that all have left', [groupState, members], ['Empty', []])
  await remove(group)
  if (killed !== undefined) await nodes.start(killed)
}

/** The actions on a group. Each resolves to its description. */
class GroupActions {
  readonly #group: ConformanceGroup
  readonly #random: ConformanceTarget['random']
  #made = 0

  constructor(group: ConformanceGroup, {random}: ConformanceTarget) {
    this.#group = group
    this.#random = random
  }

  newConsumer(): NewConsumer {
    const {assignor} = this.#group
    const wants = {...this.#drawn(), assignor, byPattern: this.#random.below(3) === 0}
    return new NewConsumer(this.#group, {...wants, id: `consumer-${this.#made}`})
  }

  #drawn(): {instanceId: string | null; topics: readonly string[]} {
    return {instanceId: oneOf(this.#random, [null, `instance-${++this.#made}`]), topics: this.#topics()}
  }

  #topics(): readonly string[] {
    const all = [...this.#group.topics.keys()]
    return oneOf(this.#random, [all, all, all.slice(0, 1), all.slice(1)])
  }

  async join(): Promise<string> {
    const isNew = this.#random.below(3) > 0
    const member = isNew
      ? this.newConsumer()
      : new ClassicConsumer(this.#group, {...this.#drawn(), isEager: this.#random.below(2) === 0})
    await this.#group.join(member)
    return `${member.id} joined`
  }

  /** Runs with every seed: a static member of each protocol joins and is restarted. */
  async restartStatic(): Promise<void> {
    const group = this.#group
    const topics = [...group.topics.keys()]
    const options = {id: 'static', instanceId: 'static-new', topics, assignor: group.assignor, byPattern: false}
    await this.#restart(await group.join(new NewConsumer(group, options)))
    await this.#restart(
      await group.join(new ClassicConsumer(group, {instanceId: 'static-classic', topics, isEager: false})),
    )
  }

  /** Applies a random action to a member. `allRun`: no node is down. */
  applyRandom(member: Consumer, allRun: boolean): Promise<string> {
    const actions = [() => this.#leave(member), () => this.#subscribe(member), () => this.#crash(member)]
    if (member instanceof NewConsumer) actions.push(() => this.#loseResponse(member))
    if (member.instanceId !== null) actions.push(() => this.#restart(member))
    if (allRun) actions.push(() => this.#addPartition())
    return oneOf(this.#random, actions)()
  }

  async #leave(member: Consumer): Promise<string> {
    this.#group.forget(member)
    await member.leave()
    return `${member.id} left`
  }

  async #subscribe(member: Consumer): Promise<string> {
    member.subscribe(this.#topics())
    return `${member.id} subscribed to ${member.topics.join(' ')}`
  }

  async #loseResponse(member: NewConsumer): Promise<string> {
    member.loseNextResponse()
    return `${member.id} lost a response`
  }

  /** A crashed member is removed when its session expires, and no earlier. */
  async #crash(member: Consumer): Promise<string> {
    const group = this.#group
    const {clock} = group.client.kafka
    await group.balance(`all before ${member.id} vanishes`)
    const sessionMs = group.client.timeout(SESSION_MS)
    // Sessions expire in wall time, even when the client's own limits are stretched.
    const goneMs = clock.wallMs()
    group.forget(member)
    await group.balance(`${member.id} vanished`, sessionMs)
    const tookMs = Math.round(clock.wallMs() - goneMs)
    if (tookMs < sessionMs / 2)
      throw new ConformanceFailure(`${member.id} is removed after ${tookMs} ms of its session`)
    return `${member.id} vanished`
  }

  /** The restarted static member gets its partitions back, and its predecessor is fenced. */
  async #restart(member: Consumer): Promise<string> {
    const group = this.#group
    const {client: asker} = group
    await group.balance(`all before ${member.id} is restarted`)
    const {epoch, instanceId, reads} = member
    group.forget(member)
    const next = member instanceof NewConsumer ? await this.#succeed(member) : await this.#succeedClassic(member)
    asker.expectEqual(`the partitions of ${instanceId} after its restart`, [...next.reads].sort(), [...reads].sort())
    asker.expectEqual(`the epoch of ${instanceId} after its restart`, `${next.epoch}`, `${epoch}`)
    return `${instanceId} was restarted`
  }

  async #succeed(former: NewConsumer): Promise<Consumer> {
    const group = this.#group
    const {instanceId, options, topics} = former
    const next = new NewConsumer(group, {...options, topics, id: `consumer-${++this.#made}`})
    group.client.expectEqual(`a second ${instanceId}`, (await next.beat()).errorCode, KafkaError.UNRELEASED_INSTANCE_ID)
    await former.leave(true)
    await group.join(next)
    group.client.expectEqual(`the former ${instanceId}`, (await former.beat()).errorCode, KafkaError.FENCED_INSTANCE_ID)
    return next
  }

  async #succeedClassic(former: ClassicConsumer): Promise<Consumer> {
    const group = this.#group
    const next = await group.join(new ClassicConsumer(group, {...former.options, topics: former.topics}))
    group.client.expectEqual(`the former ${former.instanceId}`, await former.beat(), KafkaError.FENCED_INSTANCE_ID)
    return next
  }

  async #addPartition(): Promise<string> {
    const {client: asker, topics} = this.#group
    const [name, topic] = oneOf(this.#random, [...topics])
    asker.expectEqual(`one more partition of ${name}`, await addPartitions(asker, {name, count: ++topic.partitions}), 0)
    return `${name} got another partition`
  }
}

/**
 * A KIP-848 member upgrades a classic group, then sends invalid requests. Its removal downgrades the group again. The
 * coordinator is killed under one of the two protocols.
 */
export async function changeProtocol(client: CheckingClient, {nodes, random, topic}: ConformanceTarget): Promise<void> {
  const group = await ConformanceGroup.of(client, [topic], null)
  const wants = {instanceId: oneOf(random, [null, 'classic']), topics: [topic]}
  const classic = await group.join(new ClassicConsumer(group, {...wants, isEager: random.below(2) === 0}))
  await group.balance('a classic member joined')
  const options = {id: 'newcomer', instanceId: null, topics: [topic], assignor: null, byPattern: false}
  await sendInvalidJoins(new NewConsumer(group, options), client)
  const newcomer = await group.join(new NewConsumer(group, options))
  await group.balance('a member with the new protocol joined')
  await commit(group, newcomer)
  await commit(group, classic)
  await sendInvalidHeartbeats(client, newcomer, classic)
  let killed = random.below(2) === 0 ? await failOverCoordinator(group, nodes) : undefined
  await hang(group, await group.join(new ClassicConsumer(group, {...wants, instanceId: null, isEager: false})), classic)
  await hang(group, newcomer, classic)
  client.expectEqual(
    'the group is a classic one again',
    (await group.describe()).errorCode,
    KafkaError.GROUP_ID_NOT_FOUND,
  )
  killed ??= await failOverCoordinator(group, nodes)
  await commit(group, classic)
  await classic.leave()
  await remove(group)
  if (killed !== undefined) await nodes.start(killed)
}

/** The next coordinator keeps the same members, epochs and assignments. */
async function failOverCoordinator(
  group: ConformanceGroup,
  nodes: ConformanceTarget['nodes'],
): Promise<NodeId | undefined> {
  const killed = await group.killCoordinator(nodes)
  group.client.expectEqual('a rebalance under the next coordinator', await group.round(), false)
  await group.balance('the coordinator died')
  return killed
}

async function sendInvalidJoins(nonMember: NewConsumer, client: CheckingClient): Promise<void> {
  const {INVALID_REQUEST} = KafkaError
  const wrong: Array<[differs: object, right: number]> = [
    [{groupId: ''}, INVALID_REQUEST],
    [{memberId: ''}, INVALID_REQUEST],
    [{instanceId: ''}, INVALID_REQUEST],
    [{rackId: ''}, INVALID_REQUEST],
    [{memberEpoch: -2}, INVALID_REQUEST],
    [{memberEpoch: -3}, INVALID_REQUEST],
    [{rebalanceTimeoutMs: -1}, INVALID_REQUEST],
    [{topicPartitions: null}, INVALID_REQUEST],
    [{subscribedTopicNames: null}, INVALID_REQUEST],
    [{serverAssignor: 'dice'}, KafkaError.UNSUPPORTED_ASSIGNOR],
    [{subscribedTopicRegex: '('}, KafkaError.INVALID_REGULAR_EXPRESSION],
    [{memberEpoch: 1}, KafkaError.GROUP_ID_NOT_FOUND],
    [{memberEpoch: -1}, KafkaError.GROUP_ID_NOT_FOUND],
  ]
  for (const [overrides, expected] of wrong)
    client.expectEqual(
      `a first heartbeat with ${JSON.stringify(overrides)}`,
      (await nonMember.beat(overrides)).errorCode,
      expected,
    )
}

async function sendInvalidHeartbeats(
  client: CheckingClient,
  newcomer: NewConsumer,
  classic: ClassicConsumer,
): Promise<void> {
  const {FENCED_MEMBER_EPOCH, ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID} = KafkaError
  const ofNew = async (overrides: object): Promise<number> => (await newcomer.beat(overrides)).errorCode
  client.expectEqual(
    'an epoch that is yet to come',
    await ofNew({memberEpoch: newcomer.epoch + 1}),
    FENCED_MEMBER_EPOCH,
  )
  // Kafka would convert that member to the new protocol.
  if (client.differs('strict-validation'))
    client.expectEqual('the id of a classic member', await ofNew({memberId: classic.id}), UNKNOWN_MEMBER_ID)
  const asNew = {memberId: newcomer.id, groupInstanceId: null}
  client.expectEqual('a classic heartbeat of the other protocol', await classic.beat(asNew), UNKNOWN_MEMBER_ID)
  client.expectEqual('a generation to come', await classic.beat({generationId: classic.epoch + 1}), ILLEGAL_GENERATION)
}

/**
 * The member hangs but keeps sending heartbeats while `other` joins. It keeps its partitions until it is removed after
 * its rebalance timeout.
 */
async function hang(group: ConformanceGroup, member: Consumer, other: Consumer): Promise<void> {
  const {client: asker} = group
  other.subscribe([])
  await group.balance(`${other.id} gave up its topics`)
  other.subscribe(member.topics)
  group.forget(member)
  const isOver = asker.deadline(2 * asker.timeout(REBALANCE_MS))
  for (let n = 0; !isOver(); n++) {
    await group.round()
    if (n === 0) asker.expectEqual('a group in a rebalance', (await group.describe()).groupState, 'Reconciling')
    const errorCode = member instanceof NewConsumer ? (await member.beat()).errorCode : await member.beat()
    // Without its last KIP-848 member, the group may already be a classic one.
    const isDowngraded = member instanceof NewConsumer && errorCode === KafkaError.GROUP_ID_NOT_FOUND
    if (errorCode === KafkaError.UNKNOWN_MEMBER_ID || isDowngraded) return group.balance(`${member.id} was removed`)
    group.readsAlone(member)
    await asker.kafka.pause(100)
  }
  throw new ConformanceFailure(`${member.id} hangs for twice its rebalance timeout, and is still a member`)
}

/** An older epoch is valid only for a partition that the member has owned since then (KIP-1251). */
async function commit(group: ConformanceGroup, member: Consumer): Promise<void> {
  const {client: asker, groupId} = group
  const [name] = member.topics
  const committed = async (epoch: number, committedOffset: number): Promise<number> => {
    const identity = {
      groupId,
      memberId: member.id,
      groupInstanceId: member.instanceId,
      generationIdOrMemberEpoch: epoch,
    }
    const topics = [{name, partitions: [{partitionIndex: 0, committedOffset}]}]
    return (await askCoordinator(group, OFFSET_COMMIT, {...identity, topics})).topics[0].partitions[0].errorCode
  }
  const stale = member instanceof NewConsumer ? KafkaError.STALE_MEMBER_EPOCH : KafkaError.ILLEGAL_GENERATION
  asker.expectEqual(`a commit of ${member.id}`, await committed(member.epoch, member.epoch), 0)
  asker.expectEqual(`a commit of ${member.id} with a future epoch`, await committed(member.epoch + 1, 99), stale)
  if (!member.reads.has(`${name}/0`))
    asker.expectEqual(`a commit of ${member.id} with the epoch before`, await committed(member.epoch - 1, 99), stale)
  const {topics} = await askCoordinator(group, CALLS.OffsetFetch, {groupId, topics: [{name, partitionIndexes: [0]}]})
  asker.expectEqual(
    `what ${member.id} has committed`,
    `at ${topics[0].partitions[0].committedOffset}`,
    `at ${member.epoch}`,
  )
}

async function remove(group: ConformanceGroup): Promise<void> {
  const {client: asker, groupId} = group
  const {results} = await askCoordinator(group, CALLS.DeleteGroups, {groupsNames: [groupId]})
  asker.expectEqual('the deletion of the group', results[0]?.errorCode, 0)
  asker.expectEqual('the deleted group', (await group.describe()).errorCode, KafkaError.GROUP_ID_NOT_FOUND)
}
