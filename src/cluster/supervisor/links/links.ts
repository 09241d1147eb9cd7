import type {LinkShape} from '../../../base/contracts/action.ts'
import type {DirectedLink, LinkTraffic, LinkView} from '../../../base/contracts/faults.ts'
import {rolesOf} from '../../../base/contracts/layout.ts'
import {LOOPBACK, type NodeConfig, type SharedProxies} from '../../../base/contracts/node-config.ts'
import {tlsOf} from '../../../base/contracts/security.ts'
import type {NodeId} from '../../../base/ids.ts'
import {childrenOf} from '../../../base/io/node/cpu-time.ts'
import {childrenByPs, processTree} from '../../../base/io/node/process-tree.ts'
import type {Random} from '../../../base/random.ts'
import type {Engine, Interception} from '../../../engines/engine.ts'
import type {Rule} from '../../faults/interceptor.ts'
import {ALL_INTERFACES} from '../files/client-host.ts'
import {type Connection, openSockets, whoDialled} from '../processes/port-owner.ts'
import {unixSockets} from '../processes/unix-sockets.ts'
import {type BoundPort, type Traffic, unaffected} from './bypasses.ts'
import {Diallers} from './diallers.ts'
import {type DirectPort, directPorts, freeProxyPort, interceptedEntrance} from './direct-ports.ts'
import type {Lane} from './lane.ts'
import {OwnAddress, type Place} from './listener.ts'
import {type Probed, probeHttp2, probeKafka, probePeer, probeProxy} from './probe.ts'
import {Relay} from './relay.ts'
import {directConnects, forgetDirectConnects, interceptedHosts, type Route, writeRoutes} from './routes.ts'
import {type Dialler, SharedProxy} from './shared-proxy.ts'

const PEER_PROBES = {kafka: probeKafka, http2: probeHttp2}
const PROBE_MS = 400
/** The round trips of a probe over TLS, including the handshake. */
const TLS_TRIPS = 3
/** Other brokers may respond more slowly than the embedded one. */
const FOREIGN_PROBE_MS = 2_000
/** The longest wait for a probe. It blocks other actions, including the heal. */
const DELAY_MS_MAX = 15_000
/** A lost segment may need several retransmissions. */
const PROBE_LOSS_MS = 3_000
const PROBE_BYTES = 256
/** The most concurrent probes. Thousands would delay each other, and time out. */
const PROBES_MAX = 100

/** What one fault does to links: plain data, so that it can be persisted before the injection. */
export interface LinkHold {
  fault: string
  links: DirectedLink[]
  /** Nodes that client requests cannot reach, and nodes whose responses cannot reach clients. */
  clientsIn: NodeId[]
  clientsOut: NodeId[]
  /** Absent: the links are cut. */
  shape?: LinkShape
  /** An earlier fault has shown which connections the nodes use, so they are neither searched nor probed again. */
  skipsProbes?: boolean
}

/** One direction between two nodes, or the path from clients to a node. */
interface Link {
  from: NodeId | 'clients'
  to: NodeId
  /** With shared proxies: to the Kafka port, to the Raft port, and to the further ones. */
  relays: Relay[]
  /** To the ports of `to` that have no proxy. */
  direct: Map<number, Relay>
  /** `to` responds on the connections that `from` has opened. Otherwise only a close travels back. */
  hasResponses: boolean
}

/** A proxy whose requests can be read, with the request faults that are armed on it. */
export interface KafkaLink extends Pick<Link, 'from' | 'to'> {
  rules: Set<Rule>
}

interface RunningNode {
  node: NodeId
  pid: number
  interception?: Interception
}

interface LinksOptions extends Pick<Engine, 'portOffsets'> {
  /** With it, the proxies also take the nodes' intercepted connections. */
  routesFile?: string
}

/**
 * Every link of a cluster: relays for each direction between two nodes, and in front of the client ports. If a node can
 * be given a separate address for each peer, that address is a relay. Otherwise a shared proxy chooses the relay by the
 * connecting process.
 */
export class Links {
  readonly #configs = new Map<NodeId, NodeConfig>()
  readonly #links = new Map<string, Link>()
  /** Relays that no fault affects: a node's connections to itself, and the supervisor's to the node. */
  readonly #free = new Map<NodeId, Relay[]>()
  /** Creates the relays from one origin to a node's shared proxies. */
  readonly #relaysTo = new Map<NodeId, (from: Dialler) => Relay[]>()
  readonly #holds = new Map<string, LinkHold>()
  readonly #diallers = new Diallers(connections => this.#whoDialled(connections))
  readonly #proxies = new Map<NodeId, SharedProxy[]>()
  #directRoutes: Route[] = []
  #routing: Promise<void> = Promise.resolve()
  #hasInterceptedPeers = false
  #processes: () => readonly RunningNode[] = () => []

