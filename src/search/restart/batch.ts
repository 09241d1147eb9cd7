// Runs many sequences on one server, and compares the state of each across every restart.
import {setTimeout} from 'node:timers/promises'
import pMap from 'p-map'
import type {FieldDifference, FlatState, IgnoredField, Scope, Transition} from '../../base/contracts/generated-calls.ts'
import {type CallSequence, isCrash, type Restart, type ServerPlan} from '../../base/contracts/restart-case.ts'
import {ChronikError, EXIT, messageOf} from '../../base/errors.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {oneLine} from '../../base/one-line.ts'
import {hasTimer} from '../../workloads/generated/arguments.ts'
import {Catalogue} from '../../workloads/generated/catalogue.ts'
import {type Comparison, compare, flatten, isSame} from '../../workloads/generated/differences.ts'
import type {Control} from './control.ts'
import {SequenceRun} from './sequence-run.ts'
import type {EngineCalls, Exit, Server, Servers} from './server.ts'
import {limited, retried} from './time-limit.ts'

const CONCURRENCY = 20
const QUIET_MS = 150
const EXPIRY_MS = 2_500
const CLUSTER_SLOWNESS = 5
/** A state that still changes after so many quiet periods is unknown. */
const READS_MAX = 8
/** A difference must last for so many quiet periods. A replica may lag for longer. */
const LASTS = {restart: 3, replica: 12}
const READ_MS = 10_000
/** The field of a state that stands for an error of its read. */
const UNREADABLE = 'read error'

/** The state was quiet before the restart, and has differed from that in every read since. */
export const UNSETTLED_AFTER_RESTART = 'the state does not settle after the restart'

type Reader = 'state' | 'replicaState'

export interface BatchOptions {
  /** Replaces the time that a running node may take to serve, except on empty disks. */
  servesWithinMs?: number
  /** Refused calls are repeated with fewer options. */
  repairs?: boolean
  /** When the search ends, it returns what it has compared so far, instead of throwing. */
  mayBeCutShort?: boolean
  /** In place of each restart, it waits this long. */
  controlMs?: number
  /** The fields that these have shown to change by themselves are not compared across a restart. */
  controls?: readonly Control[]
  /** Called before the server is removed. */
  inspect?(server: Server, result: BatchResult): Promise<void>
}

export interface Compared {
  run: SequenceRun
  what: Restart | 'replica'
  /** Its state differs from that of a scope without calls. */
  hasState: boolean
  ignored: ReadonlySet<IgnoredField>
  /** Of an absence: the node has caught up, and from a snapshot if the engine has a `snapshotLine`. */
  isConfirmed?: boolean
}

export interface BatchResult {
  runs: SequenceRun[]
  compared: Compared[]
  /** The starts after a kill or power loss across which a state was compared. */
  crashStarts: Array<{hasReplayed: boolean}>
  exit?: Exit & {round: number}
  /** The longest restart. */
  restartMs: number
}

export const DOES_NOT_SERVE = 'the server does not serve'

class Exited extends Error {
  readonly exit: Exit

  constructor(exit: Exit) {
    super(exit.message)
    this.exit = exit
  }
}

export class Batches {
  readonly servers: Servers
  readonly #signal: AbortSignal
  readonly #workingReaders = new Set<Reader>()
  #catalogue: Catalogue | undefined

  constructor(servers: Servers, signal: AbortSignal) {
    this.servers = servers
    this.#signal = signal
  }

  /** Known once a server has started. */
  get catalogue(): Catalogue {
    return this.#catalogue as Catalogue
  }

