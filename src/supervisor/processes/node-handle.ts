import {ChronikError, EXIT} from '../../base/errors.ts'
import {sameJson} from '../../base/same-json.ts'
import type {InsideOrder, InsideResponses} from '../../contracts/inside.ts'
import type {NodeConfig, ReadyLine} from '../../contracts/node-config.ts'
import type {MembersOrder} from '../../contracts/node-control.ts'
import type {GroupChange, GroupState, NodeLive} from '../../contracts/node-state.ts'
import type {NodeFailure, NodeReading, NodeStateWord} from '../../contracts/supervisor-protocol.ts'
import type {IncarnationMonitor, StateError} from '../../engines/engine.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {ProcessId} from './process-id.ts'

const ASK_MS = 2_000
const MEMBERS_MS = 12_000
/**
 * Groups are often made many at a time: one question for all of them. The answer is as long as there are groups, so it
 * is put off as long as `stillMany` more appear in every `waitMs`, and a millisecond more for each that has appeared.
 */
const NEW_GROUPS = {waitMs: 100, longerMsMax: 200, stillMany: 8}

export interface NodeEvents {
  /** Something about the node is different: its state word, or what it told of itself. */
  changed(): void
  group(change: GroupChange): void
  /** Its process is about to be started; it waits for this. */
  starting(): Promise<void>
  /** It has said that it is ready. */
  ready(): Promise<void>
  /** A command of the user's own was run for it. */
  ran(verb: string, how: string, data: Record<string, unknown>): void
  /** It was seen to serve, and nobody here had asked for that. */
  noticed(what: string): void
  /** A node that the lab did not start answers no more, and nobody here had asked for that. */
  vanished(how: string): void
  exited(how: string, asked: string | undefined): void
  /** Its log was too long and has been emptied: so many bytes are gone. */
  flooded(bytes: number): void
}

