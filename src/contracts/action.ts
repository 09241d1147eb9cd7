import type {NodeId} from '../base/ids.ts'
import {shellWord} from '../base/shell-word.ts'
import type {DamageTarget, DamageWord} from './damage.ts'
import type {DiskOrder} from './inside.ts'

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

/** A fault on one Kafka request or response: the next one that matches. */
export interface RequestFault {
  /** `hold` lasts until the fault is healed, and `delay` for `byMs`. `drop` also closes the connection. */
  how: 'hold' | 'delay' | 'duplicate' | 'drop'
  /** A name such as `EndTxn`, or an API key. */
  api: string
  /** The nodes that the request may be sent to. Default: all. */
  who?: Selector
  /** The sender of the request. Default: `clients`. */
  from?: 'clients' | 'nodes' | NodeId
  /** Acts on the response instead of the request. */
  response?: boolean
  clientId?: string
  /** How many matching messages pass first. */
  skip?: number
  byMs?: number
  /** The fault heals itself this long after it was armed. */
  forMs?: number
}

/** Everything that can be done to a cluster, in one form for the command line, the dashboard, labs and the journal. */
export type Action =
  /**
   * A kill of the leader returns when another node leads and serves, or `patienceMs` (30 s) after the order.
   * `powerLoss`: a random part of what was not synced is lost too, drawn by `seed`; with `losesAll` all of it.
   */
  | {
      do: 'kill'
      who: Selector
      signal?: string
      powerLoss?: boolean
      seed?: string
      losesAll?: boolean
      /** Names are durable when their folder was synced, and not before. */
      strictNames?: boolean
      forMs?: number
      repeat?: number
      patienceMs?: number
      /** The named point at which the node crashes by itself. */
      at?: string
      /** Starts the nodes that are down, and kills all of them this long after, whether or not they are ready. */
      afterStartMs?: number
      /** The kill waits until this is true of the node: `hardstate.term>=3`. */
      when?: string
      /** How long `at` and `when` may take, 30 s; without them, how long a `signal` other than SIGKILL may, 10 s. */
      waitMs?: number
    }
  | {do: 'stop'; who: Selector; forMs?: number}
  /**
   * Returns when each node has caught up, or `patienceMs` (30 s) after the order. What its recovery found is reported
   * as soon as it is up. `upgrade`: from now on the nodes run the release of `verify upgrade --to`.
   */
  | {do: 'start'; who?: Selector; patienceMs?: number; upgrade?: boolean}
  /** `patienceMs`: how long a node may take to catch up. Once one has not, the others are not waited for. */
  | {do: 'restart'; who: Selector; rolling?: boolean; patienceMs?: number}
  | {do: 'pause'; who: Selector; forMs?: number}
  | {do: 'resume'; who?: Selector}
  /** Damages files of nodes that do not run. */
  | ({do: 'damage'; how: DamageWord; who: Selector} & Omit<DamageTarget, 'group'>)
  /**
   * Cuts `who` off from all other nodes, or each of `groups` from the other groups (nodes in none form another group).
   * `in`: only what they (the first group) receive is cut; `out`: only what they send. `clients`: clients do not reach
   * them (any group but the first) either.
   */
  | {do: 'partition'; who?: Selector; groups?: NodeId[][]; oneWay?: 'in' | 'out'; clients?: boolean; forMs?: number}
  /** Shapes the link from one node to another, in that direction only; or every link of `who`, in both directions. */
  | {do: 'link'; from?: NodeId; to?: NodeId; who?: Selector; shape: LinkShape; forMs?: number}
  /** Returns when the fault is armed. */
  | ({do: 'request'} & RequestFault)
  /** Moves the wall clock of nodes that run; their monotonic clock stays. */
  | {do: 'clock'; who: Selector; byMs: number; forMs?: number}
  /** Makes the disk of nodes that run full, failing or slow. */
  | {do: 'disk'; who: Selector; trouble: DiskOrder; forMs?: number}
  /** Heals the faults with these names, or those of these nodes; without either, all of them. */
  | {do: 'heal'; who?: Selector; faults?: string[]; start?: boolean}
  | {do: 'repair'; who: Selector}
  /** Adds a node. Returns when it is up and a voter of the metadata group. */
  | {do: 'add'}
  /**
   * Moves the replicas of a node to others, then takes it out of every group and the cluster. Its data are put aside.
   */
  | {do: 'remove'; node: NodeId}
  /**
   * Gives a node an empty disk. It leaves every group and comes back under its number, first as a learner, then as a
   * voter. Its old data are put aside.
   */
  | {do: 'replace'; node: NodeId}
  | {do: 'mark'; text: string}

/** Who asked, as events show it: `by dashboard (pid 512)`. */
export interface Asker {
  name: string
  pid: number
}

/** In the table of nodes there is room for one word: a run of `verify` is told from what was typed. */
export function inOneWord(by: Asker): string {
  return by.name === 'chronik verify' ? 'by verify' : 'by you'
}

/** What an action did to each node. `lines` is what a person is shown. */
export interface ActionResult {
  did: Array<NodeEffect>
  lines: string[]
  /** Commands to type next. */
  next: string[]
}

