// Runs shell commands under the tracer, one at a time, and leaves none of their processes behind.

import {type ChildProcess, execFileSync, spawn} from 'node:child_process'
import {once} from 'node:events'
import {closeSync, constants, openSync, writeFileSync} from 'node:fs'
import {Socket} from 'node:net'
import {join} from 'node:path'
import type {Readable, Writable} from 'node:stream'
import {setImmediate} from 'node:timers/promises'
import {invariant} from '../../../../base/invariant.ts'
import {executable} from '../../../../base/io/node/on-path.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {endWithoutVerdict} from '../../../../base/no-verdict.ts'
import {hasJournalOpen} from '../../../../disk/power-loss/undo/completeness.ts'
import {readHeader} from '../../../../disk/power-loss/undo/journal.ts'
import {TracerWatch, tracerDied} from '../../../../disk/tracer/tracer-watch.ts'

export const OUTPUT_BYTES_MAX = 16_000_000
/** How much is kept of output that is only shown. */
const SHOWN_BYTES_MAX = 256 << 10
const DEATH_MS = 5_000
const TRACED = 'the program'
/**
 * When this process ends, it kills the process group on the last line of its input, and removes a directory. It changes
 * the modes only of directories, because a file may be a hard link to one of the user's.
 */
const GUARD = `
while read -r line; do group=$line; done
[ -z "$group" ] || kill -KILL "-$group"
rm -rf "$1" || { find "$1" -type d ! -perm -700 -exec chmod u+rwx {} ';'; rm -rf "$1"; }`

/** The standard input and output of a running command. */
export interface ShellPeer {
  pid: number
  input: Writable
  output: Readable
  kill(): void
  /** Present if the process is reused. It says that the rest of this run need not be traced. */
  pauseTrace?(): void
}

export interface ShellCall {
  command: string
  /** Default: the traced directory. */
  cwd?: string
  /** Further variables. */
  env?: NodeJS.ProcessEnv
  /** It is preloaded, and the tracer is not used. */
  library?: string
  /** All its input, or a function that talks to it. That must end the input, and needs `tracesOutput`. */
  input: Uint8Array | ((peer: ShellPeer) => Promise<void>)
  /** Its standard output is recorded in the trace. Otherwise it is mixed with its standard error. */
  tracesOutput: boolean
  withinMs: number
  /** The time that its background processes get once the shell has exited. */
  backgroundMs: number
}

export interface ShellResult {
  isSuccess: boolean
  isLate: boolean
  /** Processes were still running after `backgroundMs`, and were killed. */
  hasLeftProcesses: boolean
  /** `exit 1` or `SIGSEGV` */
  how: string
  /** `exits with 1` */
  ending: string
  /** More than `OUTPUT_BYTES_MAX` means that it is cut short. */
  output: Buffer
  /** The end of its other output. */
  log: string
}

export interface ShellOptions {
  cwd: string
  env: NodeJS.ProcessEnv
  /** The directory of the journal. */
  side: string
  /** The directory that is removed with this shell. */
  removes: string
}

export class TracedShell {
  readonly #side: string
  readonly #options: {cwd: string; env: NodeJS.ProcessEnv}
  readonly #guard: ChildProcess
  #group: number | undefined
  #tracer: TracerWatch | undefined

  constructor(o: ShellOptions) {
    this.#side = o.side
    this.#options = {cwd: o.cwd, env: o.env}
    this.#guard = spawn('/bin/sh', ['-c', GUARD, 'chronik-guard', o.removes], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    })
    this.#guard.stdin?.on('error', () => undefined)
    // The pipes of Node.js are sockets, which a program cannot open as /dev/stdout.
    execFileSync(executable('mkfifo'), ['requests', 'output', 'log'], {cwd: o.side})
  }

