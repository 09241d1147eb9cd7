// A node's part of the clock that it shares with its supervisor (docs/internals/clock.md).
import {execa} from 'execa'
import type {NodeConfig, ReadyLine} from '../../../base/contracts/node-config.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {
  CLOCK_FILE,
  CLOCK_UNAVAILABLE,
  hasKernelTime,
  inRealTime,
  isOnClock,
  requireRealTime,
} from '../../../base/io/node/shared-clock.ts'
import {tracerPath} from '../../../disk/tracer/tracer-path.ts'
import {hasListener, portOwner} from './port-owner.ts'
import {serverPorts} from './service.ts'

/** The tracer gives a process with this variable, and its descendants, a clock that can have faults. */
export const NODE_CLOCK = {CHRONIK_NODE_CLOCK: '1'}

const WITHOUT_CLOCK = "the node's program could not be given chronik's clock"

/** Undefined if this supervisor and its nodes share a clock. */
export function whyNoNodeClocks(): string | undefined {
  if (isOnClock(process.pid)) return undefined
  return `the nodes have no clock of their own, because ${process.env[CLOCK_UNAVAILABLE] ?? "chronik's tracer is not in use"}`
}

export class NodeClock {
  /** The last process whose clock has had a fault. */
  #changedPid: number | undefined
  #isServerChecked = false
  #whyNotShared: string | undefined

  /** Replaces the faults. The wall clock is then `byMs` ahead, and all clocks run at `rate`. Returns the wall clock. */
  async set(pid: number, {byMs, rate}: {byMs: number; rate: number}): Promise<number> {
    if (byMs === 0 && rate === 1 && this.#changedPid !== pid) return Date.now()
    const whyNot = whyNoNodeClocks() ?? this.#whyNotShared ?? (hasKernelTime(pid) && WITHOUT_CLOCK)
    if (whyNot) throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `Not supported: ${whyNot}.`)
    const driftPerThousand = Math.round((rate - 1) * 1_000)
    const values = [process.env[CLOCK_FILE], pid, byMs, driftPerThousand].map(String)
    this.#changedPid = pid
    const {stdout} = await execa(tracerPath(), ['--set-clock', ...values], {stdin: 'ignore'})
    return Number(stdout)
  }

  /**
   * A command may have another process start the server, as `docker run` and `ssh` do. Such a server keeps real time,
   * and its work cannot be seen. So no time is skipped until a node's first start has shown who listens on its port.
   */
  async awaitServer(config: NodeConfig, ready: Promise<ReadyLine | undefined>): Promise<ReadyLine | undefined> {
    if (this.#isServerChecked || whyNoNodeClocks()) return ready
    return inRealTime(async () => {
      const line = await ready
      if (line && 'ready' in line) this.#checkServer(config)
      return line
    })
  }

  #checkServer(config: NodeConfig): void {
    const [port] = serverPorts(config)
    const owner = portOwner(port)
    this.#isServerChecked = true
    // The process of another user is not shown.
    if (owner ? isOnClock(owner.pid) : !hasListener(port)) return
    this.#whyNotShared = `n${config.node}'s server runs in a process that chronik has not started`
    requireRealTime(this.#whyNotShared)
  }
}
