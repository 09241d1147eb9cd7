import {closeSync} from 'node:fs'
import {join} from 'node:path'
import type {Duplex} from 'node:stream'
import {execa} from 'execa'
import type {InsideRequest} from '../../../base/contracts/inside.ts'
import type {NodeConfig, ReadyLine} from '../../../base/contracts/node-config.ts'
import type {NodeLive} from '../../../base/contracts/node-state.ts'
import type {ReusableProcess} from '../../../base/contracts/reusable-process.ts'
import {
  ANOTHER_DISK,
  type NodeFailure,
  type NodeStateWord,
  PORT_TAKEN,
} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {ChildLog} from '../../../base/io/node/child-log.ts'
import {GUARD_DISMISSED, guarded} from '../../../base/io/node/guarded.ts'
import {newMark} from '../../../base/io/node/process-mark.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {within} from '../../../base/io/node/within.ts'
import {describeOperation} from '../../../disk/tracer/sites.ts'
import type {TracerWatch} from '../../../disk/tracer/tracer-watch.ts'
import type {Engine, EngineCluster, Measured, NodeLaunch, ProcessIncarnation} from '../../../engines/engine.ts'
import {isFilePoint, parseFilePoint} from '../../faults/file-point.ts'
import {OutputCapture} from '../../output/capture.ts'
import {keptLog} from '../../output/kept-logs.ts'
import {type ArmedRules, FileRules} from '../faults/file-rules.ts'
import {isCrash, isCrashSignal} from './crash.ts'
import {inheritedEnvironment} from './environment.ts'
import {NODE_CLOCK, NodeClock} from './node-clock.ts'
import {type NodeEvents, NodeHandle, notRunning} from './node-handle.ts'
import {errorExcerpt, outputLines} from './node-output.ts'
import {NodeProcesses} from './node-processes.ts'
import {isStopped, type ProcessId, signalProcess, startTimeOf} from './process-id.ts'
import type {ProcessList} from './process-list.ts'
import {requireClosedPorts, requireStoppedServer} from './service.ts'
import {SharedMemory} from './shared-memory.ts'

const LOG_BYTES_MAX = 256 * 1024 * 1024
/** The time limit for SIGSTOP to take effect. */
const STOPPED_MS = 1_000
const DYING_MS = 1_000
/** The recovery of large logs may take minutes. There is still a limit, because other actions wait for a start. */
const READY_MS = 600_000
/** Between SIGTERM and SIGKILL. */
const GRACE_MS = 10_000

type FailedStart = Extract<ReadyLine, {failed: unknown}>

/** One incarnation of a node: a process, or one run of a reused process. */
interface Child {
  pid: number | undefined
  /** To its monitor. */
  pipe?: ProcessIncarnation['pipe']
  /** `exit 1`, the name of a signal, or why it did not start. */
  ended: Promise<string>
  /** In place of SIGKILL. */
  stop?(): void
  /** After its end. */
  release?(): void
}

/**
 * Output goes straight into the log, unbuffered. The node exits when its standard input closes, so it gets no signal
 * when the supervisor exits.
 */
function started(
  command: string,
  args: string[],
  o: {log: ChildLog; cwd: string; env: NodeJS.ProcessEnv; detached: boolean},
) {
  return execa(command, args, {
    stdio: ['pipe', o.log, o.log, 'pipe'],
    cwd: o.cwd,
    detached: o.detached,
    env: o.env,
    extendEnv: false,
    buffer: false,
    cleanup: false,
    reject: false,
    // The handle times the grace period itself, so that a busy machine extends it.
    forceKillAfterDelay: false,
  })
}

/** A node that is a child process of this supervisor. */
export class ProcessHandle extends NodeHandle {
  readonly #dir: string
  readonly #engine: Engine
  readonly #created: EngineCluster
  readonly #processes: ProcessList
  readonly #logBytesMax: number
  readonly #graceMs: number
  readonly #readyMs: number
  #child: Child | undefined
  #exited: Promise<void> = Promise.resolve()
  /** The requester of the pending exit; undefined if none is expected. */
  #expected: string | undefined
  #expectedState: NodeStateWord = 'killed'
  /** The kind of exit that is expected; undefined: any. */
  #expectedHow: string | undefined
  /** It was sent a signal such as SIGSEGV on request. */
  #isCrashRequested = false
  /** It stays while the node is down, and while the node runs in other processes. */
  #reusable: ReusableProcess | undefined
  /** Undefined for a program that is known to be one process. */
  #tree: NodeProcesses | undefined
  #tracer: TracerWatch | undefined
  readonly #sharedMemory = new SharedMemory()
  readonly #clock = new NodeClock()
  /** A pause has shown that the node's own processes listen on its port. The search for the owner is slow. */
  #isOwnServer = false
  #isInGracePeriod = false
  /** It did not exit within the grace period. */
  #graceIsOver = false
  /** It has reported that one of its ports is in use. */
  #portTaken = false
  /** Why chronik is killing the process during its start. */
  #notStarted: string | undefined
  /** The armed crash point, if that is a file operation. */
  #filePoint: {rules: ArmedRules; when: string; by: string} | undefined

