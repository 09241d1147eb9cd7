import * as re2 from 're2js'
import type {NodeConfig} from '../../base/contracts/node-config.ts'
import type {ExitCode} from '../../base/errors.ts'
import {ChronikError, EXIT, isDiskFull, messageOf, systemError} from '../../base/errors.ts'
import {InvariantError} from '../../base/invariant.ts'
import type {Cancellable, Io, LogLevel} from '../../base/io/ports.ts'
import {type Random, SeededRandom} from '../../base/random.ts'
import type {NodeView, RunningNode} from '../server/node.ts'
import {runNode} from '../server/node.ts'
import type {BrokerParts} from '../server/parts.ts'
import {RESERVE_FILE} from '../wal/reserve.ts'
import {type DiskCallName, type DiskOperation, DiskPort, type OpenFiles, SimDisk} from './disk.ts'
import type {EventLoop, Micros, Owner} from './event-loop.ts'
import type {Host, SimNetwork} from './network.ts'
import type {NetCallName} from './socket.ts'
import {between, chance, type Streams} from './streams.ts'

/**
 * Where a process crashes: at its n-th call of this kind on a path that contains this text, before, during or after the
 * call.
 */
export interface CrashPoint {
  call: DiskCallName | NetCallName
  /** A part of the path; for connections `peer` or `client`; empty: any. */
  path: string
  /** How many calls pass first. */
  skip: number
  when: 'before' | 'inside' | 'after'
  /** A power loss: everything that is not synced may be lost. */
  power: boolean
}

/** A call to the disk that fails. */
export interface DiskFault {
  call: DiskCallName
  path: string
  skip: number
  /** `EIO`, or a stall in milliseconds. */
  what: 'EIO' | {stallMs: number}
}

export type Ending = 'process' | 'power' | 'exit' | 'stopped'

/** The events of a machine, for the simulation's observers. */
export interface MachineEvents {
  /** A process begins with this disk. */
  begins(machine: Machine, incarnation: Incarnation): void
  ended(machine: Machine, incarnation: Incarnation, how: Ending, why: string): void
  /** A process begins a call to its disk. */
  calls(incarnation: Incarnation, operation: DiskOperation<unknown>): void
  /** An injected disk fault has happened. */
  happened(what: string): void
  logged(incarnation: Incarnation, level: LogLevel, line: string): void
  /** A process is still running one second after a failed sync. */
  outlived(incarnation: Incarnation, path: string): void
}

class Exited extends Error {}

/** One process of a node. When it has ended, none of its calls ever settles, and nothing that it does has an effect. */
export class Incarnation implements Owner {
  readonly name: string
  readonly number: number
  readonly machine: Machine
  alive = true
  paused = false
  view: NodeView | undefined
  node: RunningNode | undefined
  /** When this process began. */
  readonly bornAt: Micros
  crashPoint: CrashPoint | undefined
  diskFaults: DiskFault[] = []
  /** How many of its calls to the disk a fault is holding up. */
  stalledCalls = 0
  /** Its calls to the disk that have not ended. */
  readonly inFlight = new Set<DiskOperation<unknown>>()
  readonly openFiles: OpenFiles = new Set()
  /** The paths of the files that it has created. */
  readonly created = new Set<string>()
  /** It has released a piece of its reserve. */
  hasUsedReserve = false
  stopping = false
  /** It is the first process with this disk. */
  first = false
  /**
   * The kinds of disk calls with injected failures. The node may exit because of them, and a log that it refuses after
   * a failed read may be valid.
   */
  readonly failed = new Set<DiskCallName>()
  /** How many writes the disk had refused before, because it was full. */
  readonly refusedBefore: number

  constructor(machine: Machine, number: number, bornAt: Micros) {
    this.refusedBefore = machine.disk.refused
    this.machine = machine
    this.number = number
    this.name = `n${machine.id}.${number}`
    this.bornAt = bornAt
  }

  threw(error: unknown): void {
    if (!this.alive || error instanceof Exited) return
    const code = error instanceof ChronikError ? error.exitCode : EXIT.bug
    const what =
      error instanceof InvariantError
        ? error.message
        : error instanceof Error
          ? (error.stack ?? error.message)
          : String(error)
    this.machine.end(this, 'exit', `exit ${code}: ${what}`)
  }
}

/** A machine with one disk, one address, and at most one process at a time: the broker itself, on simulated ports. */
export class Machine implements Host {
  readonly id: number
  readonly name: string
  readonly disk = new SimDisk()
  on = true
  /** How many disks it has had, with the current one. */
  disks = 1
  /** No process has used this disk yet. */
  #fresh = true
  #away = false
  incarnation: Incarnation | undefined
  incarnations = 0
  /** It lost power since its last process began, so its disk may have changed. */
  lostPower = false
  /** How far its wall clock is off, ms. */
  wallOffsetMs = 0
  /** A fixed sync duration; undefined: random, and occasionally slow. */
  syncMicros: Micros | undefined
  /** How fast its clocks run, since when, and what the monotonic clock showed then. */
  #clockRate = 1
  #rateSince: Micros = 0
  #shownThen = 1_000
  readonly #loop: EventLoop
  readonly #network: SimNetwork
  readonly #streams: Streams
  /** Draws how long calls to its disk take. */
  readonly #diskRandom: Random
  readonly #seed: number
  readonly config: NodeConfig
  readonly #parts: BrokerParts
  readonly #events: MachineEvents

