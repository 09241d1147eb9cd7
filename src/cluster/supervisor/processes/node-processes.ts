import {setTimeout as delay} from 'node:timers/promises'
import {hasMark} from '../../../base/io/node/process-mark.ts'
import {processTree} from '../../../base/io/node/process-tree.ts'
import {isAlive, isStopped, type ProcessId, signalPid, signalProcess} from './process-id.ts'
import {childrenOfMainThread, forkCount, type ProcessRow, processTable} from './process-table.ts'
import type {SharedMemory} from './shared-memory.ts'

const POLL_MS_MAX = 50
/** The tracer must run for a signal to reach the node. Erlang's epmd serves every node, whichever one started it. */
const NOT_MEMBERS = new Set(['chronik-tracer', 'epmd'])

interface Options {
  mark: number | undefined
  /** The main process leads a process group, and may have started the broker as a child. */
  isLauncher: boolean
  sharedMemory: SharedMemory
}

/** The processes of one incarnation of an external broker: the main one, the marked ones, and their descendants. */
export class NodeProcesses {
  readonly #main: ProcessId
  readonly #options: Options
  readonly #forks = forkCount()
  /** Start times by pid. Without a mark, this is how a member is found after its parent has exited. */
  #known = new Map<number, number>()

  constructor(main: ProcessId, options: Options) {
    this.#main = main
    this.#options = options
  }

  /** False: the main process has exited. */
  signal(signal: NodeJS.Signals): boolean {
    if (!isAlive(this.#main)) return false
    if (signal === 'SIGKILL') this.#kill()
    else if (signal === 'SIGSTOP') this.#stopAll()
    else if (signal === 'SIGCONT' || this.#options.isLauncher) for (const pid of this.#members()) signalPid(pid, signal)
    else signalProcess(this.#main, signal)
    return true
  }

  /** Stops the main process and its descendants, without reading the process table. */
  stopQuickly(): void {
    if (!isAlive(this.#main)) return
    processTree(this.#main.pid, pid => (signalPid(pid, 'SIGSTOP') ? childrenOfMainThread(pid) : []))
  }

  /** Whether all are paused. It pauses any that was still being forked when its parent was signalled. */
  confirmStopped(): boolean {
    const members = this.#stopAll()
    return members.length > 0 && members.every(pid => isStopped({pid}))
  }

  /** After the main process has exited: kills the others once `mayRun` is false, and resolves when none is left. */
  async end(mayRun: () => boolean): Promise<void> {
    while (mayRun() && this.#members().length > 0) await delay(POLL_MS_MAX)
    for (let waitMs = 1; this.#killAll() > 0; waitMs = Math.min(2 * waitMs, POLL_MS_MAX)) await delay(waitMs)
  }

  /** Reading the process table takes milliseconds, so it waits until all nodes of the same action are stopped. */
  #kill(): void {
    this.stopQuickly()
    queueMicrotask(() => this.#killAll())
  }

  /** Stops them first, so that none can react to the death of another. Returns how many it has signalled. */
  #killAll(): number {
    const members = this.#members().filter(pid => signalPid(pid, 'SIGSTOP'))
    this.#options.sharedMemory.record([...new Set([this.#main.pid, ...members])])
    for (const pid of members) signalPid(pid, 'SIGKILL')
    if (this.#options.isLauncher) signalPid(-this.#main.pid, 'SIGKILL')
    return members.length
  }

  #stopAll(): number[] {
    const members = this.#members()
    for (const pid of members) signalPid(pid, 'SIGSTOP')
    return members
  }

  /** The main process comes first. */
  #members(): number[] {
    const table = processTable({pid: this.#main.pid, forks: this.#forks}).filter(({name}) => !NOT_MEMBERS.has(name))
    const members = new Set(isAlive(this.#main) ? [this.#main.pid] : [])
    for (const row of table) if (this.#known.get(row.pid) === row.started || this.#isMarked(row)) members.add(row.pid)
    for (const member of members) for (const {pid, parent} of table) if (parent === member) members.add(pid)
    this.#known = new Map(table.filter(({pid}) => members.has(pid)).map(({pid, started}) => [pid, started]))
    return [...members]
  }

  #isMarked({pid, started}: ProcessRow): boolean {
    const {mark} = this.#options
    return mark !== undefined && started >= Number(this.#main.startTime) && hasMark(pid, mark)
  }
}