/** One node: what it is known to do, and what can be done to it. All of it is measured. */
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
  /** Its process, where that is known. */
  id: ProcessId | undefined
  incarnation: string | undefined
  live: NodeLive | undefined
  asOfWallMs: number | undefined
  logFrom = 0
  startedMs = 0
  /** How long the life before this one lasted. */
  endedAfterMs = 0
  paused = false
  /** The command of its last process, where that comes from an engine definition. */
  command: string | undefined
  /** Set if its last process crashed or did not start. */
  failure: NodeFailure | undefined
  stateError: StateError | undefined
  protected monitor: IncarnationMonitor | undefined
  /** Groups that have told a change, and are in no whole answer yet. */
  readonly #newGroups = new Set<string>()
  /** The groups of `live` by name: a node may have thousands, and each of their changes looks one up. */
  #named: {of: GroupState[]; byName: Map<string, GroupState>} | undefined

  constructor(config: NodeConfig, logFile: string, events: NodeEvents) {
    this.config = config
    this.logFile = logFile
    this.events = events
  }

  abstract get running(): boolean
  /** Settles when the life that runs now is over; refused when an order to end it failed. */
  abstract get exited(): Promise<void>
  /** Settles when what its death makes necessary is done: its files fetched. */
  get filesFetched(): Promise<void> {
    return Promise.resolve()
  }

  /** How it is called in what people read: `pid 4711`. */
  abstract get label(): string
  /** Why this cannot be done to it, with what it would need. Asked before anything is done. */
  abstract refuses(action: Action): string | undefined
  /** When its cluster comes up: started, or looked for. */
  abstract begin(): Promise<{said: string} | Extract<ReadyLine, {failed: unknown}>>
  /**
   * Settles with its first word: ready, refused to start, or dead. `dieAt`: the point at which it dies, which `by`
   * asked for.
   */
  abstract start(o?: {dieAt: string; by: string}): Promise<ReadyLine>
  /** The end that it brings is expected from now on. False: it was gone already. */
  abstract signal(signal: NodeJS.Signals, becomes: NodeStateWord, by: string): boolean
  /** Asks it to end, and ends it when it has not after its grace. Settles when it is gone. */
  abstract stop(by: string): Promise<{forced: boolean}>
  /** That it ends itself by SIGKILL is expected from now on, and no other end; undefined: not any more. */
  abstract expectKilled(by: string | undefined): void
  /** Makes the node suffer from within; gives what it measured. */
  abstract inject<O extends InsideOrder>(order: O): Promise<InsideResponses[O['call']]>
  /** In force when `held` says so. False: it was gone already. */
  abstract pause(): Promise<boolean>
  /** What shows that nothing of it is carried out; undefined: nothing did in time. */
  abstract held(): Promise<string | undefined>
  abstract resume(): Promise<boolean>
  /**
   * Its cluster goes down: by SIGTERM, then SIGKILL, or by SIGKILL; notes what was needed. A node that is not the lab's
   * own goes on, and is watched no more.
   */
  abstract end(mode: 'stop' | 'kill', by: string): Promise<{stopped: boolean; note?: string}>

  /** What the log of the last life said, when that is over: one that crashes may have told of its recovery first. */
  protected lastTold: NodeReading['told']

  protected become(state: NodeStateWord, detail?: string): void {
    this.state = state
    this.detail = detail
    this.sinceWallMs = Date.now()
    this.events.changed()
  }

  /** What the log of this life says, of engines that tell of their recovery nowhere else. */
  told(): NodeReading['told'] {
    return this.monitor ? this.monitor.told?.() : this.lastTold
  }

  /** Its disk is not the one with which the others know it: they refuse it. */
  get otherDisk(): boolean {
    const {directoryId: told} = this.live ?? {}
    const {directoryId: known} = this.config
    return Boolean(told && known) && told !== known
  }

  /** Tells the node of a change of the members. */
  async members(order: MembersOrder): Promise<void> {
    const {monitor} = this
    if (!this.running || this.paused || !monitor?.members)
      throw new ChronikError('CHRONIK_NOT_RUNNING', EXIT.labState, `n${this.config.node} is ${this.state}.`)
    await monitor.members(order, MEMBERS_MS)
  }

  group(name: string): GroupState | undefined {
    if (!this.live) return undefined
    const {groups} = this.live
    if (this.#named?.of !== groups) this.#named = {of: groups, byName: new Map(groups.map(g => [g.group, g]))}
    return this.#named.byName.get(name)
  }

  protected took(live: NodeLive): void {
    // A copy: what is kept goes on with every change that the node tells, and who asked gets the answer as it came.
    const before = this.live
    this.live = {...live, groups: live.groups.map(g => ({...g}))}
    this.asOfWallMs = Date.now()
    // Some lives tell how far they are in nothing but such answers, and others wait for that. An answer without news
    // wakes nobody: whoever asks when something changed would ask for ever.
    const parts = [
      'refused',
      'groups',
      ...(live.groups.length <= 1 || live.groups[0].firstObserved ? (['partitions', 'topicsUnknown'] as const) : []),
    ] as const
    if (parts.some(part => !sameJson(before?.[part], live[part]))) this.events.changed()
  }

  protected change(change: GroupChange): void {
    const group = this.group(change.group)
    if (group) {
      const {role, leader, term, vote, commit, applied, lastIndex, lastTerm, synced, syncedTerm, serving} = change
      const told = {role, leader, term, vote, commit, applied, lastIndex, lastTerm, synced, syncedTerm, serving}
      Object.assign(group, told)
      // Beside what it has applied by now, members of before would be a configuration that nobody has.
      const {voters = group.voters, votersOutgoing, learners} = change.members ?? group
      Object.assign(group, {voters, votersOutgoing, learners})
      // It was the hash of what had been applied then.
      group.stateHash = undefined
    } else {
      if (this.#newGroups.size === 0) this.#askAgain()
      this.#newGroups.add(change.group)
    }
    this.asOfWallMs = Date.now()
    this.events.group(change)
    this.events.changed()
  }

  /** A group was made since the node last told all: who its members are stands in a whole answer only. */
  #askAgain(): void {
    const before = this.#newGroups.size
    setTimeout(() => {
      if (this.#newGroups.size - before >= NEW_GROUPS.stillMany) return this.#askAgain()
      // An answer that was under way may have brought them.
      const isUnknown = [...this.#newGroups].some(group => !this.group(group))
      this.#newGroups.clear()
      if (isUnknown) void this.ask()
    }, NEW_GROUPS.waitMs + Math.min(before, NEW_GROUPS.longerMsMax)).unref()
  }

  /** A fresh answer of the node, or why there is none. */
  async ask(): Promise<NodeReading> {
    const {node} = this.config
    const {monitor} = this
    const reading = (live: NodeLive | undefined, why?: string): NodeReading => {
      const told = this.told()
      return {
        node,
        source: monitor?.source ?? 'control',
        pushed: false,
        incarnation: live?.incarnation ?? this.incarnation ?? '',
        monotonicMs: performance.now(),
        wallMs: Date.now(),
        ...(live ? {live} : {}),
        ...(told ? {told} : {}),
        ...(why ? {why} : {}),
      }
    }
    if (!this.running || !monitor) return reading(undefined, `n${node} is ${this.state}`)
    if (this.paused) return reading(undefined, `n${node} is paused`)
    const live = await monitor.ask(ASK_MS)
    return live
      ? reading(live)
      : reading(undefined, this.stateError?.message ?? `n${node} did not answer within ${ASK_MS} ms`)
  }
}