  constructor(of: {
    loop: EventLoop
    network: SimNetwork
    streams: Streams
    seed: number
    config: NodeConfig
    parts: BrokerParts
    events: MachineEvents
  }) {
    this.#loop = of.loop
    this.#network = of.network
    this.#streams = of.streams
    this.#seed = of.seed
    this.config = of.config
    this.#parts = of.parts
    this.#events = of.events
    this.id = of.config.node
    this.name = of.config.raft.host
    this.#diskRandom = of.streams.of('disk', this.id)
    of.network.add(this)
  }

  start(): void {
    if (this.incarnation || this.#away) return
    // After a failed sync, the page cache holds data that is not on the disk, so the machine must be rebooted before
    // the node is restarted (docs/internals/formats.md).
    if (this.disk.hasFailedSync) this.#powerOff()
    if (!this.on) {
      this.on = true
      this.#network.booted(this)
    }
    const incarnation = new Incarnation(this, ++this.incarnations, this.#loop.now)
    incarnation.first = this.#fresh
    this.#fresh = false
    this.incarnation = incarnation
    this.#events.begins(this, incarnation)
    const facts = {
      pid: 1_000 * this.id + incarnation.number,
      residentBytes: () => 0,
      stopRequested: () => this.stop(),
      onView: (view: NodeView) => {
        incarnation.view = view
      },
    }
    this.#loop.schedule(
      between(this.#streams.of('start', this.id), 1_000, 30_000),
      incarnation,
      'start',
      incarnation.name,
      0,
      () => {
        runNode(this.#io(incarnation), this.config, this.#parts, facts).then(
          node => {
            incarnation.node = node
          },
          // This is how the node program ends when it cannot start (programs/shared).
          error =>
            error instanceof ChronikError
              ? incarnation.threw(error)
              : this.end(incarnation, 'exit', `exit ${EXIT.environment}: ${messageOf(error)}`),
        )
      },
    )
  }

  /** SIGTERM: the node ends by itself. */
  stop(): void {
    const {incarnation} = this
    if (!incarnation?.node || incarnation.stopping) return
    incarnation.stopping = true
    const {node} = incarnation
    this.#loop.schedule(0, incarnation, 'stop', incarnation.name, 0, () => {
      node.stop().then(
        () => this.end(incarnation, 'stopped', 'stopped'),
        error => incarnation.threw(error),
      )
    })
  }

  /** Ends the process at once. With `power` the machine is off, too, and its disk loses what was not synced. */
  kill(power: boolean): void {
    const {incarnation} = this
    if (incarnation) this.end(incarnation, power ? 'power' : 'process', power ? 'power lost' : 'killed')
    else if (power) this.#powerOff()
  }

  end(incarnation: Incarnation, how: Ending, why: string): void {
    if (!incarnation.alive) return
    incarnation.alive = false
    this.incarnation = undefined
    this.#network.died(incarnation, how === 'power')
    if (how === 'power') this.#powerOff()
    this.#events.ended(this, incarnation, how, why)
  }

  #powerOff(): void {
    this.on = false
    this.lostPower = true
    this.disk.powerLoss(this.#streams.of('power', this.id))
  }

  /** Keeps it down until it is brought back. It is powered off, unless `power` is false. */
  decommission(power = true): void {
    this.kill(power)
    this.#away = true
  }

  comeBack(): void {
    this.#away = false
  }

  /** Installs an empty disk, which is monitored like the old one. */
  newDisk(): void {
    this.disk.wipe()
    this.disks++
    this.#fresh = true
    this.lostPower = false
  }

  /** Installs an empty, unmonitored disk. */
  wipe(): void {
    this.disk.wipe()
    this.disk.watcher = undefined
  }

  setClockRate(rate: number): void {
    this.#shownThen = this.#monotonicMs()
    this.#rateSince = this.#loop.now
    this.#clockRate = rate
  }

