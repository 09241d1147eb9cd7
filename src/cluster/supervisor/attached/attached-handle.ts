import {mkdirSync, rmSync, statSync} from 'node:fs'
import {join} from 'node:path'
import type {AttachedNode, ExecVerb} from '../../../base/contracts/attached.ts'
import type {NodeConfig, ReadyLine} from '../../../base/contracts/node-config.ts'
import type {NodeStateWord} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {within} from '../../../base/io/node/within.ts'
import {NOT_MANAGED} from '../../../engines/attached/contract.ts'
import {describeExit, whyNot} from '../../../engines/attached/index.ts'
import type {AttachedEngine, EngineCluster} from '../../../engines/engine.ts'
import type {Action} from '../../faults/catalogue.ts'
import {type NodeEvents, NodeHandle} from '../processes/node-handle.ts'
import {FETCHED, logFileOf} from './attached.ts'
import {portState} from './port-state.ts'

/** How long the supervisor looks for a node when it starts. */
const BEGIN_MS = 3_000
/** The time limit from the exit of a command to its effect. */
const GONE_MS = 20_000
const UP_MS = 45_000
const HELD_ASK_MS = 800
const POLL_MS = 20

/** The commands that each action needs. */
const NEEDS: Partial<Record<Action['do'], ExecVerb[]>> = {
  kill: ['kill'],
  stop: ['stop'],
  start: ['start'],
  restart: ['stop', 'start'],
  pause: ['pause', 'resume'],
  resume: ['resume'],
  heal: [],
  mark: [],
}

interface Incarnation {
  over: Promise<true>
  end(): void
}

/** A node that chronik did not start: monitored over the Kafka protocol, and controlled by the user's commands. */
export class AttachedHandle extends NodeHandle {
  readonly #self: AttachedNode
  readonly #engine: AttachedEngine
  readonly #cluster: EngineCluster
  /** Aborted when chronik stops monitoring the node. */
  readonly #monitoring = new AbortController()
  #incarnation: Incarnation | undefined
  #exited: Promise<void> = Promise.resolve()
  #filesFetched: Promise<void> = Promise.resolve()
  /** The requester of the pending exit; undefined if none is expected. */
  #expected: string | undefined
  #expectedState: NodeStateWord = 'killed'
  /** The start command is running. */
  #starting = false
  /** The start command has succeeded, but the node has not responded since. */
  #isStartPending = false
  /** It has been seen once, or the first search for it has timed out. */
  #known = false

  constructor(
    config: NodeConfig,
    {engine, cluster}: {engine: AttachedEngine; cluster: EngineCluster},
    events: NodeEvents,
  ) {
    const self = cluster.options.attached?.nodes.find(n => n.node === config.node)
    super(config, logFileOf(cluster.dir, cluster.options, config.node), events)
    this.#self = self ?? {node: config.node, ...config.kafka}
    this.#engine = engine
    this.#cluster = cluster
  }

  get running(): boolean {
    return this.#incarnation !== undefined
  }

  get exited(): Promise<void> {
    return this.#exited
  }

  override get filesFetched(): Promise<void> {
    return this.#filesFetched
  }

  get label(): string {
    const {host, port} = this.config.kafka
    return port === 0 ? 'its broker' : `${host}:${port}`
  }

