import type {NodeId} from '../base/ids.ts'
import type {Removed} from './power-loss.ts'

export const SELECTOR_ROLES = [
  'leader',
  'follower',
  'followers',
  'random',
  'minority',
  'majority',
  'brokers',
  'controllers',
  'all',
] as const
export type SelectorRole = (typeof SELECTOR_ROLES)[number]

/** The nodes that are meant. `group` (default `__raft_metadata/0`) says whose leader and followers. */
export type Selector = ({nodes: NodeId[]} | {role: SelectorRole}) & {group?: string}

/** What a link does to the bytes on it; `{}`: nothing. */
export interface LinkShape {
  /** How much later (ms) every byte arrives. */
  latencyMs?: number
  /** Up to so much is added to that (ms), drawn anew for each piece; the order is kept. */
  jitterMs?: number
  /**
   * Of a hundred segments (1,460 bytes) so many are lost. As in TCP, each is sent again after 200 ms, 400 ms, …; six
   * losses in a row break the connection.
   */
  lossPercent?: number
  bytesPerSecond?: number
}

/** Who asked, as events show it: `by dashboard (pid 512)`. */
export interface Requester {
  name: string
  pid: number
}

/** In the table of nodes there is room for one word: a run of `verify` is told from what was typed. */
export function inOneWord(by: Requester): string {
  return by.name === 'chronik verify' ? 'by verify' : 'by you'
}

/** What an action did to each node. `lines` is what a person is shown. */
export interface ActionResult {
  did: Array<NodeEffect>
  lines: string[]
  /** Commands to type next. */
  next: string[]
}

/** `unchanged`: the node was already in that state. `unconfirmed`: the fault was injected, but not seen to work. */
export type NodeOutcome = 'applied' | 'unchanged' | 'unconfirmed'

export interface NodeEffect {
  node: NodeId
  outcome: NodeOutcome
  /** For people, in the past tense: killed, stopped, paused, resumed, started, already up, … */
  effect: string
  pid?: number
  /** Milliseconds from the order until it was seen to be done. */
  afterMs?: number
  /** Its role in the selected group before the action. */
  was?: string
  /** What its power loss removed. */
  removed?: Removed
  note?: string
  event?: number
}

/** False when the node was already in the state that was ordered. */
export function hadEffect({outcome}: NodeEffect): boolean {
  return outcome !== 'unchanged'
}

/** The names of the faults that an order has begun, by which `heal` undoes them. */
export function faultNames({did}: Pick<ActionResult, 'did'>): string[] {
  return [...new Set(did.flatMap(d => (d.event === undefined ? [] : [`f${d.event}`])))]
}

export type {Action} from '../faults/catalogue.ts'
export type {RequestFault} from '../faults/kinds/request.ts'
