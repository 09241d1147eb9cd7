import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import {groupAddress, groupName, type NodeId} from '../../../base/ids.ts'
import type {Clock} from '../../../base/io/ports.ts'
import type {BrokerView, MetadataView, PartitionView, QuorumView, TopicView} from '../backend.ts'
import type {Group} from '../group/group.ts'
import type {PartitionReplica} from '../partition/partition.ts'
import type {Leaders} from '../peers/leaders.ts'
import {FirstLeaders} from './first-leaders.ts'
import type {MetadataImage, Topic} from './image.ts'

/** Resolves partition leaders lazily, because Produce needs only the configs. */
class LazyTopicView implements TopicView {
  readonly name: string
  readonly id: string
  readonly configs: TopicView['configs']
  readonly #find: () => PartitionView[]
  #found: PartitionView[] | undefined

  constructor({name, id, configs}: Topic, find: () => PartitionView[]) {
    this.name = name
    this.id = id
    this.configs = configs
    this.#find = find
  }

  get partitions(): PartitionView[] {
    this.#found ??= this.#find()
    return this.#found
  }
}

/** The metadata as clients see it, with the leaders that are known here. */
export class ImageView implements MetadataView {
  readonly #config: NodeConfig
  readonly #image: MetadataImage
  readonly #leaders: Leaders
  readonly #replica: (topic: string, partition: number) => PartitionReplica | undefined
  readonly #group: () => Group | undefined
  readonly #firstLeaders: FirstLeaders

  constructor(
    clock: Clock,
    config: NodeConfig,
    image: MetadataImage,
    leaders: Leaders,
    replica: (topic: string, partition: number) => PartitionReplica | undefined,
    group: () => Group | undefined,
  ) {
    this.#config = config
    this.#image = image
    this.#leaders = leaders
    this.#replica = replica
    this.#group = group
    this.#firstLeaders = new FirstLeaders(
      clock,
      (topic, partition) => this.#isLed(topic, partition),
      () => this.alive(),
    )
  }

  /** Call when a node has announced its leaderships. */
  leadersChanged(): void {
    this.#firstLeaders.leadersChanged()
  }

  async led(name: string, withinMs?: number): Promise<void> {
    const topic = this.#image.topics.get(name)
    if (topic) await this.#firstLeaders.wait(topic, withinMs)
  }

  /** Only a leader's own announcement counts: a follower may know a leader that has committed nothing yet. */
  #isLed(topic: Topic, partition: number): boolean {
    if (this.#replica(topic.name, partition)?.leading) return true
    const announced = this.#leaders.of(groupAddress(groupName(topic.name, partition), topic.id))
    return announced !== undefined && this.#leaders.alive(announced.node)
  }

  brokers(): BrokerView[] {
    const {node, kafka, peers, voters, observers = []} = this.#config
    const first = [...voters, ...observers]
    const known = new Map<NodeId, BrokerView>()
    // The first nodes of a cluster are shown before they register; those that leave are shown until others have
    // taken over.
    for (const {node: id, kafka: at} of [{node, kafka}, ...peers])
      if (first.includes(id) || this.#image.retired.has(id)) known.set(id, {node: id, host: at.host, port: at.port})
    for (const broker of this.#image.brokers.values())
      known.set(broker.node, {node: broker.node, host: broker.host, port: broker.port})
    return [...known.values()].sort((a, b) => a.node - b.node)
  }

  alive(): ReadonlySet<NodeId> {
    const alive = new Set<NodeId>([this.#config.node])
    for (const peer of this.#config.peers) if (this.#leaders.alive(peer.node)) alive.add(peer.node)
    return alive
  }

  controller(): NodeId {
    return this.#group()?.raft.leader ?? 0
  }

  quorum(): QuorumView | undefined {
    const group = this.#group()
    const replicas = group?.replicasSeen()
    if (!group || !replicas) return undefined
    const seen = replicas.map(r => ({
      ...r,
      directoryId: this.#image.brokers.get(r.node)?.directoryId ?? '0'.repeat(32),
    }))
    return {
      leader: this.#config.node,
      epoch: group.term,
      highWatermark: group.raft.commit + 1,
      voters: seen.filter(r => group.voters.includes(r.node)),
      observers: seen.filter(r => !group.voters.includes(r.node)),
    }
  }

  topic(name: string): TopicView | undefined {
    const topic = this.#image.topics.get(name)
    return topic && this.#view(topic)
  }

  topicById(id: string): TopicView | undefined {
    const topic = this.#image.topicsById.get(id)
    return topic && this.#view(topic)
  }

  *topics(): Iterable<TopicView> {
    for (const topic of this.#image.topics.values()) yield this.#view(topic)
  }

  caughtUp(): Promise<boolean> {
    return this.#group()?.readable() ?? Promise.resolve(false)
  }

  current(): boolean {
    const group = this.#group()
    return group !== undefined && group.raft.leader !== 0 && group.applied >= group.raft.commit
  }

  #view(topic: Topic): TopicView {
    return new LazyTopicView(topic, () => {
      const alive = this.alive()
      return topic.replicas.map((replicas, partition) => this.#partition(topic, partition, replicas, alive))
    })
  }

  #partition(topic: Topic, partition: number, replicas: NodeId[], alive: ReadonlySet<NodeId>): PartitionView {
    const local = this.#replica(topic.name, partition)
    const announced = this.#leaders.of(groupAddress(groupName(topic.name, partition), topic.id))
    let leader = local?.leader ?? 0
    let epoch = local?.epoch ?? 0
    if (announced && (leader === 0 ? announced.term >= epoch : announced.term > epoch)) {
      leader = announced.node
      epoch = announced.term
    }
    const isr = local?.leading ? local.isr() : replicas.filter(r => r === leader || alive.has(r))
    const before = topic.moving?.find(([p]) => p === partition)?.[1]
    return {partition, replicas: [...replicas], leader, epoch, isr, before}
  }
}
