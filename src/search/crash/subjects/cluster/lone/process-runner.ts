// Runs an engine's `alone`: one process for each start, without the supervisor and without write tracking.
import {once} from 'node:events'
import {closeSync, openSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {Writable} from 'node:stream'
import {setTimeout} from 'node:timers/promises'
import {execa} from 'execa'
import type {LoneRecovery, LoneRunner, RecoveredLog} from '../../../../../base/contracts/lone-node.ts'
import {messageOf} from '../../../../../base/errors.ts'
import type {ChildLog} from '../../../../../base/io/node/child-log.ts'
import {GUARD_DISMISSED, guarded} from '../../../../../base/io/node/guarded.ts'
import {newMark} from '../../../../../base/io/node/process-mark.ts'
import {inheritedEnvironment} from '../../../../../cluster/supervisor/processes/environment.ts'
import {errorExcerpt, explanationIn} from '../../../../../cluster/supervisor/processes/node-output.ts'
import {NodeProcesses} from '../../../../../cluster/supervisor/processes/node-processes.ts'
import {startTimeOf} from '../../../../../cluster/supervisor/processes/process-id.ts'
import {SharedMemory} from '../../../../../cluster/supervisor/processes/shared-memory.ts'
import type {EngineNode, LoneNode} from '../../../../../engines/api.ts'
import {isMistake} from '../../../../../engines/defined/mistakes.ts'
import type {Engine, NodeLaunch} from '../../../../../engines/engine.ts'

const POLL_MS = 10

type Node = EngineNode<string>

interface Started {
  /** Resolves with a signal, or `exit N`. */
  exited: Promise<string>
  kill(): Promise<void>
}

export class ProcessRunner implements LoneRunner<Node> {
  readonly #alone: LoneNode<string>
  readonly #launch: NonNullable<Engine['loneLaunch']>
  readonly #dir: string
  readonly #logFile: string
  readonly #sharedMemory = new SharedMemory()
  #started: Started | undefined

  constructor(alone: LoneNode<string>, launch: NonNullable<Engine['loneLaunch']>, dir: string) {
    this.#alone = alone
    this.#launch = launch
    this.#dir = dir
    this.#logFile = join(dir, 'alone.log')
  }

  async recover(node: Node, {signal}: {signal: AbortSignal}): Promise<LoneRecovery> {
    const launch = await this.#launch(node)
    if (!launch) return {result: 'not applicable'}
    const started = await this.#start(launch)
    this.#started = started
    const ended = new AbortController()
    let lastError = 'no response'
    const timedOut = signal.aborted ? Promise.resolve() : once(signal, 'abort', {signal: ended.signal})
    try {
      const read = this.#read(node, ended.signal, error => {
        lastError = messageOf(error)
      })
      const first = await Promise.race([read, started.exited, timedOut.then(() => undefined)])
      if (typeof first === 'object') return {result: 'recovered', logs: first}
      const said = explanationIn(errorExcerpt(this.#logFile, 0, {hasExited: first !== undefined}))
      return first === undefined
        ? {result: 'unavailable', message: `cannot be read: ${lastError}`, ...said}
        : {result: 'exit', message: `exits (${first})`, ...said}
    } finally {
      ended.abort()
      await started.kill()
      this.#started = undefined
    }
  }

  async close(): Promise<void> {
    await this.#started?.kill()
    await this.#sharedMemory.remove()
  }

  async #read(node: Node, signal: AbortSignal, onError: (error: unknown) => void): Promise<readonly RecoveredLog[]> {
    const output = (): string => readFileSync(this.#logFile, 'utf8')
    for (;;) {
      await setTimeout(POLL_MS, undefined, {signal})
      try {
        return await this.#alone.read(node, {signal, output})
      } catch (error) {
        if (isMistake(error)) throw error
        onError(error)
      }
    }
  }

  async #start(launch: NodeLaunch): Promise<Started> {
    const isLauncher = launch.launcher === true
    const mark = newMark()
    const log = openSync(this.#logFile, 'w', 0o600) as ChildLog
    const child = execa(...guarded(launch, {withGroup: true, mark}), {
      stdio: ['pipe', log, log, 'pipe'],
      cwd: launch.cwd ?? this.#dir,
      env: {...inheritedEnvironment(), ...launch.env},
      extendEnv: false,
      detached: true,
      buffer: false,
      reject: false,
    })
    closeSync(log)
    if (child.pid === undefined) throw await child
    const pid = child.pid
    const guard = child.stdio[3] as unknown as Writable
    guard.on('error', () => undefined)
    const id = {pid, startTime: startTimeOf(pid) ?? ''}
    const tree = isLauncher ? new NodeProcesses(id, {mark, isLauncher, sharedMemory: this.#sharedMemory}) : undefined
    const exited = once(child, 'exit').then(([code, signal]): string => signal ?? `exit ${code}`)
    const kill = async (): Promise<void> => {
      if (!tree?.signal('SIGKILL')) child.kill('SIGKILL')
      await exited
      await tree?.end(() => false)
      guard.end(GUARD_DISMISSED)
    }
    return {exited, kill}
  }
}
