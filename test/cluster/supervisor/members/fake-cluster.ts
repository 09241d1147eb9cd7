import {create, newSpec, nodeConfigs} from '../../../../src/cluster/supervisor/files/plan.ts'
import type {ClusterSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {EngineMembers} from '../../../../src/cluster/supervisor/members/engine-members.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import type {EngineMembership, ReplicaMove} from '../../../../src/engines/engine.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

/** Brokers without processes, under the contract of a built-in engine. A move takes two polls. */
export class FakeCluster {
  readonly dir = tempDir()
  readonly nodes: NodeHandle[] = []
  /** The replicas of each topic's only partition. */
  readonly topics: Record<string, number[]>
  /** Starts, stops and requests, in their order. */
  readonly calls: string[] = []
  readonly spec: ClusterSpec
  /** Nodes that copy nothing. */
  readonly stalled = new Set<number>()
  withinMs = 10_000
  isCancelled = false
  onCall: (call: string) => void = () => undefined
  readonly #moves = new Map<string, ReplicaMove>()
  readonly #members: Set<number>

  static async of(engine: 'kafka' | 'nats', nodes: number, topics: FakeCluster['topics']): Promise<FakeCluster> {
    return new FakeCluster((await newSpec({name: 'fake', engine, nodes, newPorts: true})).spec, topics)
  }

  private constructor(spec: ClusterSpec, topics: FakeCluster['topics']) {
    this.spec = spec
    this.topics = topics
    this.#members = new Set(spec.nodes.map(n => n.id))
    create(this.dir, spec)
    this.#followSpec()
    for (const {id} of spec.nodes) this.setState(id, 'up')
  }

  setState(id: number, state: 'up' | 'stopped'): void {
    Object.assign(this.nodes.find(n => n.config.node === id) ?? {}, {state, running: state === 'up'})
  }

  recreate(topic: string, replicas: number[]): void {
    this.#moves.delete(topic)
    this.topics[topic] = replicas
  }

  change(): EngineMembers {
    const {dir, nodes, spec, withinMs} = this
    const become = async ({config: {node}}: NodeHandle, state: 'up' | 'stopped'): Promise<void> => {
      this.setState(node, state)
      if (state === 'up') this.#members.add(node)
      this.#called(`${state === 'up' ? 'start' : 'stop'} ${node}`)
    }
    const context = {
      spec,
      dir,
      nodes,
      withinMs,
      everyMs: 1,
      losses: {replaced: () => undefined},
      journal: new Journal(dir),
      membership: this.#membership(),
      changed: async () => this.#followSpec(),
      start: (n: NodeHandle) => become(n, 'up'),
      stop: (n: NodeHandle) => become(n, 'stopped'),
      leader: () => nodes.find(n => n.running),
      leaderless: () => 'No leader',
      hasLostQuorum: () => 2 * nodes.filter(n => n.running).length <= nodes.length,
      isCancelled: () => this.isCancelled,
      waitingFor: <T>(_: string, work: Promise<T>) => work,
      report: () => undefined,
    }
    return new EngineMembers(context, {name: 'the test', pid: 7})
  }

  #membership(): EngineMembership {
    return {
      staticQuorum: this.spec.engine === 'kafka',
      list: async () => [...this.#members],
      remove: async (_, node) => {
        this.#members.delete(node)
        this.#called(`remove ${node}`)
      },
      move: async (_, move) => {
        const [topic] = move.group.split('/')
        if (this.#moves.has(topic) || !this.topics[topic].includes(move.from)) return
        this.#moves.set(topic, move)
        this.topics[topic].push(move.to)
        this.#called(`move ${topic} ${move.from}>${move.to}`)
      },
    }
  }

  #called(call: string): void {
    this.calls.push(call)
    this.onCall(call)
  }

  #isCurrent(node: number): boolean {
    return !this.stalled.has(node) && this.nodes.some(n => n.config.node === node && n.running)
  }

  #followSpec(): void {
    const handles = nodeConfigs(this.dir, this.spec, this.dir).map(config => {
      const handle = this.nodes.find(n => n.config.node === config.node) ?? {
        state: 'stopped',
        running: false,
        group: () => ({commit: 1}),
        ask: async () => ({live: Object.assign(handle, {live: this.#report(config.node)}).live}),
      }
      return Object.assign(handle, {config}) as NodeHandle
    })
    this.nodes.splice(0, Infinity, ...handles)
  }

  #report(node: number): object {
    const partitions = Object.entries(this.topics).map(([topic, replicas]) => {
      const isr = replicas.filter(replica => this.#isCurrent(replica))
      return {topic, partition: 0, leader: isr[0] ?? 0, epoch: 1, replicas: [...replicas], isr}
    })
    if (node === this.nodes.findLast(n => n.running)?.config.node) this.#completeMoves()
    return {node, partitions}
  }

  #completeMoves(): void {
    for (const [topic, {from, to}] of this.#moves) {
      if (!this.#isCurrent(to) || !this.topics[topic].some(node => node !== to && this.#isCurrent(node))) continue
      this.topics[topic] = this.topics[topic].filter(node => node !== from)
      this.#moves.delete(topic)
    }
  }
}