  async run({
    command,
    cwd = this.#options.cwd,
    env: further,
    library,
    input,
    tracesOutput,
    withinMs,
    backgroundMs,
  }: ShellCall): Promise<ShellResult> {
    invariant(this.#guard.stdin?.writableEnded === false, 'no command starts after its guard has ended', {})
    const inputPath = join(this.#side, typeof input === 'function' ? 'requests' : 'input')
    // With a writer, the command's end of the pipe opens at once, and in blocking mode.
    const requestsFd = typeof input === 'function' ? openSync(inputPath, 'r+') : undefined
    if (typeof input !== 'function') writeFileSync(inputPath, input)
    const log = new NamedPipe(join(this.#side, 'log'), 'end')
    // A function that talks to the command reads the output itself.
    const keeps = typeof input === 'function' ? 'nothing' : 'start'
    const output = tracesOutput ? new NamedPipe(join(this.#side, 'output'), keeps) : undefined
    const stdio = [openSync(inputPath, 'r'), (output ?? log).writeFd, log.writeFd]
    const env: NodeJS.ProcessEnv = {...this.#options.env, ...further, PWD: cwd}
    const preload = `LD_PRELOAD=${[library, env.LD_PRELOAD].filter(Boolean).join(':')}`
    const tracer = library ? undefined : new TracerWatch(join(this.#side, 'tracer.pid'))
    this.#tracer = tracer
    const [program, ...args] = [...(tracer?.command ?? ['/usr/bin/env', preload]), '/bin/sh', '-c', command]
    const child = spawn(program, args, {cwd, env, detached: true, stdio})
    for (const fd of new Set(stdio)) closeSync(fd)
    this.#watch(child.pid)
    let isLate = false
    const cancel = timeoutClock.after(withinMs, () => {
      isLate = true
      this.#kill()
    })
    const talk =
      typeof input === 'function' && output
        ? input({
            pid: child.pid ?? 0,
            input: new Socket({fd: requestsFd, readable: false}),
            output: output.socket,
            kill: () => this.#kill(),
          })
        : undefined
    talk?.catch(() => this.#kill())
    const [code, signal] = await once(child, 'exit').finally(cancel)
    const hasLeftProcesses = !(await this.#hasEnded(backgroundMs))
    if (hasLeftProcesses) {
      this.#kill()
      await this.#hasEnded(DEATH_MS)
    }
    this.#watch(undefined)
    this.#noticeDeadTracer()
    const printed = (await output?.read()) ?? Buffer.alloc(0)
    await talk
    if (tracer?.hasDied()) throw tracerDied(TRACED)
    return {
      isSuccess: code === 0,
      isLate,
      hasLeftProcesses,
      how: signal ?? `exit ${code}`,
      ending: signal ? `is killed by ${signal}` : `exits with ${code}`,
      output: printed,
      log: (await log.read()).toString(),
    }
  }

  async close(): Promise<void> {
    // If the guard killed a command that still runs, its tracer would seem to have died.
    this.#kill()
    this.#guard.stdin?.end()
    if (this.#guard.exitCode === null && this.#guard.signalCode === null) await once(this.#guard, 'exit')
  }

  #watch(group: number | undefined): void {
    this.#group = group
    this.#guard.stdin?.write(`${group ?? ''}\n`)
  }

  /** The tracer is in the group, and its death kills the processes that have left it. */
  #kill(): void {
    this.#noticeDeadTracer()
    try {
      if (this.#group !== undefined) process.kill(-this.#group, 'SIGKILL')
    } catch {
      // All have exited.
    }
  }

  #noticeDeadTracer(): void {
    if (this.#tracer?.hasDied()) endWithoutVerdict(tracerDied(TRACED))
  }

  /** The tracer exits after the last process. */
  async #hasEnded(withinMs: number): Promise<boolean> {
    const {pid} = readHeader(this.#side)
    const hasEnded = (): boolean => !hasJournalOpen(pid, this.#side)
    if (hasEnded()) return true
    await setImmediate()
    return (await timeoutClock.until(hasEnded, {withinMs, everyMs: 1})) === true
  }
}

class NamedPipe {
  readonly writeFd: number
  readonly socket: Socket
  readonly #chunks: Buffer[] = []
  #bytes = 0

  /** `keeps`: the part of too long an output that is kept. */
  constructor(path: string, keeps: 'start' | 'end' | 'nothing') {
    const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK)
    this.writeFd = openSync(path, constants.O_WRONLY)
    this.socket = new Socket({fd, writable: false}).on('data', (chunk: Buffer) => {
      if (keeps === 'nothing' || (keeps === 'start' && this.#bytes > OUTPUT_BYTES_MAX)) return
      this.#chunks.push(chunk)
      this.#bytes += chunk.length
      while (keeps === 'end' && this.#bytes > SHOWN_BYTES_MAX) this.#bytes -= this.#chunks.shift()?.length ?? 0
    })
  }

  /** A process outside the trace, which was handed the descriptor, may keep the pipe open. */
  async read(): Promise<Buffer> {
    const cancel = timeoutClock.after(DEATH_MS, () => this.socket.destroy())
    if (!this.socket.closed) await once(this.socket, 'close')
    cancel()
    return Buffer.concat(this.#chunks)
  }
}
