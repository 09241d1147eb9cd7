// Finds a Raft leader without the nodes' help: it exchanges messages with every follower, and they exchange none.
import {setTimeout} from 'node:timers/promises'
import type {LinkTraffic} from '../base/contracts/faults.ts'
import type {NodeId} from '../base/ids.ts'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'

/** The quietest of a leader's links carries so many times as much as any link between followers. */
const FACTOR = 4
const SAMPLE_MS = 150
/** A window ends after this long, so that the traffic of an earlier leader leaves it. */
const WINDOW_MS = 2_000
/** A candidate also reaches every node, but only once. */
const WINDOWS = 2

/** The only node of which all others were followers between these readings. It needs three nodes. */
export function leaderBetween(
  before: readonly LinkTraffic[],
  after: readonly LinkTraffic[],
  nodes: readonly NodeId[],
): NodeId | undefined {
  const total = (links: readonly LinkTraffic[], pair: NodeId[]): number =>
    links.reduce((sum, {from, to, bytes}) => (pair.includes(from) && pair.includes(to) ? sum + bytes : sum), 0)
  const links = nodes.flatMap(a =>
    nodes.flatMap(b => (a < b ? {pair: [a, b], bytes: total(after, [a, b]) - total(before, [a, b])} : [])),
  )
  const leads = (node: NodeId): boolean => {
    const own = Math.min(...links.flatMap(({pair, bytes}) => (pair.includes(node) ? bytes : [])))
    return own > 0 && links.every(({pair, bytes}) => pair.includes(node) || FACTOR * bytes <= own)
  }
  return nodes.length < 3 ? undefined : nodes.find(leads)
}

/** Waits until the traffic among `nodes` shows a leader that `accepts` takes. */
export async function watchForLeader(
  traffic: () => Promise<LinkTraffic[]>,
  o: {nodes: readonly NodeId[]; accepts(node: NodeId): boolean; withinMs: number; signal: AbortSignal},
): Promise<NodeId | undefined> {
  let window = {fromMs: performance.now(), links: await traffic()}
  let seen: NodeId[] = []
  for (const timeout = timeoutClock.start(o.withinMs); !timeout.isOver; ) {
    await setTimeout(SAMPLE_MS, undefined, {signal: o.signal})
    const links = await traffic()
    const leader = leaderBetween(window.links, links, o.nodes)
    if (leader === undefined && timeoutClock.countedSince(window.fromMs) < WINDOW_MS) continue
    seen = leader === undefined ? [] : [...seen.filter(one => one === leader), leader]
    if (leader !== undefined && seen.length >= WINDOWS && o.accepts(leader)) return leader
    window = {fromMs: performance.now(), links}
  }
  return undefined
}
