import type {InsideRequest} from '../../../base/contracts/inside.ts'
import type {NodeConfig, ReadyLine} from '../../../base/contracts/node-config.ts'
import {
  type GroupChange,
  type GroupState,
  type NodeLive,
  withoutMeasurements,
} from '../../../base/contracts/node-state.ts'
import type {NodeFailure, NodeReading, NodeStateWord} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import {sameJson} from '../../../base/same-json.ts'
import type {PowerLoss} from '../../../engines/api.ts'
import type {IncarnationMonitor, Interception, Measured, StateError} from '../../../engines/engine.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {FileRules} from '../faults/file-rules.ts'
import type {ProcessId} from './process-id.ts'

const ASK_MS = 2_000
/**
 * Groups are often created in bulk, and the size of a state response grows with their number. So the request is
 * deferred while `stillMany` more appear in every `waitMs`, plus a millisecond for each new group.
 */
const NEW_GROUPS = {waitMs: 100, longerMsMax: 200, stillMany: 8}

export interface NodeEvents {
  /** Its process state or its reported state has changed. */
  changed(): void
  group(change: GroupChange): void
  /** Its process is about to start; the start waits for the result. */
  starting(): Promise<void>
  /** It has reported that it is ready. */
  ready(): Promise<void>
  /** One of the user's commands was run for it. */
  ran(verb: string, how: string, data: Record<string, unknown>): void
  /** An attached node responds again, although no action started it. */
  noticed(what: string): void
  /** An attached node stopped responding, although no action stopped it. */
  vanished(how: string): void
  exited(how: string, asked: string | undefined): void
  /** Its log exceeded the limit, and was truncated by this many bytes. */
  flooded(bytes: number): void
}

export function notRunning({config, paused, state}: NodeHandle): ChronikError {
  const message = `n${config.node} is ${state}: this requires a running node.`
  return new ChronikError('CHRONIK_NOT_RUNNING', EXIT.labState, message, {
    next: paused ? 'chronik resume' : 'chronik start',
  })
}

/** The observed state of one node, and the operations on it. */
export abstract class NodeHandle {
  readonly config: NodeConfig
  readonly logFile: string
  protected readonly events: NodeEvents
  state: NodeStateWord = 'stopped'
  detail: string | undefined
  sinceWallMs = Date.now()
  restarts = 0
  /** It runs `engineOptions.upgrade`. Only temporary clusters are upgraded, so this is not stored. */
  isUpgraded = false
  /** The crash search replaces its disk between starts, and checks that disk itself. */
  isTraced = false
  /** No message of a peer can have reached its current process yet. */
  hasHeardNoPeer = false
  /** Its process, where that is known. */
  id: ProcessId | undefined
  incarnation: string | undefined
  live: NodeLive | undefined
  asOfWallMs: number | undefined
  logFrom = 0
  startedMs = 0
  /** How long the previous incarnation ran. */
  endedAfterMs = 0
  paused = false
  /** The command of its last process, if chronik has started that. */
  command: string | undefined
  interception: Interception | undefined
  /** Set if its last process crashed or did not start. */
  failure: NodeFailure | undefined
  /** Its last process was killed by the death of chronik's tracer. */
  hasLostTracer = false
  stateError: StateError | undefined
  /** The file operation at which its last process was killed, such as `before fsync 1.log`. */
  diedAt: string | undefined
  /** Set if chronik traces its file operations. */
  fileRules: FileRules | undefined
  /** Set if its engine simulates the power loss. */
  losePower: ((options: {seed: string; all: boolean}) => PowerLoss) | undefined
  protected monitor: IncarnationMonitor | undefined
  /** Groups that have reported a change, but were in no complete state response yet. */
  readonly #newGroups = new Set<string>()
  /** The groups of `live` by name: a node may have thousands, and each of their changes looks one up. */
  #named: {of: GroupState[]; byName: Map<string, GroupState>} | undefined

  constructor(config: NodeConfig, logFile: string, events: NodeEvents) {
    this.config = config
    this.logFile = logFile
    this.events = events
  }

  abstract get running(): boolean
  /** Resolves when the current incarnation has ended; rejects if the command to end it failed. */
  abstract get exited(): Promise<void>
  /** Resolves when its files have been fetched after its exit. */
  get filesFetched(): Promise<void> {
    return Promise.resolve()
  }

  /**
   * Call this before starting a node that is not `running`, so that it gets no second process. It waits until the node
   * is down or is `running` after all, and throws if neither happens. With `startsIfUnsure`, a node counts as down
   * unless something shows that its process exists. Only an attached node can be in doubt.
   */
  async awaitUpOrDown(_options: {startsIfUnsure: boolean}): Promise<void> {}