  constructor(
    dir: string,
    config: NodeConfig,
    {engine, cluster}: {engine: Engine; cluster: EngineCluster},
    processes: ProcessList,
    events: NodeEvents,
    o: {logBytesMax?: number; graceMs?: number; readyMs?: number} = {},
  ) {
    super(config, join(dir, `node${config.node}.log`), events)
    this.#dir = dir
    this.#processes = processes
    this.#logBytesMax = o.logBytesMax ?? LOG_BYTES_MAX
    this.#graceMs = o.graceMs ?? GRACE_MS
    this.#readyMs = o.readyMs ?? READY_MS
    this.#engine = engine
    this.#created = cluster
    this.isTraced = cluster.temporary?.traced === true
    const {losePower} = engine
    if (losePower) this.losePower = options => losePower(config, options, cluster)
    else if (config.unsyncedDir) this.fileRules = new FileRules(config.unsyncedDir, () => this.#interruptThreads())
  }

  get running(): boolean {
    return this.#child !== undefined
  }

  get exited(): Promise<void> {
    return this.#exited
  }

  get label(): string {
    return `pid ${this.id?.pid}`
  }

  get #cluster(): EngineCluster {
    const {options} = this.#created
    const {release, binary, kafkaHome} = (this.isUpgraded && options.upgrade) || options
    return {...this.#created, options: {...options, release, binary, kafkaHome}}
  }

  refuses(): undefined {
    return undefined
  }

  async begin(): Promise<{said: string} | FailedStart> {
    const line = await this.start()
    return 'ready' in line ? {said: `n${this.config.node} started`} : line
  }

  async start(o?: {dieAt: string; by: string}): Promise<ReadyLine> {
    await this.events.starting()
    await this.#engine.prepare(this.config, this.#cluster)
    const named = o && !isFilePoint(o.dieAt) ? o : undefined
    const launch = await this.#engine.launch(named ? {...this.config, dieAt: named.dieAt} : this.config, this.#cluster)
    this.fileRules?.reset()
    this.#filePoint = undefined
    if (o && !named && this.fileRules) this.#armFilePoint(this.fileRules, o.dieAt, o.by)
    this.command = launch.shown
    this.interception = launch.interception
    const isLauncher = launch.launcher === true
    const mark = launch.guarded ? newMark() : undefined
    const reused = await this.#reusableFor(launch)
    const output = this.#captureOutput()
    this.#processes.intend(this.config.node)
    const child = reused ? {pid: reused.pid, ...reused.run(this.logFile)} : this.#spawn(launch, output.descriptor, mark)
    closeSync(output.descriptor)
    this.#child = child
    this.#tracer = launch.tracer
    this.hasLostTracer = false
    this.#portTaken = false
    this.#isCrashRequested = false
    this.#notStarted = undefined
    this.failure = undefined
    this.diedAt = undefined
    this.expectKilled(named?.by)
    this.paused = false
    this.startedMs = performance.now()
    this.live = undefined
    if (child.pid !== undefined) {
      this.id = {pid: child.pid, startTime: startTimeOf(child.pid) ?? ''}
      this.#processes.started(this.config.node, this.id)
      if ((launch.guarded || isLauncher) && !reused)
        this.#tree = new NodeProcesses(this.id, {mark, isLauncher, sharedMemory: this.#sharedMemory})
    }
    // The crash search sets its rules without the supervisor.
    const unwatch = isLauncher && this.isTraced ? this.fileRules?.onKill(() => this.#kill()) : undefined
    this.become('starting')
    this.#exited = child.ended.then(async how => {
      this.hasLostTracer = launch.tracer?.hasDied() ?? false
      // SIGTERM ends a launcher script at once, while its program is still shutting down.
      await this.#tree?.end(() => how === 'SIGTERM' && this.#isInGracePeriod)
      unwatch?.()
      this.#ended(how, output)
    })
    const monitor = this.#engine.monitor(
      this.config,
      {
        pipe: child.pipe,
        pid: child.pid ?? 0,
        logFile: this.logFile,
        logFrom: this.logFrom,
        hasHeardNoPeer: () => this.hasHeardNoPeer,
        reportState: live => this.setState(live),
        changed: change => this.change(change),
        stateFailed: error => {
          this.stateError = error
          this.events.changed()
        },
      },
      this.#cluster,
    )
    this.monitor = monitor
    if (monitor.incarnation) this.incarnation = monitor.incarnation
    const exited = this.#exited.then(() => undefined)
    monitor.readOutput?.()
    const ready = within(Promise.race([monitor.ready, exited]), this.#readyMs)
    const first = await (isLauncher ? this.#clock.awaitServer(this.config, ready) : ready)
    if (!first || 'failed' in first) return this.#failStart(first)
    this.incarnation = first.ready.incarnation
    if (this.fileRules?.refusal) this.events.noticed(`n${this.config.node}: ${this.fileRules.refusal}`)
    await this.events.ready()
    await Promise.race([monitor.watch(), exited])
    if (this.state === 'CRASHED') return this.#failStart(undefined)
    if (this.running) this.become(...this.#upOrRefused())
    return first
  }

  #spawn(launch: NodeLaunch, log: ChildLog, mark: number | undefined): Child {
    const isLauncher = launch.launcher === true
    const [command, args] = launch.guarded
      ? guarded(launch, {withGroup: isLauncher, mark})
      : [launch.command, launch.args]
    const child = started(command, args, {log, ...this.#surroundings(launch), detached: isLauncher})
    const pipe = child.stdio[3] as Duplex
    child.stdin.on('error', () => undefined)
    return {
      pid: child.pid,
      pipe: launch.guarded ? undefined : pipe,
      ended: new Promise(resolve => {
        child.once('exit', (code, signal) => resolve(signal ?? `exit ${code}`))
        // A process that could not be spawned emits no exit event.
        void child.then(({originalMessage}) => resolve(originalMessage ?? 'it did not start'))
      }),
      release() {
        pipe?.on('error', () => undefined)
        if (launch.guarded) pipe?.write(GUARD_DISMISSED)
        pipe?.destroy()
      },
    }
  }

  #surroundings({cwd = this.#dir, env}: NodeLaunch): {cwd: string; env: NodeJS.ProcessEnv} {
    return {cwd, env: {...inheritedEnvironment(), ...NODE_CLOCK, ...env}}
  }

  /** Undefined: this start needs a new process. */
  async #reusableFor(launch: NodeLaunch): Promise<ReusableProcess | undefined> {
    const {command, args, startReusable} = launch
    if (!startReusable) return undefined
    if (this.#reusable?.isUsable()) return this.#reusable
    await this.#reusable?.kill()
    this.#reusable = await startReusable({command, args, ...this.#surroundings(launch)})
    return this.#reusable
  }

  /** Ends a start that has not succeeded. `reported`: the reason, if the process or its monitor gave one. */
  async #failStart(reported: FailedStart | undefined): Promise<FailedStart> {
    const failure = (code: string, message: string): FailedStart =>
      reported ?? {failed: {code, message, exitCode: EXIT.environment}}
    this.#portTaken = reported?.failed.code === 'CHRONIK_PORT_IN_USE'
    // A process that is about to exit closes its pipe, or reports the reason, first.
    await within(this.#exited, DYING_MS)
    if (!this.running || !this.id) {
      await this.#exited
      return failure('CHRONIK_NODE_DIED', this.detail ?? 'it ended')
    }
    const silent = failure('CHRONIK_NODE_SILENT', 'it did not report being ready')
    this.#notStarted = silent.failed.message.replace(/\.$/, '')
    this.expectKilled(this.#portTaken ? PORT_TAKEN : 'by chronik: it did not start')
    this.#kill()
    await this.#exited
    return silent
  }

  /** Groups are opened after the start, too, and a refused one may be deleted. */
  protected override setState(live: NodeLive): void {
    super.setState(live)
    const [state, detail] = this.#upOrRefused()
    const isKnown = this.state === 'up' || this.state === 'refused'
    if (isKnown && (state !== this.state || detail !== this.detail)) this.become(state, detail)
  }

  #upOrRefused(): [NodeStateWord, string?] {
    if (this.otherDisk) return ['refused', ANOTHER_DISK]
    const [refused] = this.live?.refused ?? []
    if (!refused) return ['up']
    return ['refused', `${refused.file.slice(refused.file.lastIndexOf('/') + 1)}@${refused.at}`]
  }

  #captureOutput(): OutputCapture {
    const emptied = (bytes: number): void => {
      this.logFrom = 0
      this.events.flooded(bytes)
    }
    const mayHaveGrown = (): void => this.monitor?.readOutput?.()
    const output = new OutputCapture(this.logFile, {bytesMax: this.#logBytesMax, emptied, mayHaveGrown})
    this.logFrom = output.from
    return output
  }

  #failure(notStarted: string | undefined): NodeFailure {
    const {temporary} = this.#created
    const log = temporary ? temporary.logDir && keptLog(temporary.logDir, this.config.node) : this.logFile
    const output = errorExcerpt(this.logFile, this.logFrom, {hasExited: notStarted === undefined})
    if (this.fileRules?.refusal) output.lines.push(`chronik: ${this.fileRules.refusal}`)
    return {notStarted, diskError: this.fileRules?.recentError(), output, log}
  }

  #ended(how: string, output: OutputCapture): void {
    this.#endFileRules()
    if (this.hasLostTracer) this.expectKilled("by the death of chronik's tracer")
    const expected = this.#expected
    const child = this.#child
    this.#child = undefined
    this.#tree = undefined
    this.id = undefined
    this.paused = false
    this.endedAfterMs = performance.now() - this.startedMs
    this.#processes.gone(this.config.node)
    // Closing reads its log to the end.
    this.monitor?.close()
    output.close()
    this.lastLoggedState = this.monitor?.loggedState?.()
    this.monitor = undefined
    this.stateError = undefined
    child?.release?.()
    const isInjected = this.fileRules?.hasKilled || (expected !== undefined && this.#isCrashRequested)
    const crashed = !isInjected && isCrash(how, () => outputLines(this.logFile, this.logFrom))
    const asked = !crashed && (this.#expectedHow ?? how) === how ? expected : undefined
    const isForced = this.#graceIsOver && (how === 'SIGKILL' || how === 'SIGTERM')
    this.#graceIsOver = false
    if (asked === undefined) this.failure = {...this.#failure(undefined), ...(crashed && {crashed})}
    else if (this.#notStarted) this.failure = this.#failure(this.#notStarted)
    if (asked !== undefined && isForced)
      this.become('killed', `${asked}: SIGTERM was not enough for ${this.#graceMs / 1_000} s`)
    else if (asked !== undefined) this.become(this.#expectedState, asked)
    else this.become('CRASHED', this.#portTaken ? PORT_TAKEN : how)
    this.events.exited(how, asked)
  }

  /** After a crash point, any exit is expected: a wrapper script reports the death of its child as it likes. */
  #endFileRules(): void {
    const point = this.#filePoint
    this.#filePoint = undefined
    this.fileRules?.disarmAll()
    const {fired, first} = point?.rules.status() ?? {}
    if (!point || !fired) return
    this.diedAt = `${point.when} ${first ? describeOperation(first) : 'a file operation'}`
    this.expectKilled(point.by)
    this.#expectedHow = undefined
  }

  signal(signal: NodeJS.Signals, becomes: NodeStateWord, by: string): boolean {
    if (signal === 'SIGKILL') this.#isInGracePeriod = false
    if (!this.id || !this.#send(this.id, signal)) return false
    this.#expected = by
    this.#expectedState = becomes
    this.#expectedHow = undefined
    this.#isCrashRequested = isCrashSignal(signal)
    return true
  }

  override stopForKill(): (() => void) | undefined {
    const tree = this.#tree
    if (!tree || !this.running || this.paused) return undefined
    tree.stopQuickly()
    return () => void tree.signal('SIGCONT')
  }

  /** Linux reports SIGCONT to the tracer of each thread. A paused node gets that signal when it is resumed. */
  #interruptThreads(): void {
    if (this.id && !this.paused) this.#send(this.id, 'SIGCONT')
  }

  #send(id: ProcessId, signal: NodeJS.Signals): boolean {
    // This kill may reach the tracer too.
    if (signal === 'SIGKILL') this.#tracer?.hasDied()
    if (signal !== 'SIGKILL' || !this.#child?.stop)
      return this.#tree ? this.#tree.signal(signal) : signalProcess(id, signal)
    this.#child.stop()
    return true
  }

  #kill(): void {
    if (this.id) this.#send(this.id, 'SIGKILL')
  }

  async stop(by: string): Promise<{forced: boolean}> {
    if (this.paused) await this.resume()
    this.#isInGracePeriod = this.signal('SIGTERM', 'stopped', by)
    const forget = timeoutClock.after(this.#graceMs, () => {
      this.#isInGracePeriod = false
      this.#graceIsOver = true
      this.#kill()
    })
    await this.#exited
    forget()
    this.#isInGracePeriod = false
    return {forced: this.state === 'killed'}
  }

  expectKilled(by: string | undefined): void {
    this.#expected = by
    this.#expectedState = 'killed'
    this.#expectedHow = 'SIGKILL'
  }

  async armPoint(point: string, by: string): Promise<void> {
    if (this.fileRules && isFilePoint(point)) return this.#armFilePoint(this.fileRules, point, by)
    // Set first, because the node may crash before it responds.
    this.expectKilled(by)
    await this.inject({call: 'point', name: point}).catch(async (error: unknown) => {
      await within(this.#exited, DYING_MS)
      if (!this.running) return
      this.expectKilled(undefined)
      throw error
    })
  }

  #armFilePoint(rules: FileRules, text: string, by: string): void {
    if (this.#filePoint)
      throw new ChronikError('CHRONIK_BUSY', EXIT.labState, `n${this.config.node} already has an armed crash point.`)
    const point = parseFilePoint(text)
    this.#filePoint = {rules: rules.armPoint(point, () => this.#kill()), when: point.when, by}
  }

  async disarmPoint(): Promise<void> {
    if (!this.#filePoint) {
      this.expectKilled(undefined)
      return void (await this.inject({call: 'point'}).catch(() => undefined))
    }
    this.#filePoint.rules.disarm()
    if (!this.#filePoint.rules.status().fired) this.#filePoint = undefined
    // The operation has begun, so the kill can no longer be cancelled.
    else {
      this.#kill()
      await this.#exited
    }
  }

  async inject<O extends InsideRequest>(request: O): Promise<Measured[O['call']]> {
    if (!this.running || this.paused || !this.monitor) throw notRunning(this)
    if (request.call === 'clock') return (await this.#setClock(request)) as Measured[O['call']]
    return this.#engine.inject(this.config, request, this.#cluster)
  }

  /** An engine that can shift its nodes' wall clocks does that itself. */
  async #setClock({byMs, rate = 1}: {byMs: number; rate?: number}): Promise<Measured['clock']> {
    if (!this.id) throw notRunning(this)
    const isOwnJump = this.#engine.definition.setClock !== undefined
    const wallMs = await this.#clock.set(this.id.pid, {byMs: isOwnJump ? 0 : byMs, rate})
    return isOwnJump ? this.#engine.inject(this.config, {call: 'clock', byMs}, this.#cluster) : {wallMs}
  }

  async pause(): Promise<boolean> {
    if (!this.id || !this.#send(this.id, 'SIGSTOP')) return false
    this.paused = true
    this.become('paused')
    return true
  }

  async confirmPaused(): Promise<string | undefined> {
    const {id} = this
    if (!id) return undefined
    const areAllStopped = (): boolean => this.paused && (this.#tree?.confirmStopped() ?? isStopped(id))
    const isConfirmed = await timeoutClock.until(areAllStopped, {withinMs: STOPPED_MS, everyMs: 2})
    if (!isConfirmed) return undefined
    if (!this.#isOwnServer) this.#isOwnServer = requireStoppedServer(this.config)
    return `pid ${id.pid} is in the stopped state`
  }

  override confirmGone(): Promise<void> {
    return requireClosedPorts(this.config)
  }

  async resume(): Promise<boolean> {
    if (!this.id || !this.#send(this.id, 'SIGCONT')) return false
    this.paused = false
    this.become(...this.#upOrRefused())
    return true
  }

  async end(mode: 'stop' | 'kill', by: string): Promise<{stopped: boolean; note?: string}> {
    const ended = this.running ? await this.#endProcesses(mode, by) : {stopped: false}
    await this.#reusable?.kill()
    await this.#sharedMemory.remove()
    return ended
  }

  async #endProcesses(mode: 'stop' | 'kill', by: string): Promise<{stopped: boolean; note?: string}> {
    if (mode === 'stop') {
      const {forced} = await this.stop(by)
      return {stopped: true, ...(forced ? {note: `n${this.config.node} needed SIGKILL`} : {})}
    }
    if (this.paused) await this.resume()
    this.signal('SIGKILL', 'stopped', by)
    await this.exited
    return {stopped: true}
  }
}
