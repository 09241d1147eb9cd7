import type {LinkShape, Requester} from '../../../base/contracts/action.ts'
import type {ActionOutcome, Fact} from '../../../base/contracts/fact.ts'
import {type DirectedLink, type LinkView, udpNotice, udpPortsOf} from '../../../base/contracts/faults.ts'
import type {NodeReading} from '../../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, UsageError} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {distinct} from '../../../base/lists.ts'
import {nodeNames} from '../../../base/node-names.ts'
import type {Action} from '../../faults/catalogue.ts'
import {isTooSlow, type LinkHold, type Links} from '../links/links.ts'
import type {Fault, FaultList} from './list.ts'
import {RequestFaults} from './requests.ts'

/** The proof of a fault, or why there is none. */
type Observation = {seen: string; udp?: string[]} | {missing: string; bypassed?: true}

const PROVE_MS = 4_000
const HEAL_MS = 5_000
const AGAIN_MS = 15
const NOT_PROBED = 'set in the proxies, and not probed'

type Partition = Extract<Action, {do: 'partition'}>
type Link = Extract<Action, {do: 'link'}>

export interface NetworkContext {
  links: Links | undefined
  /** Why there are no proxies; undefined: the user chose direct links. */
  noLinks?: string
  /** Why clients cannot be cut off; undefined: they can. */
  whyNotClients?: string
  faults: FaultList
  nodes(): NodeId[]
  /** A peer that has sent no heartbeat for this long counts as cut off. */
  quietMs: number
  /** The time limit for confirming a fault. Default: 4 s. */
  proveMs?: number
  ask(): Promise<NodeReading[]>
  /** Is this node running and not paused? */
  isResponsive(node: NodeId): boolean
}

/** Injects and heals network partitions and link shaping, and confirms both with probes. */
export class NetworkFaults {
  readonly #context: NetworkContext
  readonly requests: RequestFaults