  /** For display: `pid 4711`. */
  abstract get label(): string
  /** Why the action is not possible on this node, and how to enable it. Checked before the action begins. */
  abstract refuses(action: Action): string | undefined
  /** At the start of the cluster: starts a managed node, or looks for an attached one. */
  abstract begin(): Promise<{said: string} | Extract<ReadyLine, {failed: unknown}>>
  /** Resolves when it is ready, has refused to start, or has exited. `dieAt`: a crash point, requested by `by`. */
  abstract start(o?: {dieAt: string; by: string}): Promise<ReadyLine>
  /** Sends a signal, and expects the resulting exit. False: it had already exited. */
  abstract signal(signal: NodeJS.Signals, becomes: NodeStateWord, by: string): boolean
  /** After a requested exit. Throws if the node's server is still there. */
  async confirmGone(): Promise<void> {}
  /** Stops its processes for a kill that follows at once. The result undoes that; undefined if nothing was stopped. */
  stopForKill(): (() => void) | undefined {
    return undefined
  }
  /** A graceful stop, then a kill after the grace period. Resolves when it has exited. */
  abstract stop(by: string): Promise<{forced: boolean}>
  /** From now on, expects an exit by SIGKILL, and no other. Undefined cancels that. */
  abstract expectKilled(by: string | undefined): void
  /** Arms a crash point of a running node, and expects the resulting exit. */
  abstract armPoint(point: string, by: string): Promise<void>
  abstract disarmPoint(): Promise<void>
  /** Injects a fault inside the node; returns the node's measurement of it. */
  abstract inject<O extends InsideRequest>(request: O): Promise<Measured[O['call']]>
  /** `confirmPaused` shows whether it took effect. False: it had already exited. */
  abstract pause(): Promise<boolean>
  /** The evidence that it is paused; undefined if there was none in time. */
  abstract confirmPaused(): Promise<string | undefined>
  abstract resume(): Promise<boolean>
  /**
   * At the shutdown of the cluster: SIGTERM then SIGKILL, or SIGKILL alone; reports which was needed. An attached node
   * keeps running, and is no longer monitored.
   */
  abstract end(mode: 'stop' | 'kill', by: string): Promise<{stopped: boolean; note?: string}>

  /** The logged state of the last incarnation after its exit: it may have logged its recovery before a crash. */
  protected lastLoggedState: NodeReading['told']

  protected become(state: NodeStateWord, detail?: string): void {
    this.state = state
    this.detail = detail
    this.sinceWallMs = Date.now()
    this.events.changed()
  }

  /** For engines that report their recovery only in their log. */
  loggedState(): NodeReading['told'] {
    return this.monitor ? this.monitor.loggedState?.() : this.lastLoggedState
  }

  /** Its directory id is not the one that the other nodes know, so they refuse it. */
  get otherDisk(): boolean {
    const {directoryId: reported} = this.live ?? {}
    const {directoryId: known} = this.config
    return Boolean(reported && known) && reported !== known
  }

  group(name: string): GroupState | undefined {
    if (!this.live) return undefined
    const {groups} = this.live
    if (this.#named?.of !== groups) this.#named = {of: groups, byName: new Map(groups.map(g => [g.group, g]))}
    return this.#named.byName.get(name)
  }

  protected setState(live: NodeLive): void {
    // A copy, because later changes update the stored state in place, and the caller needs the original response.
    const before = this.live
    this.live = {...live, groups: live.groups.map(g => ({...g}))}
    this.asOfWallMs = Date.now()
    // Some engines report their progress only in such responses, and waits depend on it. An unchanged response triggers
    // no event: a listener that requests the state on each change would loop forever.
    if (!before || !sameJson(withoutMeasurements(before), withoutMeasurements(live))) this.events.changed()
  }

  protected change(change: GroupChange): void {
    const group = this.group(change.group)
    if (group) {
      const {role, leader, term, vote, commit, applied, lastIndex, lastTerm, synced, syncedTerm, serving} = change
      const reported = {role, leader, term, vote, commit, applied, lastIndex, lastTerm, synced, syncedTerm, serving}
      Object.assign(group, reported)
      // Stale members next to the new applied index would be a configuration that no node has.
      const {voters = group.voters, votersOutgoing, learners} = change.members ?? group
      Object.assign(group, {voters, votersOutgoing, learners})
      // The hash belongs to the previous applied index.
      group.stateHash = undefined
    } else {
      if (this.#newGroups.size === 0) this.#askAgain()
      this.#newGroups.add(change.group)
    }
    this.asOfWallMs = Date.now()
    this.events.group(change)
    this.events.changed()
  }

  /** A new group's members are only in a complete state response, so one is requested. */
  #askAgain(): void {
    const before = this.#newGroups.size
    setTimeout(() => {
      if (this.#newGroups.size - before >= NEW_GROUPS.stillMany) return this.#askAgain()
      // A response that was in flight may have included them.
      const isUnknown = [...this.#newGroups].some(group => !this.group(group))
      this.#newGroups.clear()
      if (isUnknown) void this.ask()
    }, NEW_GROUPS.waitMs + Math.min(before, NEW_GROUPS.longerMsMax)).unref()
  }

  /** Requests the node's state. Without a response, the reading has the reason. */
  async ask(): Promise<NodeReading> {
    const {node} = this.config
    const {monitor} = this
    const reading = (live: NodeLive | undefined, why?: string): NodeReading => {
      const reported = this.loggedState()
      return {
        node,
        source: monitor?.source ?? 'control',
        pushed: false,
        incarnation: live?.incarnation ?? this.incarnation ?? '',
        monotonicMs: performance.now(),
        wallMs: Date.now(),
        ...(live ? {live} : {}),
        ...(reported ? {told: reported} : {}),
        ...(why ? {why} : {}),
      }
    }
    if (!this.running || !monitor) return reading(undefined, `n${node} is ${this.state}`)
    if (this.paused) return reading(undefined, `n${node} is paused`)
    const live = await monitor.ask(ASK_MS)
    return live
      ? reading(live)
      : reading(undefined, this.stateError?.message ?? `n${node} did not respond within ${ASK_MS} ms`)
  }
}