  refuses(action: Action): string | undefined {
    if (action.do === 'kill' && action.powerLoss && this.config.unsyncedDir === undefined)
      return "unsynced writes are not tracked on these nodes (use cluster attach --exec start='{lossy} PROGRAM')"
    const inside = action.do === 'kill' && (action.at ?? action.afterStartMs) !== undefined
    const needs = NEEDS[action.do]
    if (!needs || inside) return NOT_MANAGED
    if (action.do === 'kill' && (action.signal ?? 'SIGKILL') !== 'SIGKILL')
      return `${NOT_MANAGED}; the kill command determines the signal`
    return needs.map(verb => whyNot(verb, this.#cluster.options)).find(why => why !== undefined)
  }

  async begin(): Promise<{said: string}> {
    const {node} = this.config
    void this.#follow()
    await timeoutClock.until(() => this.#incarnation, {withinMs: BEGIN_MS, everyMs: POLL_MS})
    this.#known = true
    if (this.#incarnation) return {said: `n${node} responds`}
    this.become('unknown', 'no response yet')
    return {said: `n${node} does not respond`}
  }

  /** Monitors one incarnation after another. */
  async #follow(): Promise<void> {
    while (!this.#monitoring.signal.aborted) {
      this.logFrom = bytesOf(this.logFile)
      const monitor = this.#engine.monitor(
        this.config,
        {
          pid: 0,
          logFile: this.logFile,
          logFrom: this.logFrom,
          reportState: live => this.setState(live),
          changed: change => this.change(change),
          isPaused: () => this.paused,
        },
        this.#cluster,
      )
      this.monitor = monitor
      const first = await monitor.ready
      if (!first || !('ready' in first)) return
      this.incarnation = first.ready.incarnation
      this.live = undefined
      await monitor.watch()
      this.#began()
      const how = await monitor.gone
      monitor.close()
      if (!this.#monitoring.signal.aborted) this.#ended(how)
    }
  }

  #began(): void {
    let end: () => void = () => undefined
    const over = new Promise<true>(resolve => {
      end = () => resolve(true)
    })
    this.#incarnation = {over, end}
    this.startedMs = performance.now()
    this.#expected = undefined
    this.become('up')
    const cause = this.#isStartPending ? 'its start took longer than the limit' : 'it was started outside chronik'
    this.#isStartPending = false
    if (this.#known && !this.#starting) this.events.noticed(`n${this.config.node} responds; ${cause}`)
  }

  #ended(how: string): void {
    const expected = this.#expected
    const incarnation = this.#incarnation
    this.#incarnation = undefined
    this.paused = false
    this.endedAfterMs = performance.now() - this.startedMs
    if (expected === undefined) {
      this.become('unknown', how)
      this.events.vanished(how)
    } else {
      this.#filesFetched = this.#fetch()
      this.become(this.#expectedState, expected)
      this.events.exited(how, expected)
    }
    incarnation?.end()
  }

  signal(signal: NodeJS.Signals, becomes: NodeStateWord, by: string): boolean {
    const incarnation = this.#incarnation
    if (!incarnation) return false
    this.#expected = by
    this.#expectedState = becomes
    const verb = signal === 'SIGTERM' ? 'stop' : 'kill'
    this.#exited = this.#runCommand(verb).then(async ms => {
      const {node} = this.config
      if (await within(incarnation.over, GONE_MS)) return
      throw failed(`n${node}: the ${verb} command finished after ${ms} ms, but ${this.label} still responds.`)
    })
    this.#exited.catch(() => {
      this.#expected = undefined
    })
    return true
  }

  /** The user's command handles the grace period. */
  async stop(by: string): Promise<{forced: boolean}> {
    if (this.paused) await this.resume()
    this.signal('SIGTERM', 'stopped', by)
    await this.exited
    return {forced: false}
  }

  /** An attached node has no crash points. */
  expectKilled(): void {}

  override async awaitUpOrDown({startsIfUnsure}: {startsIfUnsure: boolean}): Promise<void> {
    let doubt: string | undefined
    const isDecided = async (): Promise<boolean> => {
      doubt = await this.#whyItMayRun(startsIfUnsure)
      return doubt === undefined || this.running || this.#monitoring.signal.aborted
    }
    await timeoutClock.until(isDecided, {withinMs: UP_MS, everyMs: POLL_MS})
    if (doubt === undefined || this.running) return
    const {node} = this.config
    throw new ChronikError(
      'CHRONIK_RUNNING',
      EXIT.labState,
      `n${node} does not respond, but was not started, because its process may still be running: ${doubt}. ` +
        'Make sure that the process has exited, and then start the node.',
      {next: `chronik start ${node}`},
    )
  }

  /** A node is `unknown` if it does not respond, although chronik has neither killed nor stopped it. */
  async #whyItMayRun(startsIfUnsure: boolean): Promise<string | undefined> {
    if (this.state !== 'unknown') return undefined
    const {kafka} = this.config
    const port = kafka.port === 0 ? 'closed' : await portState(kafka)
    if (port === 'open') return `${this.label} accepts connections`
    if (startsIfUnsure) return undefined
    // Kafka opens its port only after it has recovered its logs.
    if (this.#isStartPending) return 'its start command has already succeeded'
    return port === 'silent' ? `${this.label} neither accepts nor refuses connections` : undefined
  }

  async start(): Promise<ReadyLine> {
    const {kafka, node, raft} = this.config
    this.#starting = true
    try {
      const ms = await this.#runCommand('start')
      // The fetched files belong to the previous incarnation. Until a start, they are all that is known.
      rmSync(this.#fetched, {recursive: true, force: true})
      await timeoutClock.until(() => this.#incarnation, {withinMs: UP_MS, everyMs: POLL_MS})
      if (!this.#incarnation) {
        this.#isStartPending = true
        this.become('unknown', 'no response since its start')
        throw failed(
          `n${node}: the start command finished after ${ms} ms, but ${this.label} did not respond within ${UP_MS / 1_000} s.`,
        )
      }
    } finally {
      this.#starting = false
    }
    const incarnation = this.incarnation ?? ''
    return {ready: {pid: 0, incarnation, kafkaPort: kafka.port, raftPort: raft.port, controlPath: ''}}
  }

  armPoint(): Promise<never> {
    return this.inject()
  }

  async disarmPoint(): Promise<void> {}

  async inject(): Promise<never> {
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `Not supported: ${NOT_MANAGED}.`)
  }

  async pause(): Promise<boolean> {
    if (!this.#incarnation) return false
    await this.#runCommand('pause')
    this.paused = true
    this.become('paused')
    return true
  }

  async confirmPaused(): Promise<string | undefined> {
    return (await this.monitor?.ask(HELD_ASK_MS)) ? undefined : `${this.label} does not respond`
  }

  async resume(): Promise<boolean> {
    if (!this.#incarnation) return false
    await this.#runCommand('resume')
    this.paused = false
    this.become('up')
    return true
  }

  /** Only stops monitoring; the node keeps running. */
  async end(): Promise<{stopped: boolean}> {
    this.#monitoring.abort()
    this.monitor?.close()
    return {stopped: false}
  }

  get #fetched(): string {
    return join(this.#cluster.dir, FETCHED, `n${this.config.node}`)
  }

  /** Copies the files of a node that is down. The copies are deleted at its next start. */
  async #fetch(): Promise<void> {
    if (this.#self.dataDir !== undefined || whyNot('fetch', this.#cluster.options) !== undefined) return
    const dir = this.#fetched
    rmSync(dir, {recursive: true, force: true})
    mkdirSync(dir, {recursive: true, mode: 0o700})
    // An incomplete copy is worse than none: the missing files would look like data loss.
    await this.#runCommand('fetch', dir).catch(() => rmSync(dir, {recursive: true, force: true}))
  }

  /** Runs a command, and journals its output. Returns its duration (ms). */
  async #runCommand(verb: ExecVerb, dir?: string): Promise<number> {
    const {node} = this.config
    const {signal} = this.#monitoring
    const ran = await this.#engine.run(verb, this.config, this.#cluster, {...(dir ? {dir} : {}), signal})
    this.events.ran(verb, describeExit(ran), {command: ran.command, output: ran.output, code: ran.code ?? null})
    if (ran.code === 0) return Math.round(ran.ms)
    throw failed(`n${node}: the ${verb} command failed: ${describeExit(ran)}. Command: ${ran.command}`)
  }
}

function failed(message: string): ChronikError {
  return new ChronikError('CHRONIK_COMMAND_FAILED', EXIT.environment, message, {next: 'chronik events'})
}

function bytesOf(path: string): number {
  return statSync(path, {throwIfNoEntry: false})?.size ?? 0
}
