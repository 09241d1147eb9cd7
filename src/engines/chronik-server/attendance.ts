import {EXIT} from '../../base/errors.ts'
import {METADATA_GROUP} from '../../base/ids.ts'
import {KafkaCluster, type TopicSeen} from '../../client/metadata.ts'
import type {NodeConfig, ReadyLine} from '../../contracts/node-config.ts'
import type {GroupState, LogTold, NodeLive, RoleWord} from '../../contracts/node-state.ts'
import {nodeClock} from '../../io/node/clock.ts'
import {nodeNetwork} from '../../io/node/network.ts'
import type {Attendance, Life} from '../engine.ts'
import {LifeReporter} from '../life-reporter.ts'
import type {Line} from '../log-lines.ts'
import {RecoveryReader} from '../log-phrases.ts'
import {LogTail} from '../log-tail.ts'
import {ABOVE, fixedPorts} from './command-line.ts'

const POLL_MS = 100
/** On a busy machine an answer may take so long, and one that is given up is of no use when it comes. */
const ANSWER_MS = 3_000
const ROLE = /became (leader|follower|candidate) at term (\d{1,15})/
const PERSISTED = /Persisted HardState: term=(\d{1,15}), vote=(\d{1,15}), commit=(\d{1,15})/
const RAFT_RUNS = /Raft message loop started/
/** A node that has a leader opens its Kafka port within a second. One that has none keeps it closed for 30 s. */
const LEADERLESS_MS = 2_000
const PORT_TAKEN = /Address already in use|AddrInUse/
const PORTS = {clock: nodeClock, network: nodeNetwork}

/**
 * One process of a chronik-server. It cannot be asked for term, vote and commit. They come from its log, as far as that
 * has them, and are marked with source `log`. It is ready when its Kafka port answers, or when it has been restarted
 * and waits for a leader.
 */
export class ServerAttendance implements Attendance {
  readonly source = 'log'
  readonly ready: Promise<ReadyLine | undefined>
  readonly #node: NodeConfig
  readonly #life: Life
  readonly #tail: LogTail
  readonly #reader: RecoveryReader
  readonly #broker: KafkaCluster
  readonly #reporter: LifeReporter
  readonly #polling: NodeJS.Timeout
  #settleReady: (line: ReadyLine | undefined) => void = () => undefined
  #closed = false
  #asking = false
  #answers = false
  #leaderless: NodeJS.Timeout | undefined
  #role: RoleWord = 'follower'
  #term = 0
  #vote = 0
  #commit = 0
  #topics: TopicSeen[] | undefined

  get incarnation(): string {
    return this.#reporter.incarnation
  }

  constructor(node: NodeConfig, life: Life) {
    this.#node = node
    this.#life = life
    this.#reporter = new LifeReporter(node, life)
    this.#reader = new RecoveryReader(`nodes/n${node.node}.log`)
    this.#broker = new KafkaCluster(PORTS, [node.kafka], 'chronik')
    this.ready = new Promise(resolve => {
      this.#settleReady = resolve
    })
    this.#tail = new LogTail(life.logFile, life.logFrom, line => this.#line(line))
    this.#polling = setInterval(() => void this.#poll(), POLL_MS)
  }

  #line(line: Line): void {
    this.#reader.take(line)
    if (PORT_TAKEN.test(line.text)) this.#portTaken(line.text)
    if (RAFT_RUNS.test(line.text)) this.#raftRuns()
    const role = ROLE.exec(line.text)
    const persisted = PERSISTED.exec(line.text)?.slice(1).map(Number)
    const {hardState} = this.#reader.result() ?? {}
    if (hardState?.at === line.at) {
      this.#term = hardState.term
      this.#vote = hardState.vote ?? 0
      this.#commit = hardState.commit ?? 0
    } else if (persisted) [this.#term, this.#vote, this.#commit] = persisted
    else if (role) {
      this.#role = role[1] as RoleWord
      this.#term = Number(role[2])
    } else return
    this.#tell()
  }

  /** Whether a restarted node finds a leader is for the checks to say, so its start does not wait for one. */
  #raftRuns(): void {
    const isRestart = (this.#reader.result()?.entries?.entries ?? 0) > 0
    if (isRestart) this.#leaderless ??= setTimeout(() => this.#settleReady(this.#reporter.readyLine), LEADERLESS_MS)
  }

  #portTaken(text: string): void {
    const {node, kafka} = this.#node
    const message = `n${node}: a port is taken. Beside ${kafka.port} to ${kafka.port + ABOVE.wal} the newer server listens on ${fixedPorts(node).join(', ')}, which no setting changes: ${text.trim().slice(0, 200)}`
    this.#settleReady({failed: {code: 'CHRONIK_PORT_IN_USE', message, exitCode: EXIT.environment}})
  }

  #tell(): void {
    this.#reporter.changed(this.#group())
  }

  async #poll(): Promise<void> {
    if (this.#asking || this.#closed) return
    this.#asking = true
    try {
      this.#topics = await this.#broker.refresh(undefined, ANSWER_MS, this.#broker.to(this.#node.kafka))
      if (!this.#answers) {
        this.#answers = true
        this.#tell()
      }
      this.#settleReady(this.#reporter.readyLine)
      if (this.#reporter.watched && !this.#closed) this.#life.took(this.#live())
    } catch {
      // It does not answer yet, or no longer.
    } finally {
      this.#asking = false
    }
  }

  async watch(): Promise<void> {
    // It may have ended since it was ready.
    if (this.#closed) return
    this.#tail.readNew()
    this.#reporter.watch()
    this.#life.took(this.#live())
  }

  async ask(): Promise<NodeLive | undefined> {
    if (this.#closed) return undefined
    this.#tail.readNew()
    return this.#live()
  }

  told(): LogTold | undefined {
    return this.#reader.result()
  }

  close(): void {
    this.#tail.readNew()
    this.#tail.close()
    this.#closed = true
    clearInterval(this.#polling)
    clearTimeout(this.#leaderless)
    this.#settleReady(undefined)
    this.#broker.close()
  }

  #group(): GroupState {
    const {node} = this.#node
    const leads = this.#role === 'leader'
    const last = Math.max(this.#reader.result()?.entries?.lastIndex ?? 0, this.#commit)
    return {
      group: METADATA_GROUP,
      role: this.#role,
      leader: leads ? node : 0,
      term: this.#term,
      vote: this.#vote,
      commit: this.#commit,
      applied: this.#commit,
      firstIndex: 1,
      lastIndex: last,
      synced: last,
      voters: [node, ...this.#node.peers.map(p => p.node)].sort((a, b) => a - b),
      serving: leads && this.#answers,
    }
  }

  #live(): NodeLive {
    return {...this.#reporter.live(this.#group(), this.#topics), brokersNamed: this.#broker.brokers.size}
  }
}
