import type {NodeConfig, ReadyLine} from '../../base/contracts/node-config.ts'
import type {LoggedState, NodeLive} from '../../base/contracts/node-state.ts'
import {ownCredentials} from '../../base/contracts/security.ts'
import {EXIT} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {clientPorts} from '../../base/io/node/client-ports.ts'
import {within} from '../../base/io/node/within.ts'
import {KafkaCluster} from '../../protocol/client/metadata.ts'
import type {EngineNode, NodeMonitor, NodeProcess, NodeStatus} from '../api.ts'
import type {Incarnation, IncarnationMonitor, ProcessIncarnation} from '../engine.ts'
import {IncarnationReporter} from '../incarnation-reporter.ts'
import {LogTail} from '../log-tail.ts'
import {type Monitoring, PollingMonitor, RESPONSE_MS} from './polling-monitor.ts'

/** Connects the monitor of one process to its output and to the supervisor. */
export class MonitoredProcess implements IncarnationMonitor {
  readonly ready: Promise<ReadyLine | undefined>
  readonly incarnation: string
  readonly source: IncarnationMonitor['source']
  readonly #incarnation: Incarnation
  readonly #reporter: IncarnationReporter
  readonly #monitor: NodeMonitor
  readonly #tail: LogTail | undefined
  readonly #broker: KafkaCluster
  /** Node numbers by broker id. */
  readonly #numbers: Map<string, NodeId>
  #settleReady: (line: ReadyLine | undefined) => void = () => undefined
  #closed = false

  constructor(engine: Monitoring, node: EngineNode<string>, config: NodeConfig, incarnation: ProcessIncarnation) {
    this.#incarnation = incarnation
    this.#reporter = new IncarnationReporter(config, incarnation)
    this.incarnation = this.#reporter.incarnation
    const ports = clientPorts(ownCredentials(config.security, config.secret))
    this.#broker = new KafkaCluster(ports, [config.kafka], 'chronik')
    this.#numbers = new Map(node.members.map(({id, number}) => [String(id), number]))
    this.ready = new Promise(resolve => {
      this.#settleReady = resolve
    })
    const process: NodeProcess = {
      output: {file: `nodes/n${node.number}.log`, from: incarnation.logFrom},
      pipe: incarnation.pipe,
      ready: () => this.#settleReady(this.#reporter.readyLine),
      failed: (message, {portInUse, isDamaged} = {}) => {
        const code = portInUse ? 'CHRONIK_PORT_IN_USE' : isDamaged ? 'CHRONIK_REFUSED' : 'CHRONIK_NODE_SILENT'
        this.#settleReady({failed: {code, message, exitCode: EXIT.environment}})
      },
      changed: (state, votes) => {
        if (!this.#closed) this.#reporter.changed(state, votes)
      },
      pushed: change => {
        if (!this.#closed) this.#reporter.deliver(change)
      },
      publish: () => this.#publish(),
      metadata: () => this.#metadata(node),
    }
    const monitor: NodeMonitor =
      engine.definition.monitor?.(node, process) ?? new PollingMonitor(engine, node, process, incarnation)
    this.#monitor = monitor
    this.source = monitor.source
    this.#tail = monitor.output && new LogTail(incarnation.logFile, incarnation.logFrom, line => monitor.output?.(line))
  }

  async watch(): Promise<void> {
    // The process may have exited since it was ready.
    if (this.#closed) return
    this.#tail?.readNew()
    this.#reporter.watch()
    await this.#monitor.start?.()
    this.#publish()
  }

  async ask(withinMs: number): Promise<NodeLive | undefined> {
    if (this.#closed) return undefined
    this.#tail?.readNew()
    if (this.#monitor.query) return this.#live(await this.#monitor.query(withinMs))
    if (this.#monitor.refresh) await within(this.#monitor.refresh(), withinMs)
    return this.#live(this.#monitor.status())
  }

  readOutput(): void {
    this.#tail?.readNew()
  }

  loggedState(): LoggedState | undefined {
    return this.#monitor.recovery?.()
  }

  close(): void {
    this.#tail?.readNew()
    this.#closed = true
    this.#settleReady(undefined)
    this.#monitor.close()
    this.#broker.close()
  }

  #publish(): void {
    const live = this.#reporter.watched && !this.#closed && this.#live(this.#monitor.status())
    if (live) this.#incarnation.reportState(live)
  }

  #live(status: NodeStatus | undefined): NodeLive | undefined {
    if (!status) return undefined
    if (status.complete) return {...status.complete, incarnation: this.incarnation}
    const {brokers: brokersNamed, isLeader} = status
    const live = {...this.#reporter.live(status.group, status.topics), brokersNamed, isLeader}
    if (!status.replicas) return live
    const {groups, partitions} = status.replicas
    const counts = new Map<string, number>()
    for (const {topic, partition} of partitions) counts.set(topic, Math.max(partition + 1, counts.get(topic) ?? 0))
    const topics = [...counts].map(([name, count]) => ({name, id: '', partitions: count}))
    return {...live, groups: [...live.groups, ...groups], partitions, topics, topicsUnknown: undefined}
  }

  async #metadata({members, roles, listen, advertise}: EngineNode<string>): ReturnType<NodeProcess['metadata']> {
    if (!roles.includes('broker')) return {topics: [], brokers: 0}
    const topics = await this.#broker.refresh(undefined, RESPONSE_MS).catch(() => undefined)
    if (!topics) return undefined
    // The port identifies a broker even if its id is not the one that the definition gives it.
    const above = listen.client.port - advertise.client.port
    for (const [id, {port}] of this.#broker.brokers) {
      const member = members.find(m => [port, port - above].includes(m.advertise.client.port))
      if (member) this.#numbers.set(String(id), member.number)
    }
    const number = (id: number): NodeId => this.#numbers.get(String(id)) ?? id
    for (const p of topics.flatMap(topic => topic.partitions))
      Object.assign(p, {leader: number(p.leader), replicas: p.replicas.map(number), isr: p.isr.map(number)})
    return {topics, brokers: this.#broker.brokers.size}
  }
}
