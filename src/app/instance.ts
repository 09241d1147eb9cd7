import {closeSync} from 'node:fs'
import type {Writable} from 'node:stream'
import {execa} from 'execa'
import {openChildLog} from '../base/io/node/child-log.ts'
import {GUARD_DISMISSED, guarded} from '../base/io/node/guarded.ts'
import {signalTree} from '../base/io/node/signal-tree.ts'

export interface Launch {
  command: readonly string[]
  cwd: string
  env: Record<string, string>
  /** The file that receives its output. */
  log: string
}

/** How a process has ended: `exit 1`, `SIGTERM`. */
export type Ended = string

/** The time between SIGTERM and SIGKILL. */
const GRACE_MS = 5_000

/** One process of the service under test, with its descendants. */
export class Instance {
  readonly #pid: number | undefined
  readonly ended: Promise<Ended>
  isOver = false

  constructor({command, cwd, env, log: path}: Launch) {
    const log = openChildLog(path)
    const [program, ...words] = command
    const child = execa(...guarded({command: program, args: words}, {withGroup: true}), {
      stdio: ['ignore', log, log, 'pipe'],
      cwd,
      env,
      extendEnv: false,
      buffer: false,
      detached: true,
      cleanup: false,
      reject: false,
    })
    closeSync(log)
    this.#pid = child.pid
    const guard = child.stdio[3] as unknown as Writable
    guard.on('error', () => undefined)
    this.ended = new Promise(resolve => {
      child.once('exit', (code, signal) => {
        this.isOver = true
        guard.end(GUARD_DISMISSED)
        // Descendants do not outlive the process.
        this.#signal('SIGKILL')
        resolve(signal ?? `exit ${code}`)
      })
      void child.then(({originalMessage}) => resolve(originalMessage ?? 'it did not start'))
    })
  }

  /** Sends SIGSTOP. */
  freeze(): void {
    this.#signal('SIGSTOP')
  }

  thaw(): void {
    this.#signal('SIGCONT')
  }

  /** Sends SIGKILL to the process and its descendants. */
  async kill(): Promise<void> {
    // Suspend them first, so that none is spawned while they are listed.
    this.freeze()
    if (this.#pid !== undefined && !this.isOver) await signalTree(this.#pid, 'SIGKILL')
    this.#signal('SIGKILL')
    await this.ended
  }

  /** Sends SIGTERM, then SIGKILL after the grace period. */
  async stop(): Promise<void> {
    this.thaw()
    if (this.#pid !== undefined && !this.isOver) await signalTree(this.#pid, 'SIGTERM')
    const late = setTimeout(() => void this.kill(), GRACE_MS)
    await this.ended
    clearTimeout(late)
  }

  #signal(signal: NodeJS.Signals): void {
    if (this.#pid === undefined) return
    try {
      process.kill(-this.#pid, signal)
    } catch {
      // The process group no longer exists.
    }
  }
}
