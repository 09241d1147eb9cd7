import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {ownLogin, protocolOf} from '../../base/contracts/security.ts'
import type {NodeId, Term} from '../../base/ids.ts'
import type {Io} from '../../base/io/ports.ts'
import {sharedCall} from '../../base/shared-call.ts'
import type {Acl} from '../../protocol/kafka/acl.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import type {Quota, QuotaChange} from '../../protocol/kafka/quota.ts'
import type {Configurable} from '../../protocol/wal/metadata-command.ts'
import type {
  AclChange,
  Backend,
  Configs,
  CreateTopic,
  CredentialChange,
  DynamicConfigsView,
  KafkaErrorCode,
  LogDir,
  Logins,
  MetadataView,
  Partition,
  Refusal,
  TopicView,
  UserCredentials,
} from './backend.ts'
import {CONFLICT, retryOnConflict} from './metadata/conflicts.ts'
import type {MetadataMachine, NewCommand} from './metadata/machine.ts'
import {NOT_IN_TIME, TopicChanges} from './metadata/topic-changes.ts'
import type {Topics} from './partition/topics.ts'
import {Waits} from './waits.ts'

const PRODUCER_IDS_PER_BLOCK = 1_000
const WITHIN_MS = 10_000
/** How long a login waits for the first users of a new cluster. */
const FIRST_USERS_MS = 5_000

type LeadershipListener = (topic: string, partition: number, serving: boolean, epoch: Term) => void

/** The parts of a node that its Kafka side may use (broker/backend.ts). */
export class NodeBackend implements Backend {
  readonly io: Pick<Io, 'clock' | 'random' | 'log' | 'network' | 'decompress' | 'compress'>
  readonly node: NodeId
  readonly clusterId: string
  readonly settings: NodeConfig['settings']
  readonly metadata: MetadataView
  readonly #io: Io
  readonly #machine: MetadataMachine
  readonly #topics: () => Topics
  readonly #changes: TopicChanges
  readonly #dataDir: string
  readonly #listeners: LeadershipListener[] = []
  #block: {next: number; end: number} = {next: 0, end: 0}
  readonly #refill = sharedCall(() => this.#nextBlock())
  readonly protocol: Backend['protocol']
  readonly logins?: Logins
  readonly authorizes: boolean
  readonly allowsUnlisted: boolean
  readonly #waits: Waits
  diskFull = false

  constructor(
    io: Io,
    config: NodeConfig,
    machine: MetadataMachine,
    view: MetadataView,
    topics: () => Topics,
    openFilesMax?: number,
  ) {
    this.io = {...io, network: io.clients ?? io.network}
    this.#io = io
    this.node = config.node
    this.clusterId = config.clusterId
    this.settings = config.settings
    this.metadata = view
    this.#machine = machine
    this.#topics = topics
    this.#changes = new TopicChanges({random: io.random, settings: config.settings, openFilesMax}, machine, view)
    this.#dataDir = config.dataDir
    this.#waits = new Waits(io.clock)
    this.protocol = protocolOf(config.security)
    const isStrict = config.security?.level === 'acl'
    this.allowsUnlisted = !isStrict && config.settings.acls === 'enforced'
    this.authorizes = isStrict || this.allowsUnlisted
    if (config.security?.users)
      this.logins = {own: ownLogin(config.secret), credentials: user => this.#credentialsOf(user)}
  }

  partition(topic: string, partition: number): Partition | undefined {
    return this.#topics().replica(topic, partition)
  }

  onLeadership(run: LeadershipListener): void {
    this.#listeners.push(run)
  }

  leadership(topic: string, partition: number, leading: boolean, epoch: Term): void {
    for (const run of this.#listeners) run(topic, partition, leading, epoch)
  }

  createTopic(request: CreateTopic): Promise<Refusal & {topic?: TopicView}> {
    return this.#changes.create(request)
  }

  deleteTopic(name: string): Promise<Refusal> {
    return this.#changes.delete(name)
  }

  addPartitions(name: string, count: number, assignment?: NodeId[][], validateOnly = false): Promise<Refusal> {
    return this.#changes.addPartitions(name, count, assignment, validateOnly)
  }

  configureTopic(name: string, change: (configs: Configs) => Configs): Promise<Refusal> {
    return this.#changes.configure(name, change)
  }

  get configs(): DynamicConfigsView {
    return this.#machine.image.configs
  }

  configure(of: Configurable, name: string, change: (configs: Configs) => Configs): Promise<Refusal> {
    return retryOnConflict(`the configurations of ${of} ${name}`, async () => {
      const was = this.configs.get(of, name)
      const applied = await this.#machine.propose({do: 'configure', of, name, was, configs: change(was)}, WITHIN_MS)
      if (!applied) return NOT_IN_TIME
      return applied.done ? {error: 0} : CONFLICT
    })
  }

  reassign(topic: string, partition: number, replicas: NodeId[] | undefined): Promise<Refusal> {
    return this.#changes.reassign(topic, partition, replicas)
  }

  credentials(): ReadonlyMap<string, UserCredentials> {
    return this.#machine.image.credentials
  }

  async #credentialsOf(user: string): Promise<UserCredentials | undefined> {
    await this.metadata.caughtUp()
    await this.#waits.until(() => this.#machine.image.hasUsers, FIRST_USERS_MS)
    return this.credentials().get(user)
  }

  async changeCredentials(changes: readonly CredentialChange[]): Promise<Refusal> {
    return this.#committed({do: 'change-credentials', changes: [...changes]})
  }

  acls(): readonly Acl[] {
    return this.#machine.image.acls.all
  }

  changeAcls({add = [], remove = []}: AclChange): Promise<Refusal> {
    return this.#committed({do: 'change-acls', add, remove})
  }

  quotas(): readonly Quota[] {
    return this.#machine.image.quotas.all
  }

  changeQuotas(changes: QuotaChange[]): Promise<Refusal> {
    return this.#committed({do: 'change-quotas', changes})
  }

  async #committed(command: NewCommand): Promise<Refusal> {
    const applied = await this.#machine.propose(command, WITHIN_MS)
    return applied ? {error: 0} : NOT_IN_TIME
  }

  /** Call when committed commands have changed the metadata. */
  metadataChanged(): void {
    this.#waits.recheck()
  }

  async logDir(): Promise<LogDir> {
    const partitions = [...this.#topics().replicas()].map(r => ({
      topic: r.topic,
      partition: r.partition,
      bytes: r.group.log.segments().reduce((sum, segment) => sum + segment.bytes, 0),
      lag: Math.max(0, r.group.raft.commit - r.group.applied),
    }))
    return {path: this.#dataDir, freeBytes: await this.#io.disk.freeBytes(), partitions}
  }

  async allocateProducerId(): Promise<{error: KafkaErrorCode; producerId: number}> {
    while (this.#block.next >= this.#block.end) {
      if (!(await this.#refill())) return {error: KafkaError.COORDINATOR_LOAD_IN_PROGRESS, producerId: -1}
    }
    return {error: 0, producerId: this.#block.next++}
  }

  async #nextBlock(): Promise<boolean> {
    const count = PRODUCER_IDS_PER_BLOCK
    const applied = await this.#machine.propose({do: 'producer-ids', node: this.node, count}, WITHIN_MS)
    if (!applied?.done || applied.firstProducerId === undefined) return false
    this.#block = {next: applied.firstProducerId, end: applied.firstProducerId + count}
    return true
  }
}
