import type {NodeSettings} from '../../../base/contracts/node-config.ts'
import {isTopicName, type NodeId, PARTITIONS_MAX} from '../../../base/ids.ts'
import type {Random} from '../../../base/random.ts'
import {KafkaError} from '../../../protocol/kafka/errors.ts'
import type {Configs, CreateTopic, MetadataView, Refusal, TopicView} from '../backend.ts'
import {type Attempt, CONFLICT, retryOnConflict} from './conflicts.ts'
import type {Topic} from './image.ts'
import type {MetadataMachine, NewCommand} from './machine.ts'

/** Open files that a node needs beside its logs and its peers: clients, folders being synced, Node.js itself. */
const OTHER_FILES = 128
const WITHIN_MS = 10_000

/** Handles topic requests: validates them, assigns replicas, and commits the change to the metadata. */
export class TopicChanges {
  readonly #random: Random
  readonly #settings: NodeSettings
  readonly #machine: MetadataMachine
  readonly #view: MetadataView
  readonly #openFilesMax: number

  /** `openFilesMax`: this node's limit, which the lab gives to all nodes alike. */
  constructor(
    node: {random: Random; settings: NodeSettings; openFilesMax?: number},
    machine: MetadataMachine,
    view: MetadataView,
  ) {
    this.#random = node.random
    this.#settings = node.settings
    this.#openFilesMax = node.openFilesMax ?? Number.POSITIVE_INFINITY
    this.#machine = machine
    this.#view = view
  }

