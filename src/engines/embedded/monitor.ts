import type {Readable} from 'node:stream'
import type {ReadyLine} from '../../base/contracts/node-config.ts'
import {RESPONSE_BYTES_MAX} from '../../base/contracts/rpc.ts'
import {readLines} from '../../base/io/node/read-lines.ts'
import {SocketClient} from '../../base/io/node/socket-client.ts'
import type {EngineNode, GroupChange, NodeMonitor, NodeProcess, NodeStatus} from '../api.ts'

const READY_LINE_BYTES_MAX = 65_536
const WATCH_AGAIN_MS = 100

/** Follows one process through its control socket. */
export class ControlMonitor implements NodeMonitor {
  readonly source = 'control'
  readonly #path: string
  readonly #process: NodeProcess
  #socket: SocketClient | undefined
  /** Only while a response is published: it is out of date as soon as the next change arrives. */
  #status: NodeStatus | undefined
  #again: NodeJS.Timeout | undefined
  #isOver = false

  constructor(node: EngineNode, process: NodeProcess) {
    this.#path = node.sockets.control
    this.#process = process
    if (process.pipe) reportStart(process.pipe, process)
  }

  /**
   * Subscribes to the changes of all groups. A node disconnects a slow watcher, and a busy one may refuse the
   * connection. It is therefore reopened while the process runs, and begins with a complete state each time.
   */
  async start(): Promise<void> {
    const onNotification = ({change}: {change?: GroupChange}): void => {
      if (change) this.#process.pushed(change)
    }
    const socket = await SocketClient.open(this.#path, {bytesMax: RESPONSE_BYTES_MAX, onNotification}).catch(
      () => undefined,
    )
    if (this.#isOver) return socket?.close()
    this.#socket = socket
    const again = (): void => {
      if (!this.#isOver) this.#again = setTimeout(() => void this.start(), WATCH_AGAIN_MS)
    }
    if (!socket) return again()
    void socket.closed.then(again)
    await this.#ask('watch')
  }

  query(withinMs: number): Promise<NodeStatus | undefined> {
    return this.#ask('state', withinMs)
  }

  status(): NodeStatus | undefined {
    return this.#status
  }

  close(): void {
    this.#isOver = true
    clearTimeout(this.#again)
    this.#socket?.close()
    this.#socket = undefined
  }

  async #ask(call: 'watch' | 'state', withinMs?: number): Promise<NodeStatus | undefined> {
    const statusOf = (state: unknown): NodeStatus => ({complete: state as NodeStatus['complete']})
    const first = (state: unknown): void => {
      this.#status = statusOf(state)
      this.#process.publish()
      this.#status = undefined
    }
    return this.#socket?.call({call}, {withinMs, first}).then(statusOf, () => undefined)
  }
}

/** A node writes one line to the pipe, when it has started or failed to. */
function reportStart(pipe: Readable, process: NodeProcess): void {
  const report = (text: string): void => {
    const line = parsed(text)
    if (line && 'ready' in line) process.ready()
    else {
      const {code, message = 'it did not report being ready'} = line?.failed ?? {}
      process.failed(message, {portInUse: code === 'CHRONIK_PORT_IN_USE', isDamaged: code === 'CHRONIK_REFUSED'})
    }
  }
  pipe.on('error', () => undefined)
  // The pipe is closed before its end if the line is too long.
  pipe.on('close', () => pipe.readableEnded || report(''))
  readLines(pipe, report, READY_LINE_BYTES_MAX)
}

function parsed(line: string): ReadyLine | undefined {
  try {
    return Object(JSON.parse(line)) as ReadyLine
  } catch {
    return undefined
  }
}
