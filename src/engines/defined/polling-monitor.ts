import {appendFile} from 'node:fs/promises'
import net from 'node:net'
import {setTimeout as delay} from 'node:timers/promises'
import {messageOf} from '../../base/errors.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {sharedCall} from '../../base/shared-call.ts'
import type {FirstObserved} from '../../contracts/node-state.ts'
import {given} from '../../io/node/given-time.ts'
import type {
  Address,
  BrokerId,
  EngineNode,
  GroupState,
  NodeMonitor,
  NodeProcess,
  NodeStatus,
  RaftState,
} from '../api.ts'
import {within} from '../within.ts'
import {isMistake} from './mistakes.ts'
import {type Definition, numberOf} from './node.ts'

export const RESPONSE_MS = 3_000
const POLL_MS = 100
const READY_POLL_MS = 25
const READY_MS = 60_000
/** A broker that is starting may briefly return a response that the engine file does not expect. */
const MISTAKE_MS = 3_000

/** The monitor of a definition that has none: it polls `ready`, `state` and Kafka's Metadata. */
export class PollingMonitor implements NodeMonitor {
  readonly source: NodeMonitor['source']
  readonly #definition: Definition
  readonly #node: EngineNode<string>
  readonly #process: NodeProcess
  readonly #groupName: GroupName
  readonly #logFile: string
  readonly #status: NodeStatus = {}
  readonly #pollState = sharedCall(() => this.#readState().catch(error => this.#stateFailed(error)))
  readonly #pollTopics = sharedCall(() => this.#readTopics())
  #first: FirstObserved | undefined
  #timer: NodeJS.Timeout | undefined
  #responds = false
  #hasLoggedMistake = false
  #closed = false

  constructor(definition: Definition, node: EngineNode<string>, process: NodeProcess, group: GroupName, log: string) {
    this.source = definition.state || definition.client ? 'control' : 'kafka'
    this.#definition = definition
    this.#node = node
    this.#process = process
    this.#groupName = group
    this.#logFile = log
    void this.#awaitReady()
  }

  start(): Promise<void> {
    this.#timer = setInterval(() => void this.refresh(), POLL_MS)
    return this.refresh()
  }

  async refresh(): Promise<void> {
    if (this.#timer && !this.#closed) await Promise.all([this.#pollState(), this.#pollTopics()])
  }

  status(): NodeStatus | undefined {
    return this.#responds ? this.#status : undefined
  }

  close(): void {
    this.#closed = true
    clearInterval(this.#timer)
  }

  async #awaitReady(): Promise<void> {
    const beganMs = given.now()
    let mistakeSinceMs: number | undefined
    while (!this.#closed) {
      try {
        await this.#probe()
        await this.#readState()
        return this.#process.ready()
      } catch (error) {
        const nowMs = given.now()
        mistakeSinceMs = isMistake(error) ? (mistakeSinceMs ?? nowMs) : undefined
        if (nowMs - (mistakeSinceMs ?? nowMs) > MISTAKE_MS) return this.#process.failed(messageOf(error))
        if (nowMs - beganMs > READY_MS) return this.#process.failed(`not ready in time: ${messageOf(error)}`)
      }
      await delay(READY_POLL_MS)
    }
  }

  async #probe(): Promise<void> {
    const {ready} = this.#definition
    if (!ready) return connect(this.#node.listen[this.#node.roles.includes('broker') ? 'client' : 'peer'])
    if (!(await this.#call('ready', ready))) throw new Error('ready() returned false')
  }

  async #call<T>(
    name: string,
    part: (node: EngineNode<string>, options: {signal: AbortSignal}) => T | Promise<T>,
  ): Promise<T> {
    const abort = new AbortController()
    const result = await within(Promise.resolve(part(this.#node, {signal: abort.signal})), RESPONSE_MS)
    if (result !== undefined) return result
    abort.abort()
    throw new Error(`${name}() did not return within ${RESPONSE_MS} ms`)
  }

  async #readState(): Promise<void> {
    const {state} = this.#definition
    const before = this.#status.group
    const now = state && this.#groupOf(await this.#call('state', state))
    this.#responds = true
    if (!now) return
    this.#status.group = now
    const keys = ['role', 'term', 'vote', 'leader', 'commit'] as const
    if (keys.some(key => before?.[key] !== now[key])) this.#process.changed(now)
    this.#process.publish()
  }

  async #stateFailed(error: unknown): Promise<void> {
    this.#responds = false
    if (!isMistake(error) || this.#hasLoggedMistake) return
    this.#hasLoggedMistake = true
    await appendFile(this.#logFile, `chronik: ${messageOf(error)}\n`).catch(() => undefined)
  }

  async #readTopics(): Promise<void> {
    if (this.#definition.client) return
    const metadata = await this.#process.metadata()
    Object.assign(this.#status, {topics: metadata?.topics, brokers: metadata?.brokers})
    this.#process.publish()
  }

  #groupOf({role, term, commit, lastIndex, ...ids}: RaftState): GroupState {
    const number = (id: BrokerId | null): NodeId => (id === null ? 0 : (numberOf(this.#definition, id) ?? 0))
    const vote = ids.vote === undefined ? undefined : number(ids.vote)
    this.#first ??= {term, vote}
    return {
      group: this.#groupName,
      role,
      leader: role === 'leader' ? this.#node.number : number(ids.leader ?? null),
      term,
      vote,
      commit,
      applied: commit,
      firstIndex: 1,
      lastIndex,
      synced: lastIndex,
      voters: this.#node.members.filter(member => member.roles.includes('controller')).map(member => member.number),
      serving: role === 'leader',
      firstObserved: this.#first,
    }
  }
}

function connect({host, port}: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = net.connect(port, host, () => {
      socket.end().resume().unref()
      resolve()
    })
    socket.on('error', () => reject(new Error(`nothing listens on node.listen.client (${host}:${port})`)))
  })
}
