import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Readable} from 'node:stream'
import {NODES_MAX} from '../base/contracts/first-members.ts'
import type {InsideRequest, InsideResponses} from '../base/contracts/inside.ts'
import type {NodeConfig, ReadyLine} from '../base/contracts/node-config.ts'
import type {MembersRequest} from '../base/contracts/node-control.ts'
import type {GroupChange, NodeLive} from '../base/contracts/node-state.ts'
import {RESPONSE_BYTES_MAX} from '../base/contracts/rpc.ts'
import {ChronikError, EXIT} from '../base/errors.ts'
import {METADATA_GROUP} from '../base/ids.ts'
import {NoResponse, SocketClient} from '../base/io/node/socket-client.ts'
import {packageVersion, programArgs} from '../base/package-root.ts'
import {mallocEnvironment} from '../base/tuning/malloc.ts'
import type {Engine, IncarnationMonitor, ProcessIncarnation} from './engine.ts'
import {withWriteTracking} from './write-tracking.ts'

const FIRST_LINE_BYTES_MAX = 65_536
const WATCH_AGAIN_MS = 100
/** A node calls the experimental `vm.measureMemory` (node-heap.ts); the warning would only clutter its log. */
const NO_WARNING = '--disable-warning=ExperimentalWarning'

/** chronik's own broker: one process per node, with its configuration in a file and a control socket for its state. */
export const embedded: Engine = {
  name: 'embedded',
  contract: {
    metadataGroup: METADATA_GROUP,
    acknowledged: 'synced to the disks of a majority, and of min.insync.replicas nodes',
    rules: {
      cutsAndFetchesAgain: false,
      highWatermarkMayLag: false,
      servesStaleMetadata: false,
      loadAcks: 'all',
      leaderWithinMs: 5_000,
    },
    cannot: {},
    lacks: {queue: 'the embedded broker has no share groups'},
    bundled: true,
    maxNodes: NODES_MAX,
    damage: ['wal/**/wal_*.log'],
  },
  ports: {kafka: 9_092, raftOffset: 100, step: 1, more: []},
  async availability() {
    return {name: 'embedded', available: true, found: `chronik ${packageVersion()}, built in`, missing: ''}
  },
  // This broker needs no formatting.
  prepare: () => undefined,
  async launch(node, {dir, plant, temporary}) {
    const file = join(dir, `node${node.node}.conf`)
    // A traced node is tracked from outside, like any other program.
    writeFileSync(file, JSON.stringify(temporary?.traced ? {...node, unsyncedDir: undefined} : node), {mode: 0o600})
    const args = plant ? [...programArgs('node-planted'), file, plant] : [...programArgs('node'), file]
    const launch = {command: process.execPath, args: [NO_WARNING, ...args], env: mallocEnvironment(), guarded: false}
    return temporary?.traced ? withWriteTracking(node, launch) : launch
  },
  monitor: (node, incarnation) => new ControlSocket(node, incarnation),
}

/** The connection to the control socket of one incarnation. */
class ControlSocket implements IncarnationMonitor {
  readonly source = 'control'
  readonly ready: Promise<ReadyLine | undefined>
  readonly #path: string
  readonly #incarnation: ProcessIncarnation
  #socket: SocketClient | undefined
  #again: NodeJS.Timeout | undefined
  #isOver = false

  constructor(node: NodeConfig, incarnation: ProcessIncarnation) {
    this.#path = node.controlPath
    this.#incarnation = incarnation
    this.ready = firstLine(incarnation.readyStream)
  }

  /**
   * Subscribes to the changes of all groups. A node disconnects a slow watcher, and a busy one may refuse the
   * connection. It is therefore reopened while the process runs, and begins with a complete state each time.
   */
  async watch(): Promise<void> {
    const logged = ({change}: {change?: GroupChange}): void => {
      if (change) this.#incarnation.changed(change)
    }
    const socket = await SocketClient.open(this.#path, {bytesMax: RESPONSE_BYTES_MAX, onNotification: logged}).catch(
      () => undefined,
    )
    if (this.#isOver) {
      socket?.close()
      return
    }
    this.#socket = socket
    const again = (): void => {
      if (!this.#isOver) this.#again = setTimeout(() => void this.watch(), WATCH_AGAIN_MS)
    }
    if (!socket) {
      again()
      return
    }
    void socket.closed.then(again)
    await socket.call({call: 'watch'}, {first: live => this.#reportState(live)}).catch(() => undefined)
  }

  async ask(withinMs: number): Promise<NodeLive | undefined> {
    try {
      return (await this.#socket?.call({call: 'state'}, {withinMs, first: live => this.#reportState(live)})) as NodeLive
    } catch {
      return undefined
    }
  }

  async inject<O extends InsideRequest>(request: O, withinMs: number): Promise<InsideResponses[O['call']]> {
    return (await this.#request(request, withinMs)) as InsideResponses[O['call']]
  }

  async members(request: MembersRequest, withinMs: number): Promise<void> {
    await this.#request(request, withinMs)
  }

  async #request(request: InsideRequest | MembersRequest, withinMs: number): Promise<unknown> {
    try {
      if (this.#socket) return await this.#socket.call(request, {withinMs})
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
    }
    const message = `${request.call}: the node did not respond within ${withinMs} ms`
    throw new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, message)
  }

  #reportState(live: unknown): void {
    this.#incarnation.reportState(live as NodeLive)
  }

  close(): void {
    this.#isOver = true
    clearTimeout(this.#again)
    this.#socket?.close()
    this.#socket = undefined
  }
}

function firstLine(pipe: Readable): Promise<ReadyLine | undefined> {
  return new Promise<ReadyLine | undefined>(resolve => {
    const settle = (line: ReadyLine | undefined): void => void resolve(line)
    let text = ''
    pipe.on('data', (chunk: Buffer) => {
      text += chunk.toString('utf8')
      const end = text.indexOf('\n')
      if (end >= 0) settle(parsed(text.slice(0, end)))
      else if (text.length > FIRST_LINE_BYTES_MAX) pipe.destroy()
    })
    pipe.on('error', () => settle(undefined))
    pipe.on('close', () => settle(undefined))
  })
}

function parsed(line: string): ReadyLine | undefined {
  try {
    return JSON.parse(line) as ReadyLine
  } catch {
    return undefined
  }
}