  /** The nodes that may get replicas. */
  #nodes(): NodeId[] {
    return this.#view.brokers().flatMap(b => (this.#machine.image.retired.has(b.node) ? [] : [b.node]))
  }

  create(request: CreateTopic): Promise<Refusal & {topic?: TopicView}> {
    return retryOnConflict(`topic ${request.name}`, () => this.#create(request))
  }

  async #create(request: CreateTopic): Attempt<Refusal & {topic?: TopicView}> {
    const {name, configs} = request
    // The name becomes a directory, so it is validated for every caller.
    if (!isTopicName(name)) return {error: KafkaError.INVALID_TOPIC, message: `"${name}" is not a legal topic name`}
    if (this.#view.topic(name)) return {error: KafkaError.TOPIC_ALREADY_EXISTS, message: `topic ${name} exists`}
    const other = this.#machine.image.collidingWith(name)
    if (other) return colliding(name, other)
    const nodes = this.#nodes()
    const replicas = request.assignment ? manualAssignment(request.assignment, nodes) : this.#spread(request, nodes)
    if ('error' in replicas) return replicas
    const fileLimitError = this.#refusalForOpenFiles(replicas)
    if (fileLimitError) return fileLimitError
    const topicId = Array.from({length: 4}, () => this.#random.u32().toString(16).padStart(8, '0')).join('')
    if (request.validateOnly) {
      const partitions = replicas.map((r, partition) => ({partition, replicas: r, leader: 0, epoch: 0, isr: []}))
      return {error: 0, topic: {name, id: topicId, configs, partitions}}
    }
    const applied = await this.#machine.propose(
      {do: 'create-topic', topic: name, topicId, replicas, configs, alike: true, led: true, unlessLeft: true},
      WITHIN_MS,
    )
    if (!applied) return NOT_IN_TIME
    if (!applied.done && applied.why === 'changed') return CONFLICT
    if (!applied.done && applied.why === 'collides') return colliding(name, this.#machine.image.collidingWith(name))
    if (!applied.done) return {error: KafkaError.TOPIC_ALREADY_EXISTS, message: `topic ${name} exists`}
    return {error: 0, topic: this.#view.topic(name)}
  }

  #spread(request: CreateTopic, nodes: NodeId[]): NodeId[][] | Refusal {
    const partitions = request.partitions === -1 ? this.#settings['num.partitions'] : request.partitions
    const factor =
      request.replicationFactor === -1
        ? Math.min(this.#settings['default.replication.factor'], nodes.length)
        : request.replicationFactor
    if (!(partitions >= 1 && partitions <= PARTITIONS_MAX)) return tooMany(partitions)
    if (!(factor >= 1 && factor <= nodes.length))
      return {
        error: KafkaError.INVALID_REPLICATION_FACTOR,
        message: `replication factor ${factor} with ${nodes.length} nodes`,
      }
    let first = [...this.#view.topics()].length
    for (const char of request.name) first = (first * 31 + (char.codePointAt(0) ?? 0)) % 1_000_003
    return Array.from({length: partitions}, (_, p) =>
      Array.from({length: factor}, (_, r) => nodes[(first + p + r) % nodes.length]),
    )
  }

  /** Each replica keeps a file open, and a node that runs out of descriptors must exit. Undefined if these fit. */
  #refusalForOpenFiles(added: readonly NodeId[][]): Refusal | undefined {
    const capacity = this.#openFilesMax - OTHER_FILES - 2 * this.#nodes().length
    const held = new Map<NodeId, number>(added.flat().map(node => [node, 0]))
    for (const replicas of [added, ...Array.from(this.#machine.image.topics.values(), topic => topic.replicas)])
      for (const node of replicas.flat()) if (held.has(node)) held.set(node, (held.get(node) ?? 0) + 1)
    const [node, count] = [...held].find(([, count]) => count > capacity) ?? []
    if (node === undefined) return undefined
    return {
      error: KafkaError.POLICY_VIOLATION,
      message: `n${node} would hold ${count} replicas; ${this.#openFilesMax} open files (ulimit -n) are enough for ${Math.max(0, capacity)}`,
    }
  }

  async delete(name: string): Promise<Refusal> {
    const topic = this.#view.topic(name)
    if (!topic) return unknown(name)
    const applied = await this.#machine.propose({do: 'delete-topic', topic: name, topicId: topic.id}, WITHIN_MS)
    if (!applied) return NOT_IN_TIME
    return applied.done ? {error: 0} : unknown(name)
  }

  /** Grows the topic to `count` partitions. `assignment`: the replicas of each new one. */
  addPartitions(
    name: string,
    count: number,
    assignment: NodeId[][] | undefined,
    validateOnly: boolean,
  ): Promise<Refusal> {
    return retryOnConflict(`topic ${name}`, () => this.#addPartitions(name, count, assignment, validateOnly))
  }

  async #addPartitions(
    name: string,
    count: number,
    assignment: NodeId[][] | undefined,
    validateOnly: boolean,
  ): Attempt {
    await this.#view.caughtUp()
    const topic = this.#machine.image.topics.get(name)
    if (!topic) return unknown(name)
    const from = topic.replicas.length
    const has = (message: string): Refusal => ({error: KafkaError.INVALID_PARTITIONS, message})
    if (count === from) return has(`topic ${name} has ${from} partitions already`)
    if (count < from) return has(`topic ${name} has ${from} partitions, which cannot become fewer`)
    if (count > PARTITIONS_MAX) return tooMany(count)
    const nodes = this.#nodes()
    if (assignment && assignment.length !== count - from)
      return {
        error: KafkaError.INVALID_REPLICA_ASSIGNMENT,
        message: `${assignment.length} assignments for ${count - from} new partitions`,
      }
    const factor = Math.min(topic.replicas[0].length, nodes.length)
    // Continues the round-robin placement after the last partition.
    const first = nodes.indexOf(topic.replicas[from - 1][0]) + 1
    const replicas = assignment
      ? manualAssignment(new Map(assignment.entries()), nodes)
      : Array.from({length: count - from}, (_, p) =>
          Array.from({length: factor}, (_, r) => nodes[(first + p + r) % nodes.length]),
        )
    if ('error' in replicas) return replicas
    const fileLimitError = this.#refusalForOpenFiles(replicas)
    if (fileLimitError) return fileLimitError
    if (validateOnly) return {error: 0}
    return this.#commit(name, {do: 'add-partitions', topic: name, topicId: topic.id, from, replicas, unlessLeft: true})
  }

  /** `change` is called again after a concurrent change. */
  configure(name: string, change: (configs: Configs) => Configs): Promise<Refusal> {
    return retryOnConflict(`topic ${name}`, async () => {
      await this.#view.caughtUp()
      const topic = this.#machine.image.topics.get(name)
      if (!topic) return unknown(name)
      const was = {...topic.configs}
      return this.#commit(name, {do: 'configure-topic', topic: name, topicId: topic.id, was, configs: change(was)})
    })
  }

  /** Reassigns a partition. Without `to`, it cancels the current reassignment. */
  reassign(name: string, partition: number, to: NodeId[] | undefined): Promise<Refusal> {
    return retryOnConflict(`topic ${name}`, () => this.#reassign(name, partition, to))
  }

  async #reassign(name: string, partition: number, to: NodeId[] | undefined): Attempt {
    const isCurrent = await this.#view.caughtUp()
    const topic = this.#machine.image.topics.get(name)
    const was = topic?.replicas[partition]
    if (!topic || !was) return unknown(`${name}/${partition}`)
    const replicas = to ?? topic.moving?.find(([p]) => p === partition)?.[1]
    if (!replicas)
      return {error: KafkaError.NO_REASSIGNMENT_IN_PROGRESS, message: `${name}/${partition} is not being reassigned`}
    const wanted = manualAssignment(new Map([[0, replicas]]), this.#nodes())
    if ('error' in wanted) return wanted
    const forgetful = replicas.find(node => hasForgotten(topic, partition, node))
    if (forgetful !== undefined)
      return {
        error: KafkaError.INVALID_REPLICA_ASSIGNMENT,
        message: `n${forgetful} was one of the first replicas of ${name}/${partition}, on a disk that was replaced since`,
      }
    // A lagging node may know only the partition's old replicas. Its command is then rejected and recomputed.
    if (isCurrent && replicas.join() === was.join()) return {error: 0}
    return this.#commit(name, {
      do: 'reassign',
      topic: name,
      topicId: topic.id,
      partition,
      was: [...was],
      replicas,
      unlessLeft: true,
    })
  }

  async #commit(name: string, command: NewCommand): Attempt {
    const applied = await this.#machine.propose(command, WITHIN_MS)
    if (!applied) return NOT_IN_TIME
    if (applied.done) return {error: 0}
    return applied.why === 'changed' ? CONFLICT : unknown(name)
  }
}

/**
 * Was this node an initial replica that no longer has the partition's log? A new log starts with the initial voters, so
 * the node would treat the partition as new, and could become a second leader.
 */
function hasForgotten({born, former = [], replicas}: Topic, partition: number, node: NodeId): boolean {
  const hasLog = replicas[partition].includes(node) || former.some(([p, on]) => p === partition && on === node)
  return !hasLog && (born?.[partition]?.includes(node) ?? false)
}

/** Call when a partition is on the replicas that it was reassigned to. */
export function endReassignment(machine: MetadataMachine, topic: Topic, partition: number): Promise<unknown> {
  const replicas = [...topic.replicas[partition]]
  return machine.propose({do: 'end-reassignment', topic: topic.name, topicId: topic.id, partition, replicas}, WITHIN_MS)
}

export const NOT_IN_TIME: Refusal = {
  error: KafkaError.REQUEST_TIMED_OUT,
  message: 'the metadata group did not commit in time',
}

function unknown(name: string): Refusal {
  return {error: KafkaError.UNKNOWN_TOPIC_OR_PARTITION, message: `no topic ${name}`}
}

function tooMany(partitions: number): Refusal {
  return {
    error: KafkaError.INVALID_PARTITIONS,
    message: `${partitions} partitions: 1 to ${PARTITIONS_MAX} are possible`,
  }
}

function colliding(name: string, other = 'another one'): Refusal {
  return {error: KafkaError.INVALID_TOPIC, message: `topic ${name} collides with ${other}: they differ only in . and _`}
}

function manualAssignment(assignment: Map<number, NodeId[]>, nodes: NodeId[]): NodeId[][] | Refusal {
  const replicas: NodeId[][] = []
  for (let p = 0; p < assignment.size; p++) {
    const wanted = assignment.get(p)
    const isValid =
      wanted && wanted.length > 0 && new Set(wanted).size === wanted.length && wanted.every(n => nodes.includes(n))
    if (!isValid)
      return {error: KafkaError.INVALID_REPLICA_ASSIGNMENT, message: `partition ${p} has no valid assignment`}
    replicas.push([...wanted])
  }
  return replicas.length > 0 && replicas.length <= PARTITIONS_MAX
    ? replicas
    : {error: KafkaError.INVALID_REPLICA_ASSIGNMENT, message: `${replicas.length} partitions`}
}
