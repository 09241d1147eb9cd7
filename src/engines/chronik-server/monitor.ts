import {METADATA_GROUP} from '../../base/ids.ts'
import type {
  EngineNode,
  GroupState,
  LoggedRecovery,
  NodeMonitor,
  NodeProcess,
  NodeStatus,
  OutputLine,
  Role,
} from '../api.ts'
import {ABOVE, fixedPorts} from './command-line.ts'
import {RecoveryReader} from './log-reader.ts'

const POLL_MS = 100
const ROLE = /became (leader|follower|candidate) at term (\d{1,15})/
const PERSISTED = /Persisted HardState: term=(\d{1,15}), vote=(\d{1,15}), commit=(\d{1,15})/
const RAFT_RUNS = /Raft message loop started/
/** A node that has a leader opens its Kafka port within a second. One that has none keeps it closed for 30 s. */
const LEADERLESS_MS = 2_000
const PORT_TAKEN = /Address already in use|AddrInUse/

/**
 * Monitors one incarnation of a chronik-server. It has no API for term, vote and commit, so they come from its log
 * (source `log`). It is ready when its Kafka port responds, or when it has restarted and waits for a leader.
 */
export class ServerMonitor implements NodeMonitor {
  readonly source = 'log'
  readonly #node: EngineNode
  readonly #process: NodeProcess
  readonly #reader: RecoveryReader
  readonly #polling: NodeJS.Timeout
  #asking = false
  #leaderless: NodeJS.Timeout | undefined
  #role: Role = 'follower'
  #term = 0
  #vote = 0
  #commit = 0
  /** From its last Metadata response. */
  #metadata: Omit<NodeStatus, 'group'> | undefined

  constructor(node: EngineNode, process: NodeProcess) {
    this.#node = node
    this.#process = process
    this.#reader = new RecoveryReader(process.output.file)
    this.#polling = setInterval(() => void this.#poll(), POLL_MS)
  }

  output(line: OutputLine): void {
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
      this.#role = role[1] as Role
      this.#term = Number(role[2])
    } else return
    this.#report()
  }

  /** The checks decide whether a restarted node finds a leader, so its start does not wait for one. */
  #raftRuns(): void {
    const isRestart = (this.#reader.result()?.entries?.entries ?? 0) > 0
    if (isRestart) this.#leaderless ??= setTimeout(() => this.#process.ready(), LEADERLESS_MS)
  }

  #portTaken(text: string): void {
    const {number, advertise} = this.#node
    const {port} = advertise.client
    const message = `n${number}: a port is taken. Besides ${port} to ${port + ABOVE.wal}, the newer server listens on ${fixedPorts(number).join(', ')}, which no setting changes: ${text.trim().slice(0, 200)}`
    this.#process.failed(message, {portInUse: true})
  }

  #report(): void {
    // Its log gives the last index only at a recovery.
    this.#process.changed({...this.#group(), unreported: ['lastIndex']})
  }

  async #poll(): Promise<void> {
    if (this.#asking) return
    this.#asking = true
    const metadata = await this.#process.metadata()
    this.#asking = false
    if (!metadata) return
    const isFirst = !this.#metadata
    this.#metadata = metadata
    if (isFirst) this.#report()
    this.#process.ready()
    this.#process.publish()
  }

  status(): NodeStatus {
    return {group: this.#group(), ...this.#metadata}
  }

  recovery(): LoggedRecovery | undefined {
    return this.#reader.result()
  }

  close(): void {
    clearInterval(this.#polling)
    clearTimeout(this.#leaderless)
  }

  #group(): GroupState {
    const {number: node, members} = this.#node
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
      voters: members.map(m => m.number),
      serving: leads && this.#metadata !== undefined,
    }
  }
}