  constructor(context: NetworkContext) {
    this.#context = context
    this.requests = new RequestFaults(context.faults, () => this.#links())
  }

  async partition(action: Partition, chosen: NodeId[], by: Requester): Promise<ActionOutcome> {
    const links = this.#links()
    if (action.clients && this.#context.whyNotClients)
      throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `Not supported: ${this.#context.whyNotClients}.`)
    const {what, nodes, ...cut} = cutOf(action, chosen, this.#context.nodes())
    const hold = {...cut, skipsProbes: action.skipProbes}
    const fault = this.#context.faults.begin(
      {kind: 'partition', what: action.reset ? `${what}, connections reset` : what, nodes, forMs: action.forMs},
      by,
      name => ({release: {...hold, fault: name}}),
    )
    const sinceMs = performance.now()
    if (action.reset) links.reset(hold.links)
    await links.hold({...hold, fault: fault.name})
    return this.#inForce(fault, action.forMs, () => this.#seenCut(fault, sinceMs))
  }

  /** Single directions between nodes, or all links of the chosen ones. */
  async shape(action: Link, chosen: NodeId[], by: Requester): Promise<ActionOutcome> {
    const links = this.#links()
    const {shape, forMs} = action
    const {what, pairs} = linksOf(action, chosen, this.#context.nodes())
    const hold = {links: pairs, clientsIn: [], clientsOut: [], shape, skipsProbes: action.skipProbes}
    const fault = this.#context.faults.begin(
      {kind: 'link', what: `${what} ${shapeText(shape)}`, nodes: action.who ? chosen : nodesOn(pairs), forMs},
      by,
      name => ({release: {...hold, fault: name}}),
    )
    await links.hold({...hold, fault: fault.name})
    return this.#inForce(fault, forMs, () => this.#seenShaped(fault, shape))
  }

  /** Removes a fault. It counts as healed when every running node is reachable again. */
  async heal(fault: Fault, hold: LinkHold): Promise<Fact> {
    const links = this.#links()
    await links.release(fault.name)
    if (hold.skipsProbes) {
      this.#context.faults.healed(fault, NOT_PROBED)
      return {fact: 'healed', name: fault.name, how: NOT_PROBED}
    }
    let shut: LinkView[] = []
    const how = await timeoutClock.until(
      async () => {
        const views = (await links.probe(hold)).filter(v => v.faults.length === 0 && this.#able(v))
        shut = views.filter(v => v.seen !== 'passes')
        if (shut.length > 0) return undefined
        return views.length === 0 ? 'no running node to probe' : `${list(views)} reachable again`
      },
      {withinMs: HEAL_MS, everyMs: AGAIN_MS},
    )
    if (how !== undefined) {
      this.#context.faults.healed(fault, how)
      return {fact: 'healed', name: fault.name, how}
    }
    const left = `${list(shut)} unreachable for ${HEAL_MS / 1_000} s`
    this.#context.faults.healed(fault, `released; ${left}`)
    return {fact: 'released', name: fault.name, how: left}
  }

  async #inForce(fault: Fault, forMs: number | undefined, look: () => Promise<Observation>): Promise<ActionOutcome> {
    const seen: Observation = holdOf(fault).skipsProbes ? {seen: NOT_PROBED} : await look()
    const udp = 'seen' in seen ? udpNotice([seen]) : undefined
    const proof = 'seen' in seen ? `${seen.seen}${udp ? `; ${udp}` : ''}` : undefined
    if ('seen' in seen && udp) fault.udp = seen.udp
    if ('missing' in seen && seen.bypassed) fault.bypassed = true
    this.#context.faults.proven(fault, proof, 'missing' in seen ? seen.missing : '')
    return {
      did: fault.nodes.map(node => ({
        node,
        outcome: proof === undefined ? 'unconfirmed' : 'applied',
        effect: fault.kind === 'partition' ? 'cut off' : 'link shaped',
        event: fault.event,
        ...(proof === undefined ? {note: 'not confirmed', why: fault.proof} : {}),
      })),
      facts: [
        {fact: 'fault', name: fault.name, kind: fault.kind, what: fault.what, forMs},
        proof === undefined ? {fact: 'no proof', seen: fault.proof ?? ''} : {fact: 'proof', seen: proof},
      ],
    }
  }

  /** Confirms that probes on every cut link are dropped, and that no node still receives messages over one. */
  async #seenCut(fault: Fault, sinceMs: number): Promise<Observation> {
    const hold = holdOf(fault)
    let missing = ''
    let views: LinkView[] = []
    const seen = await timeoutClock.until(
      async () => {
        views = await this.#links().probe(hold)
        const open = views.filter(v => v.seen === 'passes' || (v.seen !== 'cut' && this.#able(v)))
        const heard = open.length > 0 ? [] : await this.#heardSince(hold, sinceMs)
        missing =
          open.length > 0 ? `${list(open)}: ${open[0].seen}` : `${heard.join(', ')} although the link is blocked`
        if (open.length > 0 || heard.length > 0) return undefined
        return `${views.length} ${views.length === 1 ? 'link' : 'links'} probed, all blocked, including open connections`
      },
      {withinMs: this.#context.proveMs ?? PROVE_MS, everyMs: AGAIN_MS},
    )
    return bypassOf(views) ?? (seen === undefined ? {missing} : {seen, udp: udpPortsOf(views)})
  }

  /**
   * Nodes that report a message from a peer after that link was cut. It may have been in flight, so the caller checks
   * again.
   */
  async #heardSince(hold: LinkHold, sinceMs: number): Promise<string[]> {
    const readings = await this.#context.ask()
    return hold.links.flatMap(([from, to]) => {
      const reading = readings.find(r => r.node === to)
      const ago = reading?.live?.heardMs?.[from]
      if (!reading || ago === undefined) return []
      const afterCutMs = reading.monotonicMs - sinceMs - ago
      return afterCutMs > 0 && ago < this.#context.quietMs ? [`n${to} receives from n${from}`] : []
    })
  }

  async #seenShaped(fault: Fault, shape: LinkShape): Promise<Observation> {
    const views = await this.#links().probe(holdOf(fault))
    const looks = views.map(view => this.#shapedAs(view, shape))
    const missing = bypassOf(views) ?? looks.find(look => 'missing' in look)
    if (missing) return missing
    const udp = udpPortsOf(views)
    if (looks.length === 1) return {...looks[0], udp}
    const ms = views.flatMap(view => view.ms ?? [])
    const took = ms.length === 0 ? '' : `; a round trip took at least ${text(Math.min(...ms))}`
    return {seen: `${views.length} links probed${took}`, udp}
  }

  #shapedAs(view: LinkView, shape: LinkShape): Observation {
    if (view.seen === 'passes' && view.ms !== undefined) {
      if (view.ms + 1 >= (shape.latencyMs ?? 0)) return {seen: `a round trip took ${text(view.ms)}`}
      return {missing: `a round trip took only ${text(view.ms)}`}
    }
    if (!this.#able(view)) return {seen: `n${view.to} is not running: the fault applies to future connections`}
    if ((shape.lossPercent ?? 0) > 0) return {seen: 'a probe was lost'}
    if (view.seen === 'silent' && isTooSlow(shape)) return {seen: 'a probe has no response yet'}
    return {missing: `a probe got no response (${view.seen})`}
  }

  #able(view: LinkView): boolean {
    return this.#context.isResponsive(view.to)
  }

  #links(): Links {
    if (this.#context.links) return this.#context.links
    throw new ChronikError(
      'CHRONIK_NOT_APPLICABLE',
      EXIT.labState,
      this.#context.noLinks ??
        'Not supported: this cluster was created with --set links=direct, so there are no proxies between its nodes.',
      this.#context.noLinks === undefined ? {next: 'chronik cluster up -c other'} : {},
    )
  }
}

function bypassOf(views: readonly LinkView[]): Observation | undefined {
  const bypassed = views.filter(view => view.bypassed)
  return bypassed.length === 0 ? undefined : {missing: `${list(bypassed)}: ${bypassed[0].bypass}`, bypassed: true}
}

export function holdOf(fault: Fault): LinkHold {
  return (fault.undo as {release: LinkHold}).release
}

function needNodes(named: readonly NodeId[], all: readonly NodeId[]): void {
  const unknown = named.find(n => !all.includes(n))
  if (unknown !== undefined) throw new UsageError(`Unknown node n${unknown}: the cluster has ${nodeNames(all)}.`)
}

/** The links to shape, and their label: `n1:n2`, or `n2 <-> n1 n3`. */
function linksOf(
  {from, to, links, who}: Link,
  chosen: NodeId[],
  all: NodeId[],
): {what: string; pairs: LinkHold['links']} {
  if (who) {
    const pairs = all.flatMap(a =>
      all.flatMap((b): LinkHold['links'] => (a !== b && (chosen.includes(a) || chosen.includes(b)) ? [[a, b]] : [])),
    )
    if (pairs.length === 0) throw new UsageError('A single-node cluster has no links between nodes.')
    const others = all.filter(n => !chosen.includes(n))
    const sides = [chosen, others].filter(side => side.length > 0).map(nodeNames)
    return {what: sides.join(' <-> '), pairs}
  }
  if (links) return {what: labelOf(links, all), pairs: links}
  if (from === undefined || to === undefined) throw new UsageError('Specify both ends of the link, as in 1:2')
  return {what: labelOf([[from, to]], all), pairs: [[from, to]]}
}

/** `n1:n2 n3:n1`. Throws if the cluster has no such link. */
function labelOf(links: readonly DirectedLink[], all: NodeId[]): string {
  needNodes(links.flat(), all)
  for (const [from, to] of links)
    if (from === to) throw new UsageError(`Invalid link n${from}:n${to}: the two nodes must differ.`)
  return links.map(([from, to]) => `n${from}:n${to}`).join(' ')
}

function nodesOn(links: readonly DirectedLink[]): NodeId[] {
  return distinct(links.flat())
}

/** What a partition cuts, with its label and the nodes that it affects. */
function cutOf(
  action: Partition,
  chosen: NodeId[],
  all: NodeId[],
): Omit<LinkHold, 'fault'> & {what: string; nodes: NodeId[]} {
  const {links} = action
  if (!links) {
    const groups = groupsOf(action, chosen, all)
    return {...cuts(groups, action), what: describeCut(groups, action), nodes: action.groups ? groups.flat() : chosen}
  }
  if (action.who || action.groups || action.oneWay || action.clients)
    throw new UsageError('A partition of single links takes no nodes, groups, direction or clients.')
  return {links, clientsIn: [], clientsOut: [], what: labelOf(links, all), nodes: nodesOn(links)}
}

/** The sides of a partition, beginning with the selected nodes. */
function groupsOf(action: Partition, chosen: NodeId[], all: NodeId[]): NodeId[][] {
  const named = action.groups ?? [chosen]
  const flat = named.flat()
  needNodes(flat, all)
  const twice = flat.find((n, i) => flat.indexOf(n) !== i)
  if (twice !== undefined) throw new UsageError(`n${twice} is in two groups.`)
  const rest = all.filter(n => !flat.includes(n))
  const groups = [...named.filter(g => g.length > 0), ...(rest.length > 0 ? [rest] : [])]
  if (groups.length < 2 && !action.clients)
    throw new UsageError(`All nodes are in one group: a partition needs at least two.`)
  if (action.oneWay && groups.length > 2)
    throw new UsageError('--one-way requires exactly two groups; unlisted nodes count as one group.')
  return groups
}

function cuts(groups: NodeId[][], {oneWay, clients, groups: named}: Partition): Omit<LinkHold, 'fault'> {
  const links: LinkHold['links'] = []
  for (const [i, a] of groups.entries())
    for (const b of groups.slice(i + 1))
      for (const x of a)
        for (const y of b) {
          if (oneWay !== 'in') links.push([x, y])
          if (oneWay !== 'out') links.push([y, x])
        }
  const alone = !clients ? [] : named ? groups.slice(1).flat() : groups[0]
  return {links, clientsIn: oneWay === 'out' ? [] : alone, clientsOut: oneWay === 'in' ? [] : alone}
}

function describeCut(groups: NodeId[][], {oneWay, clients}: Partition): string {
  const arrow = oneWay === 'in' ? ' <-/- ' : oneWay === 'out' ? ' -/-> ' : ' | '
  const sides = groups.map(nodeNames).join(arrow)
  return `${sides}${clients ? ', clients too' : ''}`
}

function shapeText({latencyMs, jitterMs, lossPercent, bytesPerSecond}: LinkShape): string {
  return [
    latencyMs === undefined ? '' : `latency ${text(latencyMs)}`,
    jitterMs === undefined ? '' : `jitter ${text(jitterMs)}`,
    lossPercent === undefined ? '' : `loss ${lossPercent} %`,
    bytesPerSecond === undefined ? '' : `${bytesPerSecond} B/s`,
  ]
    .filter(Boolean)
    .join(', ')
}

/** The links of nine nodes and their clients are still listed one by one. */
const NAMED_MAX = 81

function list(views: readonly LinkView[]): string {
  if (views.length > NAMED_MAX) return `${views.length} links`
  return views.map(v => `${v.from === 'clients' ? 'clients' : `n${v.from}`}→n${v.to}`).join(' ')
}

function text(ms: number): string {
  return ms < 10 ? `${ms.toFixed(1)} ms` : ms < 10_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`
}
