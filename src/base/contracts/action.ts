import type {NodeId} from '../ids.ts'
import type {NodeRecovery} from './node-recovery.ts'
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

/** Selects nodes. Roles refer to `group` (default `__raft_metadata/0`). */
export type Selector = ({nodes: NodeId[]} | {role: SelectorRole}) & {group?: string}

/** Traffic shaping for a link; `{}`: none. */
export interface LinkShape {
  /** Delay (ms) of every byte. */
  latencyMs?: number
  /** The most extra delay (ms), drawn at random for each chunk. Bytes are not reordered. */
  jitterMs?: number
  /**
   * The share of segments (1,460 bytes) that are lost. As in TCP, each is retransmitted after 200 ms, 400 ms, …; six
   * losses in a row break the connection.
   */
  lossPercent?: number
  bytesPerSecond?: number
}

/** The client that requested an action, as events show it: `by dashboard (pid 512)`. */
export interface Requester {
  name: string
  pid: number
}

/** For the node table, which has space for one word. It distinguishes a `verify` run from a typed command. */
export function shortName(by: Requester): string {
  return by.name === 'chronik verify' ? 'by verify' : 'by you'
}

/** What an action did to each node. `lines` is the text for the terminal. */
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
  /** For display, in the past tense: killed, stopped, paused, resumed, started, already up, … */
  effect: string
  pid?: number
  /** Milliseconds from the request until the effect was observed. */
  afterMs?: number
  /** Its role in the selected group before the action. */
  was?: string
  /** What its power loss removed. */
  removed?: Removed
  /** What it has recovered at its start, if its engine shows that. */
  recovery?: NodeRecovery
  note?: string
  /** What was observed instead of the effect of an unconfirmed fault. */
  why?: string
  event?: number
}

/** False if the node was already in the requested state. */
export function hadEffect({outcome}: NodeEffect): boolean {
  return outcome !== 'unchanged'
}

/** The names of the faults that an action started, as `heal` takes them. */
export function faultNames({did}: Pick<ActionResult, 'did'>): string[] {
  return [...new Set(did.flatMap(d => (d.event === undefined ? [] : [`f${d.event}`])))]
}