  #monotonicMs(): number {
    return this.#shownThen + ((this.#loop.now - this.#rateSince) / 1_000) * this.#clockRate
  }

  pause(): void {
    if (this.incarnation) this.incarnation.paused = true
  }

  resume(): void {
    if (!this.incarnation?.paused) return
    this.incarnation.paused = false
    this.#loop.release(this.incarnation)
  }

  #io(incarnation: Incarnation): Io {
    const loop = this.#loop
    const timerRandom = this.#streams.of('timer', this.id)
    return {
      clock: {
        monotonicMs: () => this.#monotonicMs(),
        wallMs: () => Math.floor(1_700_000_000_000 + this.#monotonicMs() + this.wallOffsetMs),
        after: (ms, run): Cancellable => {
          // Like a real timer, it never fires early and always a little late.
          const inMicros = Math.ceil((Math.max(1, ms) * 1_000) / this.#clockRate) + timerRandom.below(300)
          if (!incarnation.alive) return {cancel: () => {}}
          const step = loop.schedule(inMicros, incarnation, 'timer', '', Math.round(ms), run)
          return {
            cancel: () => {
              step.run = undefined
            },
          }
        },
        soon: run => {
          if (incarnation.alive) loop.schedule(1 + timerRandom.below(20), incarnation, 'soon', '', 0, run)
        },
      },
      random: new SeededRandom(`${this.#seed}/random/${this.id}/${incarnation.number}`),
      disk: new DiskPort(this.disk, operation => this.#call(incarnation, operation), incarnation.openFiles),
      network: this.#network.port(incarnation, this, (call, about) => {
        const point = incarnation.alive ? this.#pointReached(incarnation, call, about) : undefined
        return point && {when: point.when, die: () => this.#crash(incarnation, point)}
      }),
      // The simulated clients do not compress anything.
      decompress: () => Promise.resolve(undefined),
      compress: () => Promise.resolve(undefined),
      re2,
      log: (level, line) => {
        if (incarnation.alive) this.#events.logged(incarnation, level, line)
      },
      exit: (code: ExitCode): never => {
        this.end(incarnation, 'exit', `exit ${code}`)
        throw new Exited()
      },
      point: () => undefined,
    }
  }

  /** Decides when a call to the disk happens, and whether it does. */
  #call<T>(incarnation: Incarnation, operation: DiskOperation<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (!incarnation.alive) return
      const {call, path, bytes} = operation
      this.#events.calls(incarnation, operation)
      incarnation.inFlight.add(operation)
      if (call === 'create') incarnation.created.add(path)
      if (call === 'truncate' && path === RESERVE_FILE) incarnation.hasUsedReserve = true
      const fault = this.#faultOf(incarnation, call, path)
      const stall = typeof fault?.what === 'object' ? fault.what.stallMs * 1_000 : 0
      if (stall > 0) incarnation.stalledCalls++
      this.#loop.schedule(this.#delay(call) + stall, incarnation, call, path, bytes, () => {
        incarnation.inFlight.delete(operation)
        if (stall > 0) incarnation.stalledCalls--
        const point = this.#pointReached(incarnation, call, path)
        if (point && point.when !== 'after') {
          if (point.when === 'inside') operation.part?.(this.#streams.of('part', this.id).below(1_000))
          this.#crash(incarnation, point)
          return
        }
        try {
          if (fault) this.#events.happened(`${fault.what === 'EIO' ? 'EIO' : 'stall'} in ${call}`)
          if (fault?.what === 'EIO') {
            operation.failed?.()
            incarnation.failed.add(call)
            if (call === 'sync') this.#mustEnd(incarnation, path)
            throw systemError('EIO', path)
          }
          const result = operation.whole()
          if (point) this.#crash(incarnation, point)
          else resolve(result)
        } catch (error) {
          if (isDiskFull(error)) this.#events.happened(`no room in ${call}`)
          if (point) this.#crash(incarnation, point)
          else reject(error as Error)
        }
      })
    })
  }

  /** A failed sync is final: the node has to end soon. */
  #mustEnd(incarnation: Incarnation, path: string): void {
    this.#loop.schedule(1_000_000, undefined, 'must have ended', incarnation.name, 0, () => {
      if (incarnation.alive && !incarnation.paused) this.#events.outlived(incarnation, path)
    })
  }

  #crash(incarnation: Incarnation, point: CrashPoint): void {
    const at = `${point.when} ${point.call} ${point.path}`
    this.end(incarnation, point.power ? 'power' : 'process', point.power ? `power lost ${at}` : `killed ${at}`)
  }

  #pointReached(incarnation: Incarnation, call: CrashPoint['call'], path: string): CrashPoint | undefined {
    const point = incarnation.crashPoint
    if (!point || point.call !== call || !path.includes(point.path) || point.skip-- > 0) return undefined
    return point
  }

  #faultOf(incarnation: Incarnation, call: DiskCallName, path: string): DiskFault | undefined {
    if (incarnation.diskFaults.length === 0) return undefined
    const at = incarnation.diskFaults.findIndex(f => f.call === call && path.includes(f.path) && f.skip-- <= 0)
    return at < 0 ? undefined : incarnation.diskFaults.splice(at, 1)[0]
  }

  #delay(call: DiskCallName): Micros {
    const random = this.#diskRandom
    if (call === 'sync' || call === 'syncDir')
      return this.syncMicros ?? (chance(random, 15) ? between(random, 3_000, 25_000) : between(random, 200, 1_200))
    return call === 'append' ? between(random, 15, 60) : between(random, 10, 80)
  }
}
