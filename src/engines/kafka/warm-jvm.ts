// A JVM that runs one node after another, so that classes are loaded and compiled only once. Its program is
// java/WarmNodes.java.
import {Buffer} from 'node:buffer'
import {readFileSync} from 'node:fs'
import {createInterface} from 'node:readline'
import type {Writable} from 'node:stream'
import {execa, type Subprocess} from 'execa'
import type {Program, ReusableProcess} from '../../base/contracts/reusable-process.ts'
import {GUARD_DISMISSED, guarded} from '../../base/io/node/guarded.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'

const READY_MS = 30_000
const STOP_MS = 5_000
/** Kafka does not release everything at a shutdown, and least after a failed start. */
const REPLACED_AFTER = {starts: 500, exits: 50}

/**
 * `log`: a line of the node's output. `started`: its startup has returned. `exit`: it would have ended its process,
 * with the code in `text`. `misconfigured`: Kafka rejects the properties. `lost`: the JVM has died, perhaps because of
 * another node.
 */
export interface NodeEvent {
  event: 'log' | 'started' | 'exit' | 'misconfigured' | 'lost'
  text: string
}

/** Resolves when nothing uses the node's directory or ports any more. */
type Stop = () => Promise<void>

/** The JVM of one member of a cluster. */
export function memberJvm(program: Program, configFile: string): ReusableProcess {
  const jvm = new JvmProcess(program)
  return {
    pid: jvm.pid,
    isUsable: () => jvm.acceptsNodes,
    run(logFile) {
      const stop = jvm.start(readFileSync(configFile, 'latin1'), () => undefined, logFile)
      let stopping: Promise<void> | undefined
      let hasStopped = (): void => undefined
      const stopped = new Promise<string>(resolve => {
        hasStopped = () => resolve('SIGKILL')
      })
      return {
        // Once it is being stopped, no exit of the JVM is a failure of the node.
        ended: Promise.race([stopped, jvm.ended.then(how => (stopping ? stopped : how))]),
        stop() {
          stopping ??= stop().then(hasStopped)
        },
      }
    },
    kill: () => jvm.kill(),
  }
}

/** The JVM of the lone nodes. It replaces its process when necessary, and never has two, which bounds the memory. */
export class SharedJvm {
  readonly #command: Program
  #process: JvmProcess
  #isClosed = false

  constructor(command: Program) {
    this.#command = command
    this.#process = new JvmProcess(command)
  }

  /** False: the program does not run with this Java or this Kafka. */
  isUsable(): Promise<boolean> {
    return this.#process.ready
  }

  /** Undefined: no JVM runs. */
  async start(properties: string, listener: (event: NodeEvent) => void): Promise<Stop | undefined> {
    for (;;) {
      const current = this.#process
      if (!(await current.ready) || this.#isClosed) return undefined
      if (current.acceptsNodes) return current.start(properties, listener)
      await current.ended
      if (this.#process === current && !this.#isClosed) this.#process = new JvmProcess(this.#command)
    }
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#process.kill()
  }
}

class JvmProcess {
  readonly ready: Promise<boolean>
  readonly pid: number | undefined
  /** `exit 1`, or the name of a signal. */
  readonly ended: Promise<string>
  /** Once this is false, the process is killed as soon as its other nodes have stopped. */
  acceptsNodes = true
  readonly #child: Pick<Subprocess, 'stdin' | 'kill' | 'exitCode' | 'signalCode'>
  /** By the number of the start. 0 is the JVM itself. */
  readonly #listeners = new Map<number, (event: string, text: string) => void>()
  #starts = 0
  #exits = 0

  constructor(command: Program) {
    // Detached, so that Ctrl-C does not end it while its parent still waits for a result.
    const child = execa(...guarded(command), {
      stdio: ['pipe', 'pipe', 'ignore', 'pipe'],
      cwd: command.cwd,
      env: command.env,
      extendEnv: false,
      detached: true,
      buffer: false,
      reject: false,
    })
    this.#child = child
    this.pid = child.pid
    const input = child.stdin
    const guard = child.stdio[3] as unknown as Writable
    for (const pipe of [input, guard]) pipe.on('error', () => undefined)
    createInterface({input: child.stdout}).on('line', line => {
      const [, id, event, text] = /^(\d+) (\w+) (.*)$/s.exec(line) ?? []
      this.#listeners.get(Number(id))?.(event, text)
    })
    this.ended = Promise.race([child, new Promise(resolve => child.once('exit', resolve))]).then(() => {
      this.acceptsNodes = false
      guard.end(GUARD_DISMISSED)
      for (const listener of this.#listeners.values()) listener('lost', '')
      return child.signalCode ?? `exit ${child.exitCode}`
    })
    this.ready = this.#awaits(0, 'ready', READY_MS)
  }

  /** With `logFile`, the node is a member of a cluster, and the only one in this JVM. */
  start(properties: string, listener: (event: NodeEvent) => void, logFile?: string): Stop {
    const id = ++this.#starts
    if (id >= REPLACED_AFTER.starts) this.acceptsNodes = false
    this.#listeners.set(id, (event, text) => {
      if (event === 'exit' && ++this.#exits >= REPLACED_AFTER.exits) this.acceptsNodes = false
      listener({event, text} as NodeEvent)
    })
    const words = [properties, ...(logFile ? [logFile] : [])].map(word => Buffer.from(word).toString('base64'))
    this.#child.stdin?.write(`${id} start ${words.join(' ')}\n`)
    return async () => {
      if (this.#child.exitCode !== null || this.#child.signalCode !== null) return
      this.#child.stdin?.write(`${id} stop\n`)
      if (!(await this.#awaits(id, 'stopped', STOP_MS))) await this.ended
    }
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.ended
  }

  /** `stopped`: the node's threads have ended and its directory is unlocked. `leaked`: they have not, or it is not. */
  async #awaits(id: number, wanted: 'ready' | 'stopped', withinMs: number): Promise<boolean> {
    const hasCome = await new Promise<boolean>(resolve => {
      const cancel = timeoutClock.after(withinMs, () => resolve(false))
      this.#listeners.set(id, event => {
        if (![wanted, 'leaked', 'lost'].includes(event)) return
        cancel()
        resolve(event === wanted)
      })
    })
    this.#listeners.delete(id)
    this.acceptsNodes &&= hasCome
    if (!this.acceptsNodes && this.#listeners.size === 0) void this.kill()
    return hasCome
  }
}
