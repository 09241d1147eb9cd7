import {appendFileSync, mkdirSync, rmSync, writeFileSync} from 'node:fs'
import type {ActionOutcome} from '../../../base/contracts/fact.ts'
import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, messageOf} from '../../../base/errors.ts'
import {monotonicMs} from '../../../disk/tracer/records.ts'
import type {Action} from '../../faults/catalogue.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {
  completenessFileOf,
  type EndedAction,
  type NodeChange,
  type Observation,
  type Observed,
  observationsFileOf,
  type SessionStart,
  sessionDirOf,
} from './files.ts'

export interface ObservedCluster {
  readonly dir: string
  readonly nodes: ReadonlyArray<Pick<NodeHandle, 'config' | 'state' | 'incarnation' | 'live'>>
  snapshot(): ClusterSnapshot
  onChange(run: () => void): unknown
  onGroup(run: (change: NodeChange) => void): unknown
}

/** A change of one of these is more than the progress of a log. */
const TRANSITION_FIELDS = [
  'incarnation',
  'role',
  'leader',
  'term',
  'vote',
  'serving',
  'lastTerm',
  'syncedTerm',
  'actedTerm',
] as const

/**
 * Writes what a lab would observe of a cluster: the actions, the states of the nodes, and their Raft states. Of the
 * changes that only advance a log, it writes the last one before anything else happens. So the file grows with the
 * number of faults and elections, and not with the load.
 */
export class SessionRecorder {
  readonly #cluster: ObservedCluster
  readonly #file: string
  /** By replica: its newest change, and that change if it is not written yet. */
  readonly #newest = new Map<string, NodeChange>()
  readonly #held = new Map<string, Observation>()
  #nodeStates = ''
  #hasFailed = false

  constructor(cluster: ObservedCluster, firstEvent: number) {
    this.#cluster = cluster
    this.#file = observationsFileOf(cluster.dir)
    this.#orDiscard(() => {
      rmSync(sessionDirOf(cluster.dir), {recursive: true, force: true})
      mkdirSync(sessionDirOf(cluster.dir), {mode: 0o700})
      writeFileSync(completenessFileOf(cluster.dir), 'yes\n', {mode: 0o600})
    })
    this.#append([{atMs: monotonicMs(), wallMs: Date.now(), firstEvent}])
    this.#recordRunningNodes()
    cluster.onChange(() => this.#recordNodeStates())
    cluster.onGroup(change => this.#recordChange(change))
  }

  /** Runs an action, and records its beginning and its end. */
  async record(action: Action, run: () => Promise<ActionOutcome>): Promise<ActionOutcome> {
    if (action.do === 'mark' || consistsOfActions(action)) return run()
    const before = this.#cluster.nodes.map((n): EndedAction['before'][number] => [n.config.node, n.incarnation ?? ''])
    const beganMs = monotonicMs()
    this.#write({began: action})
    const end = (how: Pick<EndedAction, 'outcome' | 'error'>): void => {
      this.#recordNodeStates({isForced: true})
      this.#write({ended: {action, beganMs, before, ...how}})
    }
    try {
      const outcome = await run()
      end({outcome})
      return outcome
    } catch (error) {
      end({error: {code: error instanceof ChronikError ? error.code : undefined, message: messageOf(error)}})
      throw error
    }
  }

  /** The nodes of a cluster that a run has left up report their states only when those change. */
  #recordRunningNodes(): void {
    for (const {live} of this.#cluster.nodes.filter(({state}) => state === 'up')) {
      if (!live) continue
      const {node, incarnation, sequence, monotonicMs} = live
      for (const group of live.groups)
        this.#recordChange({...group, node, incarnation, sequence, monotonicMs, wallMs: Date.now()})
    }
  }

  #recordChange(change: NodeChange): void {
    const replica = `${change.node} ${change.group}`
    const before = this.#newest.get(replica)
    this.#newest.set(replica, change)
    if (before && isProgress(before, change)) {
      // The map stays in the order of the times.
      this.#held.delete(replica)
      this.#held.set(replica, {atMs: monotonicMs(), change})
    } else this.#write({change})
  }

  #recordNodeStates({isForced = false} = {}): void {
    const states = this.#cluster.nodes.map(({state, incarnation, live}) => {
      const partitions = live?.partitions.map(({leader, epoch, isr}) => `${leader} ${epoch} ${isr}`)
      return `${state} ${incarnation} ${live?.incarnation} ${partitions}`
    })
    if (states.join() === this.#nodeStates && !isForced) return
    this.#nodeStates = states.join()
    this.#write({snapshot: this.#cluster.snapshot()})
  }

  #write(observed: Observed): void {
    this.#append([...this.#held.values(), {atMs: monotonicMs(), ...observed}])
    this.#held.clear()
  }

  #append(lines: ReadonlyArray<Observation | SessionStart>): void {
    const text = lines.map(line => `${JSON.stringify(line)}\n`).join('')
    this.#orDiscard(() => appendFileSync(this.#file, text, {mode: 0o600}))
  }

  /** A full disk must not stop the supervisor, and a record with a gap must not be judged. */
  #orDiscard(write: () => void): void {
    if (this.#hasFailed) return
    try {
      write()
    } catch {
      this.#hasFailed = true
      try {
        rmSync(this.#file, {force: true})
      } catch {
        // The folder is read-only or gone, so no load can be recorded in it either.
      }
    }
  }
}

function isProgress(before: NodeChange, change: NodeChange): boolean {
  const isAdvance = change.commit >= before.commit && change.lastIndex >= before.lastIndex
  const isSameState = TRANSITION_FIELDS.every(field => change[field] === before[field])
  return isAdvance && isSameState && !change.members
}

/** Such a kill requests further actions, which are recorded. */
function consistsOfActions(action: Action): boolean {
  return action.do === 'kill' && ((action.repeat ?? 1) > 1 || action.when !== undefined)
}