  async run(
    plan: ServerPlan,
    sequences: () => readonly CallSequence[],
    options: BatchOptions = {},
  ): Promise<BatchResult> {
    const server = await this.servers.open(plan, this.#signal)
    const batch = new Batch(this.servers, server, plan, options, this.#workingReaders, this.#signal)
    try {
      const client = await batch.connectFirst()
      this.#catalogue ??= await Catalogue.of(this.servers.calls, client)
      const result = await batch.run(sequences(), this.#catalogue)
      await options.inspect?.(server, result)
      return result
    } finally {
      await batch.disconnect()
      await server.close()
    }
  }
}

class Batch {
  readonly #calls: EngineCalls
  readonly #servesFirstWithinMs: number
  readonly #servesWithinMs: number
  readonly #controlMinMs: number
  readonly #server: Server
  readonly #plan: ServerPlan
  readonly #options: BatchOptions
  readonly #signal: AbortSignal
  readonly #quietMs: number
  /** The engine's functions that have returned a state, on any server of the search. */
  readonly #workingReaders: Set<Reader>
  readonly #result: BatchResult = {runs: [], compared: [], crashStarts: [], restartMs: 0}
  #clients: unknown[] = []

  constructor(
    servers: Servers,
    server: Server,
    plan: ServerPlan,
    options: BatchOptions,
    workingReaders: Set<Reader>,
    signal: AbortSignal,
  ) {
    this.#calls = servers.calls
    this.#servesFirstWithinMs = servers.servesWithinMs
    this.#servesWithinMs = options.servesWithinMs ?? servers.servesWithinMs
    this.#controlMinMs = servers.controlMinMs
    this.#server = server
    this.#plan = plan
    this.#options = options
    this.#workingReaders = workingReaders
    this.#signal = signal
    this.#quietMs = (servers.calls.quietMs ?? QUIET_MS) * (plan.nodes > 1 ? CLUSTER_SLOWNESS : 1)
  }

  /** No call has been made yet, so a failure here is no finding. */
  async connectFirst(): Promise<unknown> {
    try {
      await this.#connect(this.#server.nodes, this.#servesFirstWithinMs)
      return this.#clients[0]
    } catch (error) {
      if (!(error instanceof Exited)) throw error
      const message = [`On empty disks, ${error.message}`, ...error.exit.output].join('\n')
      throw new ChronikError('CHRONIK_NODE_FAILED', EXIT.environment, message)
    }
  }

  async disconnect(): Promise<void> {
    await Promise.allSettled(this.#clients.splice(0).map(async client => this.#calls.close?.(client)))
  }

  async run(sequences: readonly CallSequence[], catalogue: Catalogue): Promise<BatchResult> {
    this.#result.runs = sequences.map((sequence, at) => new SequenceRun(sequence, at + 1, this.#plan.nodes))
    for (const [round, restart] of this.#plan.restarts.entries())
      try {
        if (this.#live.length > 0) await this.#runRound(round, restart, catalogue)
      } catch (error) {
        if (error instanceof Exited) return {...this.#result, exit: {...error.exit, round}}
        if (!this.#signal.aborted || !this.#options.mayBeCutShort) throw error
        const {runs, compared} = this.#result
        const reached = new Set(compared.map(({run}) => run))
        return {...this.#result, runs: runs.filter(run => reached.has(run) || !run.isLive)}
      }
    return this.#result
  }

  get #live(): SequenceRun[] {
    return this.#result.runs.filter(run => run.isLive)
  }

  async #runRound(round: number, restart: Restart, catalogue: Catalogue): Promise<void> {
    const {controlMs, repairs = false} = this.#options
    if (restart === 'absence' && controlMs === undefined) {
      await this.disconnect()
      await this.#server.end(restart)
      await this.#connect(this.#server.nodes.slice(0, -1))
    }
    const making = {client: this.#clients[0], catalogue, repairs, signal: this.#signal}
    for (const owns of [false, true])
      await this.#each(
        this.#live.filter(run => run.scope.ownsServer === owns),
        run => run.makeRound(round, making),
      )
    await this.#requireNoExit()
    if (this.#live.some(run => run.made.some(({args}) => hasTimer(args))))
      await this.#pause(this.#calls.expiryMs ?? EXPIRY_MS)
    const across = restart === 'absence' ? 'stop' : restart
    let before = await this.#settledStates()
    // A copy that has not resumed after the last restart lacks the writes of this round.
    if (round > 0 && (await this.#awaitCopies(round, across, before))) before = await this.#settledStates()
    const unused = new SequenceRun({steps: []}, 0, this.#plan.nodes).scope
    const empty = anonymous(await this.#read(unused), unused)
    const hasState = (run: SequenceRun): boolean => !this.#isSame(empty, anonymous(before.get(run) ?? {}, run.scope))
    const printed = this.#server.output().map(text => text.length)
    if (controlMs === undefined) await this.#restart(restart)
    else await this.#pause(Math.max(this.#controlMinMs, controlMs))
    const hasCrashed = isCrash(restart) && controlMs === undefined
    const hasReplayed = hasCrashed && (await this.#hasReplayed(printed))
    const earlier = this.#result.compared.length
    const after = new Map<SequenceRun, FlatState>()
    await this.#compare({round, across, what: restart, hasState}, async run => {
      after.set(run, await this.#read(run.scope))
      return [before.get(run), after.get(run)] as FlatState[]
    })
    if (hasCrashed && this.#result.compared.slice(earlier).some(one => one.hasState))
      this.#result.crashStarts.push({hasReplayed})
    await this.#awaitCopies(round, across, after)
    if (this.#plan.nodes > 1)
      await this.#compare({round, across: 'replica', what: 'replica', hasState}, run =>
        Promise.all(this.#clients.map(client => this.#read(run.scope, client))),
      )
    if (restart === 'absence') this.#noteSnapshot(printed)
  }

  /** Whether any node has. `printed`: the length of each node's output before the crash. */
  async #hasReplayed(printed: readonly number[]): Promise<boolean> {
    const {replay} = this.#calls
    if (!replay) return false
    for (const [at, text] of this.#server.output().entries()) {
      const output = text.slice(printed[at])
      if (await this.#retried(async signal => replay.hasHappened(this.#clients[at], {output, signal}))) return true
    }
    return false
  }

  /**
   * Waits for the copies that are behind their origins in these states, and returns whether there were any. A sequence
   * fails if its copy is still behind after `catchUpMs`.
   */
  async #awaitCopies(round: number, across: Transition, states: ReadonlyMap<SequenceRun, FlatState>): Promise<boolean> {
    const {copies} = this.#calls
    if (!copies) return false
    const behind = ({scope}: SequenceRun, state: FlatState): FieldDifference[] =>
      this.#unexplained(copies.behind(state, scope), state, scope)
    const timeout = timeoutClock.start(copies.catchUpMs)
    const late = this.#live.filter(run => behind(run, states.get(run) ?? {}).length > 0)
    for (let waiting = late; waiting.length > 0; ) {
      await this.#pause(this.#quietMs)
      const isLastRead = timeout.isOver
      waiting = await this.#filter(waiting, async run => {
        const state = await this.#read(run.scope)
        if (UNREADABLE in state) run.unknown = `${state[UNREADABLE]}`
        const differences = run.isLive ? behind(run, state) : []
        if (differences.length === 0) return false
        if (isLastRead) run.failure = {round, across, differences, before: state, isOfCopy: true}
        return run.isLive
      })
    }
    return late.length > 0
  }

  #unexplained(differences: FieldDifference[], before: FlatState, {name}: Scope): FieldDifference[] {
    const {controls = []} = this.#options
    return controls.reduce((rest, control) => control.unexplained(rest, before, name), differences)
  }

  /** `printed`: the length of each node's output before the absent node has returned. */
  #noteSnapshot(printed: readonly number[]): void {
    const {snapshotLine} = this.#calls
    const isSeen =
      !snapshotLine || this.#server.output().some((text, at) => text.slice(printed[at]).search(snapshotLine) >= 0)
    for (const one of this.#result.compared) if (one.what === 'absence') one.isConfirmed = isSeen
  }

  async #restart(restart: Restart): Promise<void> {
    const beganMs = performance.now()
    const needsStop = restart !== 'absence' || !this.#calls.snapshot
    if (!needsStop) {
      const scopes = this.#live.map(run => run.scope)
      await this.#retried(async signal => this.#calls.snapshot?.(this.#clients, scopes, {signal}))
    }
    await this.disconnect()
    if (needsStop) await this.#server.end(restart === 'absence' ? 'stop' : restart)
    await this.#requireNoExit()
    await this.#server.start()
    await this.#requireNoExit()
    await this.#connect(this.#server.nodes)
    this.#result.restartMs = Math.max(this.#result.restartMs, performance.now() - beganMs)
  }

  async #connect(running: readonly unknown[], withinMs = this.#servesWithinMs): Promise<void> {
    for (const node of running)
      this.#clients.push(await this.#retried(signal => this.#calls.connect(node, {running, signal}), withinMs))
  }

  async #retried<T>(work: (signal: AbortSignal) => Promise<T>, withinMs = this.#servesWithinMs): Promise<T> {
    try {
      return await retried(withinMs, this.#signal, work, () => this.#requireNoExit())
    } catch (error) {
      if (error instanceof Exited || this.#signal.aborted) throw error
      throw new Exited({message: DOES_NOT_SERVE, output: [messageOf(error)], isCrash: false})
    }
  }

  /** Reads each state until it is the same twice in a row. */
  async #settledStates(): Promise<Map<SequenceRun, FlatState>> {
    const states = new Map<SequenceRun, FlatState>()
    let moving = this.#live
    for (let reads = 0; moving.length > 0 && reads < READS_MAX; reads++) {
      if (reads > 0) await this.#pause(this.#quietMs)
      moving = await this.#filter(moving, async run => {
        const [last, now] = [states.get(run), await this.#read(run.scope)]
        states.set(run, now)
        if (UNREADABLE in now) run.unknown = `${now[UNREADABLE]}`
        return run.isLive && (!last || !this.#isSame(last, now))
      })
    }
    for (const run of moving) run.unknown = 'the state does not settle'
    return states
  }

  /** Compares the first of a sequence's states with the others, until they are equal or stay different. */
  async #compare(
    {
      round,
      across,
      what,
      hasState,
    }: {round: number; across: Transition; what: Compared['what']; hasState(run: SequenceRun): boolean},
    statesOf: (run: SequenceRun) => Promise<FlatState[]>,
  ): Promise<void> {
    const lasts = across === 'replica' ? LASTS.replica : LASTS.restart
    const last = new Map<SequenceRun, {states: FlatState[]; times: number}>()
    let undecided = this.#live
    for (let reads = 0; undecided.length > 0 && reads < READS_MAX + lasts; reads++) {
      if (reads > 0) await this.#pause(this.#quietMs)
      undecided = await this.#filter(undecided, async run => {
        const states = await statesOf(run)
        const all = states.slice(1).map(state => this.#comparison(states[0], state, across))
        const {differences: found} = all.find(one => one.differences.length > 0) ?? all[0]
        const differences = across === 'replica' ? found : this.#unexplained(found, states[0], run.scope)
        // A read that also fails in a control shows nothing, so the state has not been compared.
        if (differences.length === 0 && found[0]?.path === UNREADABLE) {
          run.unknown = `${found[0].after}`
          return false
        }
        const earlier = last.get(run)
        const times = earlier?.states.every((state, at) => this.#isSame(state, states[at])) ? earlier.times + 1 : 0
        last.set(run, {states, times})
        // A read that fails has been repeated already.
        if (differences.length > 0 && times < lasts && differences[0].path !== UNREADABLE) return true
        if (differences.length > 0) run.failure = {round, across, differences, before: states[0]}
        const ignored = new Set(all.flatMap(one => [...one.ignored]))
        this.#result.compared.push({run, what, hasState: hasState(run), ignored})
        return false
      })
    }
    for (const run of undecided) run.unknown = UNSETTLED_AFTER_RESTART
  }

  #comparison(before: FlatState, after: FlatState, across: Transition): Comparison {
    const error = after[UNREADABLE] ?? before[UNREADABLE]
    if (error !== undefined) return {differences: [{path: UNREADABLE, after: error}], ignored: new Set()}
    return compare(before, after, this.#calls.ignored ?? [], across)
  }

  #isSame(a: FlatState, b: FlatState): boolean {
    return isSame(a, b, this.#calls.ignored ?? [])
  }

  /** With `replica`, it reads what is compared between replicas, from that client. */
  async #read(scope: Scope, replica?: unknown): Promise<FlatState> {
    const reader = replica !== undefined && this.#calls.replicaState ? 'replicaState' : 'state'
    const read = this.#calls[reader] as EngineCalls['state']
    const once = (signal: AbortSignal): ReturnType<typeof read> =>
      limited(READ_MS, signal, limit => read.call(this.#calls, replica ?? this.#clients[0], scope, {signal: limit}))
    const withinMs = this.#plan.nodes > 1 ? this.#servesWithinMs / 2 : READ_MS
    try {
      const state = flatten(await retried(withinMs, this.#signal, once, () => this.#requireNoExit()))
      this.#workingReaders.add(reader)
      return state
    } catch (error) {
      if (error instanceof Exited || this.#signal.aborted) throw error
      if (this.#workingReaders.has(reader)) return {[UNREADABLE]: messageOf(error)}
      const message = `Nothing can be compared, because every call of generatedCalls.${reader} has failed: ${messageOf(error)}`
      throw new ChronikError('CHRONIK_STATE_UNREADABLE', EXIT.unknown, oneLine(message), {cause: error})
    }
  }

  async #filter(runs: readonly SequenceRun[], test: (run: SequenceRun) => Promise<boolean>): Promise<SequenceRun[]> {
    const results = await this.#each(runs, test)
    await this.#requireNoExit()
    return runs.filter((_, at) => results[at])
  }

  #each<T>(runs: readonly SequenceRun[], work: (run: SequenceRun) => Promise<T>): Promise<T[]> {
    return pMap(runs, work, {concurrency: CONCURRENCY * this.#plan.nodes})
  }

  async #requireNoExit(): Promise<void> {
    this.#signal.throwIfAborted()
    const exit = await this.#server.exit()
    if (exit) throw new Exited(exit)
  }

  /** On a busy machine it waits longer, but at most three times as long. */
  async #pause(ms: number): Promise<void> {
    const timeout = timeoutClock.start(ms)
    await setTimeout(ms, undefined, {signal: this.#signal})
    await setTimeout(Math.min(2 * ms, Math.max(0, timeout.leftMs)), undefined, {signal: this.#signal})
  }
}

function anonymous(state: FlatState, {name}: Scope): FlatState {
  return JSON.parse(JSON.stringify(state).replaceAll(name, ''))
}