export interface NodeEffect {
  node: NodeId
  /** In the past tense: killed, stopped, paused, resumed, started, already up, … */
  effect: string
  pid?: number
  /** Milliseconds from the order until it was seen to be done. */
  afterMs?: number
  /** Its role in the selected group before the action. */
  was?: string
  note?: string
  event?: number
}

/** False when the node was already in the state that was ordered. */
export function hadEffect({effect}: NodeEffect): boolean {
  return !effect.startsWith('already')
}

/** The names of the faults that an order has begun, by which `heal` undoes them. */
export function faultNames({did}: Pick<ActionResult, 'did'>): string[] {
  return [...new Set(did.flatMap(d => (d.event === undefined ? [] : [`f${d.event}`])))]
}

/** The command line for an action. */
export function actionToCommand(action: Action): string {
  switch (action.do) {
    case 'mark':
      return `chronik mark ${JSON.stringify(action.text)}`
    case 'kill':
      return words(
        'kill',
        who(action.who),
        action.signal && action.signal !== 'SIGKILL' ? `-s ${action.signal}` : '',
        action.powerLoss ? '--power-loss' : '',
        action.seed ? `--seed ${action.seed}` : '',
        action.losesAll ? '--lose-all' : '',
        action.strictNames ? '--strict-names' : '',
        forText(action.forMs),
        action.repeat ? `--repeat ${action.repeat}` : '',
        action.at ? `--at ${action.at}` : '',
        action.when ? `--when '${action.when}'` : '',
      )
    case 'repair':
      return words('repair', who(action.who))
    case 'add':
      return 'chronik cluster add'
    case 'remove':
    case 'replace':
      return `chronik cluster ${action.do} ${action.node}`
    case 'stop':
    case 'pause':
      return words(action.do, who(action.who), forText(action.forMs))
    case 'restart':
      return words('restart', who(action.who), action.rolling ? '--rolling' : '')
    case 'start':
    case 'resume':
      return words(action.do, who(action.who))
    case 'damage':
      return words(
        `disk ${action.how}`,
        who(action.who),
        action.path === undefined ? '' : `--path ${JSON.stringify(action.path)}`,
        action.byte === undefined ? '' : `--byte ${action.byte}`,
      )
    case 'partition':
      return words(
        'partition',
        action.groups ? `--groups ${action.groups.map(g => g.join(',')).join('/')}` : who(action.who),
        action.oneWay ? `--one-way ${action.oneWay}` : '',
        action.clients ? '--clients' : '',
        forText(action.forMs),
      )
    case 'clock':
      return words('clock', who(action.who), `--by=${signed(action.byMs)}`, forText(action.forMs))
    case 'disk':
      return words('disk', ...diskWords(action.trouble, who(action.who)), forText(action.forMs))
    case 'link':
      return words(
        'link set',
        action.who ? who(action.who) : `${action.from}:${action.to}`,
        ...shapeWords(action.shape),
        forText(action.forMs),
      )
    case 'request':
      return words(
        `request ${action.how}`,
        shellWord(action.api),
        who(action.who),
        action.response ? '--response' : '',
        action.from === undefined ? '' : `--from ${action.from}`,
        action.clientId === undefined ? '' : `--client-id=${shellWord(action.clientId)}`,
        action.skip ? `--skip ${action.skip}` : '',
        action.byMs === undefined ? '' : `--by ${time(action.byMs)}`,
        forText(action.forMs),
      )
    case 'heal':
      return words('heal', ...(action.faults ?? []), who(action.who), action.start ? '--start' : '')
  }
}

function words(verb: string, ...rest: string[]): string {
  return ['chronik', verb, ...rest.filter(Boolean)].join(' ')
}

function forText(ms: number | undefined): string {
  return ms === undefined ? '' : `--for ${time(ms)}`
}

function shapeWords(shape: LinkShape): string[] {
  const {latencyMs, jitterMs, lossPercent, bytesPerSecond} = shape
  return [
    latencyMs === undefined ? '' : `--latency ${time(latencyMs)}`,
    jitterMs === undefined ? '' : `--jitter ${time(jitterMs)}`,
    lossPercent === undefined ? '' : `--loss ${lossPercent}`,
    bytesPerSecond === undefined ? '' : `--bandwidth ${bytesPerSecond}B/s`,
  ]
}

function diskWords({eio, syncDelayMs}: DiskOrder, nodes: string): string[] {
  if (eio) return ['eio', nodes, `--on ${eio.on}`, eio.times === 1 ? '--once' : '']
  return syncDelayMs === undefined ? ['full', nodes] : ['slow', nodes, `--by ${time(syncDelayMs)}`]
}

function signed(ms: number): string {
  return ms < 0 ? `-${time(-ms)}` : time(ms)
}

function time(ms: number): string {
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}

function who(selector: Selector | undefined): string {
  if (!selector) return ''
  const group = selector.group && selector.group !== '__raft_metadata/0' ? groupText(selector.group) : ''
  return ['nodes' in selector ? selector.nodes.join(' ') : `--${selector.role}`, group].filter(Boolean).join(' ')
}

function groupText(group: string): string {
  const slash = group.lastIndexOf('/')
  return `-t ${group.slice(0, slash)} --partition ${group.slice(slash + 1)}`
}
