// An adapter that stays running under its tracer, and gets one disk after another.
import {mkdirSync} from 'node:fs'
import {filesOfProcess} from '../../../../base/io/node/files-of-process.ts'
import {childrenByProc, processTree} from '../../../../base/io/node/process-tree.ts'
import {timeoutClock} from '../../../../base/io/node/timeout-clock.ts'
import {beginIncarnation, removeJournal} from '../../../../disk/power-loss/undo/journal.ts'
import {isIn} from '../../../../disk/power-loss/undo/paths.ts'
import {type FaultRule, failsReads, TraceControl} from '../../../../disk/tracer/control.ts'
import {type ShellCall, type ShellOptions, type ShellPeer, type ShellResult, TracedShell} from './traced-shell.ts'

/** A process is replaced after so many runs, which bounds what a library can leak. */
const RUNS_MAX = 2_000
const STILL_RUNNING: ShellResult = {
  isSuccess: true,
  isLate: false,
  hasLeftProcesses: false,
  how: 'running',
  ending: 'is still running',
  output: Buffer.alloc(0),
  log: '',
}

/** A call whose function talks to the command. If it leaves the command's input open, the process is kept. */
export type Talk = ShellCall & {input(peer: ShellPeer): Promise<void>}

/**
 * A process that has met an injected error may remember it, so checks and errors have a process each. No crash state is
 * derived from the trace of a check, so it does without the times of the responses, which cost most. Only a process
 * that has begun with a rule for reads stops at them.
 */
export type ReusedFor = 'checks' | 'errors' | 'read-errors'

interface Running {
  peer: ShellPeer
  exited: Promise<ShellResult>
  runs: number
  /** The command and its descendants. They are listed after the first run, by which a wrapper has started them. */
  pids?: number[]
  /** The size of the trace at the end of the last run. */
  traceBytes: number
}

export class ReusedProcess {
  readonly control: TraceControl
  readonly side: string
  readonly #root: string
  readonly #shell: TracedShell
  #tracesOutput: boolean
  #running: Running | undefined

  /** `root`: the simulated disk. */
  constructor(root: string, use: ReusedFor, options: ShellOptions) {
    mkdirSync(options.side)
    this.#root = root
    this.#tracesOutput = use !== 'checks'
    this.side = options.side
    this.control = new TraceControl(options.side)
    this.#shell = new TracedShell(options)
  }

  /** Says whether the process has done nothing since its last run. One that has may have changed a restored disk. */
  get isIdle(): boolean {
    const running = this.#running
    return !running || (!running.peer.output.closed && running.traceBytes === this.control.traceBytes)
  }

  /** Makes one run on the disk as it is. The rule goes into this slot of the control file. */
  async run(call: Talk, slot: number, rule: FaultRule | undefined): Promise<ShellResult> {
    this.control.beginRunOfReusedProcess({tracesOutput: this.#tracesOutput})
    if (failsReads(rule)) this.control.interceptReads({isRecorded: false})
    if (rule) this.control.setRule(slot, rule)
    this.#running ??= await this.#start(call)
    const running = this.#running
    const {peer} = running
    let isLate = false
    const cancel = timeoutClock.after(call.withinMs, () => {
      isLate = true
      peer.kill()
    })
    await call.input(peer).finally(cancel)
    if (peer.input.destroyed) {
      this.#running = undefined
      return {...(await running.exited), isLate}
    }
    this.control.setPaused(false)
    running.traceBytes = this.control.traceBytes
    if (++running.runs === RUNS_MAX || this.#holdsFiles(running)) await this.stop()
    return {...STILL_RUNNING, isLate}
  }

  /**
   * Says whether the trace of the last run may lack writes, because they went through a redirected standard output. If
   * so, the process is replaced by one whose output is traced.
   */
  async replaceIfRedirected(): Promise<boolean> {
    if (!this.control.hasRedirectedOutput) return false
    this.#tracesOutput = true
    await this.stop()
    return true
  }

  /** Kills the process. The next run starts another. */
  async stop(): Promise<void> {
    const running = this.#running
    this.#running = undefined
    running?.peer.kill()
    running?.peer.input.destroy()
    await running?.exited
  }

  close(): Promise<void> {
    return this.#shell.close()
  }

  #start(call: Talk): Promise<Running> {
    removeJournal(this.side)
    beginIncarnation(this.side, 'ptrace')
    return new Promise((resolve, reject) => {
      const input = async (peer: ShellPeer): Promise<void> => {
        // The shell calls this function before it returns its promise.
        await Promise.resolve()
        resolve({peer, exited, runs: 0, traceBytes: 0})
      }
      const exited: Promise<ShellResult> = this.#shell.run({...call, input, withinMs: Infinity})
      exited.catch(reject)
    })
  }

  /** A file that is still open after `close` would give the next run its old contents, or its lock. */
  #holdsFiles(running: Running): boolean {
    running.pids ??= processTree(running.peer.pid, childrenByProc())
    return running.pids.some(pid => filesOfProcess(pid).some(path => isIn(path, this.#root)))
  }
}