  /** Undefined when the nodes talk to each other directly. */
  static of(configs: readonly NodeConfig[], random: Random, options: LinksOptions = {}): Links | undefined {
    return configs.every(c => c.kafkaListen ?? c.doors) ? new Links(configs, random, options) : undefined
  }

  readonly #random: Random
  readonly #options: LinksOptions

  private constructor(configs: readonly NodeConfig[], random: Random, options: LinksOptions) {
    // Only Linux intercepts, and other systems lack the loopback addresses for it.
    this.#options = process.platform === 'linux' ? options : {...options, routesFile: undefined}
    this.#random = random
    this.nodes(configs)
    if (this.#options.routesFile) forgetDirectConnects(this.#options.routesFile)
  }

  setProcesses(running: () => readonly RunningNode[]): void {
    this.#processes = running
  }

  passed(): LinkTraffic[] {
    return [...this.#links.values()].flatMap(link => {
      const bytes = relaysOf(link).reduce((sum, {forth, back}) => sum + forth.passedBytes + back.passedBytes, 0)
      return link.from === 'clients' ? [] : {from: link.from, to: link.to, bytes}
    })
  }

  /** Opens the links of new nodes, and closes those of removed ones. */
  nodes(configs: readonly NodeConfig[]): void {
    this.#configs.clear()
    for (const config of configs) this.#configs.set(config.node, config)
    for (const config of configs) {
      if (config.doors) this.#throughSharedProxies(config, config.doors)
      else this.#byAddresses(config)
    }
    const isGone = (node: NodeId | 'clients'): boolean => node !== 'clients' && !this.#configs.has(node)
    for (const [name, link] of this.#links)
      if (isGone(link.from) || isGone(link.to)) {
        for (const relay of relaysOf(link)) relay.close()
        this.#links.delete(name)
      }
    for (const [node, relays] of this.#free)
      if (isGone(node)) {
        for (const relay of relays) relay.close()
        this.#free.delete(node)
        this.#relaysTo.delete(node)
        this.#proxies.delete(node)
      }
    this.#directRoutes = this.#directRoutes.filter(({node}) => !isGone(node))
    this.#writeRoutes()
  }

  #writeRoutes(): void {
    const {routesFile} = this.#options
    if (routesFile) writeRoutes(routesFile, [...this.#boundPorts().filter(p => p.hasProxy), ...this.#directRoutes])
  }

  /** Sends the connections to the nodes' present direct ports through their links. Calls run one after the other. */
  #routeDirectPorts(): Promise<void> {
    const route = async (): Promise<void> => {
      const traffic = await this.#traffic()
      const routes = await Promise.all((traffic ? directPorts(traffic) : []).map(port => this.#routeTo(port)))
      const links = [...this.#links.values()]
      const added = links.flatMap(link => this.#followRoutes(link, routes))
      await this.#apply()
      await Promise.all(added.map(relay => relay.up()))
      this.#directRoutes = routes
      this.#writeRoutes()
    }
    if (this.#options.routesFile) this.#routing = this.#routing.then(route, route)
    return this.#routing
  }

  async #routeTo({node, port}: DirectPort): Promise<Route> {
    const known = this.#directRoutes.find(route => route.node === node && route.port === port)
    return known ?? {node, port, proxyPort: await freeProxyPort()}
  }

  /** Gives a link a relay for each route to its target, and no other. Returns the new ones whose target runs. */
  #followRoutes({from, to, direct, relays}: Link, routes: readonly Route[]): Relay[] {
    if (from === 'clients') return []
    const own = routes.filter(({node}) => node === to)
    for (const [port, relay] of direct)
      if (!own.some(route => route.port === port)) {
        relay.close()
        direct.delete(port)
      }
    const connected = (): void => {
      this.#hasInterceptedPeers = true
    }
    return own.flatMap(({port, proxyPort}) => {
      if (direct.has(port)) return []
      const entrance = interceptedEntrance(from, proxyPort, connected)
      const relay = new Relay(entrance, {host: LOOPBACK, port}, this.#random, {waitsForPeer: true})
      direct.set(port, relay)
      return relays[0].isTargetDown ? [] : relay
    })
  }

  /** Existing links are kept. */
  #link(from: Link['from'], to: NodeId, relays: () => Relay[], hasResponses = true): void {
    const name = `${from}:${to}`
    if (!this.#links.has(name)) this.#links.set(name, {from, to, relays: relays(), direct: new Map(), hasResponses})
  }

  #byAddresses({node, kafka, kafkaListen, listenHost = kafka.host, raft, peers}: NodeConfig): void {
    const relays = (at: Place, to: Place): Relay[] => [new Relay(new OwnAddress(at), to, this.#random)]
    this.#link('clients', node, () => relays({...kafka, host: listenHost}, kafkaListen ?? kafka))
    for (const {node: from} of peers) {
      const at = this.#configs.get(from)?.peers.find(p => p.node === node)?.raft ?? raft
      this.#link(from, node, () => relays(at, raft), false)
    }
  }

  #throughSharedProxies(config: NodeConfig, proxies: SharedProxies): void {
    const {node, peers} = config
    const relays = this.#relaysTo.get(node) ?? this.#openSharedProxies(config, proxies)
    for (const from of ['clients' as const, ...peers.map(p => p.node)]) this.#link(from, node, () => relays(from))
  }

  #openSharedProxies(
    {node, kafka, listenHost = kafka.host, raft}: NodeConfig,
    {exclusiveClientPort, listensAbove, more}: SharedProxies,
  ): (from: Dialler) => Relay[] {
    const others = more.map(above => ({host: LOOPBACK, port: kafka.port + above}))
    const diallerOf = async (connection: Connection): Promise<Dialler | undefined> =>
      exclusiveClientPort && connection.to === kafka.port ? 'clients' : this.#diallers.of(connection)
    const proxies = [{...kafka, host: listenHost}, raft, ...others].map(at => ({
      at,
      door: new SharedProxy(at, from => diallerOf({from, to: at.port})),
      to: {host: LOOPBACK, port: at.port + listensAbove},
    }))
    // A proxy on all interfaces already listens there.
    const intercepted = (who: Dialler, {host, port}: NodeConfig['kafka']): Place[] =>
      this.#options.routesFile && typeof who === 'number' && who !== node && host !== ALL_INTERFACES
        ? interceptedHosts(who).map(host => ({host, port}))
        : []
    this.#proxies.set(
      node,
      proxies.map(({door}) => door),
    )
    const relays = (who: Dialler): Relay[] =>
      proxies.map(
        ({at, door, to}) => new Relay(door.for(who, intercepted(who, at)), to, this.#random, {waitsForPeer: true}),
      )
    this.#free.set(node, [...relays(node), ...relays('lab')])
    this.#relaysTo.set(node, relays)
    return relays
  }

  async #whoDialled(connections: readonly Connection[]): Promise<Dialler[]> {
    const owners = await this.#owners()
    const pids = await whoDialled(connections, [...owners.keys()])
    return pids.map(pid => owners.get(pid ?? 0) ?? 'clients')
  }

  /** The supervisor and the nodes, by pid. */
  async #owners(): Promise<Map<number, Dialler>> {
    // A launcher script may have started the program.
    const children = process.platform === 'linux' ? childrenOf : await childrenByPs()
    const nodes = this.#processes().flatMap(({node, pid}) => processTree(pid, children).map(of => [of, node] as const))
    return new Map<number, Dialler>([[process.pid, 'lab'], ...nodes])
  }

  /** A node is about to start: connections to it wait until it is `up`. */
  async starting(node: NodeId): Promise<void> {
    await Promise.all(this.#to(node).map(r => r.starting()))
  }

  async up(node: NodeId): Promise<void> {
    await Promise.all(this.#to(node).map(r => r.up()))
    if (this.#holds.size > 0 || this.#directRoutes.length > 0) await this.#routeDirectPorts()
  }

  down(node: NodeId): void {
    for (const relay of this.#to(node)) relay.down()
  }

  /**
   * Delays all that the other nodes send to this one, until the result is called. `onDelayed`: some bytes could have
   * been delivered.
   */
  delayTo(node: NodeId, onDelayed: () => void): () => void {
    const lanes = [...this.#links.values()].flatMap(link => {
      const isIncoming = link.to === node && link.from !== 'clients'
      if (!isIncoming && link.from !== node) return []
      return relaysOf(link).map(relay => ({relay, lane: isIncoming ? ('forth' as const) : ('back' as const)}))
    })
    for (const {relay, lane} of lanes) relay.delay(lane, onDelayed)
    return () => {
      for (const {relay, lane} of lanes) relay.delay(lane, undefined)
    }
  }

  /** Applies a fault to open connections, and to new ones from their first byte. */
  async hold(hold: LinkHold): Promise<void> {
    this.#holds.set(hold.fault, hold)
    await this.#apply()
    if (!hold.skipsProbes) await this.#routeDirectPorts()
  }

  /** Closes the connections that carry bytes over these links, whichever end has opened them. */
  reset(links: readonly DirectedLink[]): void {
    for (const [from, to] of links)
      for (const link of [this.#links.get(`${from}:${to}`), this.#links.get(`${to}:${from}`)])
        if (link && (link.from === from || link.hasResponses)) for (const relay of relaysOf(link)) relay.reset()
  }

  async release(fault: string): Promise<void> {
    if (this.#holds.delete(fault)) await this.#apply()
  }

  kafkaLinks(): KafkaLink[] {
    return [...this.#links.values()].flatMap(({from, to, relays: [toClientPort, toPeerPort]}) => {
      const {doors, security} = this.#configs.get(to) as NodeConfig
      const peersUseKafka = doors?.peerProtocol === 'kafka'
      if (from !== 'clients' && !peersUseKafka) return []
      const relays = doors?.opaqueClients || tlsOf(security) ? [] : [toClientPort]
      if (from !== 'clients') relays.push(toPeerPort)
      return relays.map(({rules}) => ({from, to, rules}))
    })
  }

  close(): void {
    for (const node of this.#configs.keys()) for (const relay of this.#to(node)) relay.close()
    // A routing that is under way must open no further relay.
    this.#links.clear()
  }

  /** Probes the links of a fault, or all links. */
  async probe(of?: LinkHold): Promise<LinkView[]> {
    const links = [...this.#links.values()].filter(link => !of || concerns(of, link))
    const ordered = [...links.filter(({from}) => from !== 'clients'), ...links.filter(({from}) => from === 'clients')]
    const views: LinkView[] = []
    for (let at = 0; at < ordered.length; at += PROBES_MAX)
      views.push(...(await Promise.all(ordered.slice(at, at + PROBES_MAX).map(link => this.#probe(link)))))
    const traffic = await this.#traffic()
    return views.map(view => {
      const found = traffic && unaffected(view, traffic)
      return {...view, ...found, seen: found?.bypassed ? 'passes' : view.seen}
    })
  }

  /** Undefined without shared proxies: each node then knows only the addresses of relays. */
  async #traffic(): Promise<Traffic | undefined> {
    const ports = this.#boundPorts()
    if (ports.length === 0) return undefined
    const owners = await this.#owners()
    const watched = ports.flatMap(({port, hasProxy}) => (hasProxy ? [port] : []))
    const sockets = await openSockets([...owners.keys()], watched)
    const {routesFile} = this.#options
    return {
      ports,
      sockets: sockets.map(socket => ({...socket, owner: owners.get(socket.pid ?? 0) ?? 'clients'})),
      interceptions: new Map(this.#processes().map(({node, interception}) => [node, interception])),
      unixSockets: await unixSockets(new Map([...owners].filter(([, owner]) => owner !== 'lab'))),
      directConnects: routesFile ? directConnects(routesFile) : [],
      hasProxiedPeers: this.hasProxiedPeers,
    }
  }

  /** Has a node connected to another one through a shared proxy? */
  get hasProxiedPeers(): boolean {
    const isFromPeer = (node: NodeId, {origins}: SharedProxy): boolean =>
      [...origins].some(who => typeof who === 'number' && who !== node)
    return (
      this.#hasInterceptedPeers ||
      [...this.#proxies].some(([node, proxies]) => proxies.some(proxy => isFromPeer(node, proxy)))
    )
  }

  #boundPorts(): Array<BoundPort & Route> {
    return [...this.#configs.values()].flatMap(({node, kafka, raft, doors}) => {
      if (!doors) return []
      const proxied = [0, raft.port - kafka.port, ...doors.more]
      return Object.entries({client: 0, peer: proxied[1], ...this.#options.portOffsets}).map(([name, offset]) => {
        const hasProxy = proxied.includes(offset)
        const proxyPort = kafka.port + offset
        return {node, name, port: proxyPort + (hasProxy ? doors.listensAbove : 0), proxyPort, hasProxy}
      })
    })
  }

  async #probe(link: Link): Promise<LinkView> {
    const {from, to} = link
    const probed = await Promise.all(probes(link, this.#configs.get(to) as NodeConfig))
    const affects = (hold: LinkHold): boolean => concerns(hold, link) || (link.hasResponses && has(hold, to, from))
    const faults = [...this.#holds.values()].filter(affects).map(hold => hold.fault)
    return {from, to, ...combinedView(probed), faults}
  }

  #to(node: NodeId): Relay[] {
    const links = [...this.#links.values()].filter(link => link.to === node)
    return [...links.flatMap(relaysOf), ...(this.#free.get(node) ?? [])]
  }

  /** Configures each lane from all active faults. Of several shapes, the newest wins. */
  async #apply(): Promise<void> {
    const set = (lane: Lane, holds: readonly LinkHold[], mute = false): boolean => {
      const cut = holds.some(h => !h.shape)
      const shape = holds.findLast(h => h.shape)?.shape
      const different = lane.cut !== cut || lane.shape !== shape || lane.mute !== mute
      Object.assign(lane, {cut, shape, mute})
      return different
    }
    const holds = [...this.#holds.values()]
    const changed: Relay[] = []
    for (const link of this.#links.values()) {
      const {from, to, hasResponses: hasAnswers} = link
      const forth = holds.filter(h => has(h, from, to))
      const back = holds.filter(h => has(h, to, from))
      // Where only a close travels back, it must not tell `to` of a crash that a cut link would hide.
      const [responses, mute] = hasAnswers ? [back, false] : [[], back.some(h => !h.shape)]
      for (const relay of relaysOf(link))
        if ([set(relay.forth, forth), set(relay.back, responses, mute)].includes(true)) changed.push(relay)
    }
    // Only a connection that is accepted can show that the nodes use the proxies at all.
    const mayRefuse = this.hasProxiedPeers
    const relays = [...this.#links.values()].flatMap(relaysOf)
    await Promise.all([
      ...changed.map(r => r.changed()),
      ...relays.map(r => r.refuseIntercepted(mayRefuse && r.forth.cut)),
    ])
  }
}

function relaysOf({relays, direct}: Link): Relay[] {
  return [...relays, ...direct.values()]
}

/** Further proxied ports have unknown protocols and are not probed; their lanes are configured with the others. */
function probes(
  {relays: [first, toRaft], to, hasResponses: hasAnswers}: Link,
  config: NodeConfig,
): Array<Promise<Probed>> {
  if (!hasAnswers) return [probePeer(first, config, to, timeoutMs(first))]
  const {doors} = config
  const keys = tlsOf(config.security)
  const ofKafka = (): Promise<Probed> =>
    doors?.opaqueClients
      ? probeProxy(first, timeoutMs(first))
      : probeKafka(first, (keys ? TLS_TRIPS : 1) * timeoutMs(first), keys?.ca)
  if (!doors) return [ofKafka()]
  const ofPeers = doors.peerProtocol ? PEER_PROBES[doors.peerProtocol] : probeProxy
  return rolesOf(config, to).map(role => (role === 'broker' ? ofKafka() : ofPeers(toRaft, timeoutMs(toRaft))))
}

function has(hold: LinkHold, from: Link['from'], to: Link['from']): boolean {
  if (from === 'clients') return hold.clientsIn.includes(to as NodeId)
  if (to === 'clients') return hold.clientsOut.includes(from)
  return hold.links.some(([a, b]) => a === from && b === to)
}

/** Both directions of client traffic count as one link. */
function concerns(hold: LinkHold, {from, to}: Link): boolean {
  return has(hold, from, to) || (from === 'clients' && has(hold, to, from))
}

/** The timeout of a probe. On a link that is slower than the maximum, the timeout itself confirms the fault. */
function timeoutMs({forth, back, waitsForPeer}: Relay): number {
  const shapes = [forth, back].flatMap(({shape}) => shape ?? [])
  const delayMs = shapes.some(isTooSlow) ? 0 : shapes.reduce((sum, shape) => sum + delayOf(shape), 0)
  return (waitsForPeer ? FOREIGN_PROBE_MS : PROBE_MS) + delayMs
}

/** Would a probe on such a link time out? */
export function isTooSlow(shape: LinkShape): boolean {
  return delayOf(shape) > DELAY_MS_MAX
}

function delayOf(shape: LinkShape): number {
  const {latencyMs = 0, jitterMs = 0, lossPercent = 0, bytesPerSecond} = shape
  const wire = bytesPerSecond ? (PROBE_BYTES / bytesPerSecond) * 1_000 : 0
  return latencyMs + jitterMs + wire + (lossPercent > 0 ? PROBE_LOSS_MS : 0)
}

const SEEN = {response: 'passes', dropped: 'cut', refused: 'down', nothing: 'silent'} as const

/** Combines the probes of a link's relays: it passes, or is cut, only if all of them are. */
function combinedView(probed: readonly Probed[]): Pick<LinkView, 'seen' | 'ms'> {
  const [first] = probed
  if (probed.some(p => p.seen !== first.seen)) return {seen: 'silent'}
  const ms = probed.flatMap(p => (p.seen === 'response' ? [p.ms] : []))
  return {seen: SEEN[first.seen], ...(ms.length > 0 ? {ms: Math.max(...ms)} : {})}
}
