// Enters what a supervisor has observed into an evidence book, as a lab would have at the time.

import {hadEffect} from '../../base/contracts/action.ts'
import type {Fact} from '../../base/contracts/fact.ts'
import type {JournalEvent} from '../../base/contracts/journal.ts'
import type {ClusterSnapshot, NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {type ActionRecord, actionRecord} from '../../cluster/faults/action-record.ts'
import type {EndedAction, Observation} from '../../cluster/supervisor/session/files.ts'
import type {EvidenceBook} from '../evidence/evidence-book.ts'
import type {SessionClock} from './clock.ts'

const REMEDIES: ReadonlySet<string> = new Set(['start', 'resume', 'heal', 'repair'])

/** What the supervisor has found out when it started a node. */
export type Restart = Extract<Fact, {fact: 'started'}> & {atMs: number}

/** What the evidence does not tell about a session. */
export interface ReplayedSession {
  restarts: Restart[]
  actions: ActionRecord[]
  /** The number of faults that were seen to take effect. The evidence omits those of clocks and disks. */
  injected: number
  /** The number of actions that have begun and not ended. */
  actionsInProgress: number
  /** When the last action that changed something ended. */
  lastActionMs: number
}

export function replaySession(
  book: EvidenceBook,
  clock: SessionClock,
  recorded: {observations: readonly Observation[]; events: readonly JournalEvent[]},
): ReplayedSession {
  const replay = new Replay(book, clock)
  const events = recorded.events.map(event => ({atMs: recordedMsOf(event), event}))
  for (const line of [...events, ...recorded.observations].sort((a, b) => a.atMs - b.atMs))
    clock.at(line.atMs, () => replay.take(line))
  const {restarts, actions, injected, actionsInProgress, lastActionMs} = replay
  return {restarts, actions, injected, actionsInProgress, lastActionMs}
}

class Replay implements ReplayedSession {
  readonly restarts: Restart[] = []
  readonly actions: ActionRecord[] = []
  injected = 0
  actionsInProgress = 0
  lastActionMs = -Infinity
  readonly #book: EvidenceBook
  readonly #clock: SessionClock
  #snapshot: ClusterSnapshot | undefined
  /** The snapshot at the beginning of the last action. */
  #before: ClusterSnapshot | undefined

  constructor(book: EvidenceBook, clock: SessionClock) {
    this.#book = book
    this.#clock = clock
  }

  take(line: Observation | {event: JournalEvent}): void {
    const book = this.#book
    if ('event' in line) book.event(line.event)
    else if ('change' in line) book.change(line.change)
    else if ('snapshot' in line) {
      this.#snapshot = line.snapshot
      book.readings(readingsIn(line.snapshot))
      book.recordSnapshot(line.snapshot)
    } else if ('began' in line) {
      this.actionsInProgress++
      this.#before = this.#snapshot
      book.beforeAction(line.began)
    } else {
      this.actionsInProgress--
      if (this.#snapshot) this.#ended(line.ended, this.#snapshot)
    }
  }

  #ended({action, beganMs, before: incarnations, outcome, error}: EndedAction, snapshot: ClusterSnapshot): void {
    const book = this.#book
    const [atMs, doneAtMs, before] = [this.#clock.timeOf(beganMs), book.now(), new Map(incarnations)]
    if (error?.code === 'CHRONIK_TIMEOUT') book.unfinished(action, atMs, error.message)
    // To kill a node that is down, or to resume one that runs, is no fault. A power loss also hits a dead node.
    if (!outcome?.did.some(effect => hadEffect(effect) || effect.removed)) return
    this.lastActionMs = doneAtMs
    const record = this.#before && actionRecord(action, this.#before, outcome, {atMs, doneAtMs})
    if (record) this.actions.push(record)
    if (!REMEDIES.has(action.do) && outcome.did.some(effect => effect.outcome === 'applied')) this.injected++
    book.acted(action, {did: outcome.did, lines: [], next: []}, {atMs, doneAtMs, before, snapshot})
    for (const started of outcome.facts.filter(fact => fact.fact === 'started')) {
      const {node, upMs, is} = started
      const number = outcome.did.find(effect => effect.node === node && effect.effect === 'started')?.event
      const event = book.evidence.events.findLast(event => event.number === number)
      const orderedAtMs = event ? this.#clock.timeOf(recordedMsOf(event)) : atMs
      this.restarts.push({...started, atMs: orderedAtMs})
      book.started({
        node,
        incarnation: snapshot.nodes.find(({id}) => id === node)?.incarnation ?? '',
        previous: before.get(node) ?? '',
        orderedAtMs,
        readyAtMs: orderedAtMs + upMs,
        caughtUpAtMs: is.now === 'up' && is.caughtUp ? orderedAtMs + is.afterMs : undefined,
      })
    }
  }
}

function recordedMsOf({monotonicNs}: JournalEvent): number {
  return Number(monotonicNs) / 1e6
}

/** A lab polls the nodes, and so knows the leaders and the ISR of the partitions at each fault. */
function readingsIn({nodes, attached}: ClusterSnapshot): NodeReading[] {
  return nodes.flatMap(({id, state, live, asOfWallMs, sinceWallMs}): NodeReading[] => {
    if (!live || state !== 'up') return []
    const [source, wallMs] = [attached ? ('kafka' as const) : ('control' as const), asOfWallMs ?? sinceWallMs]
    return [{node: id, source, pushed: true, incarnation: live.incarnation, monotonicMs: 0, wallMs, live}]
  })
}
