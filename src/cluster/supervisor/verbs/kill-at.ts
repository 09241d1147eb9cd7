import {type NodeEffect, type Requester, shortName} from '../../../base/contracts/action.ts'
import type {Fact} from '../../../base/contracts/fact.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {timeoutClock} from '../../../base/io/node/timeout-clock.ts'
import {formatDuration} from '../../../base/units.ts'
import type {Journal} from '../journal.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {allDone} from './verb.ts'
import {whenHolds} from './when.ts'

interface KillAtContext {
  journal: Journal
  group: string
  report(fact: Fact): void
  signal: AbortSignal
  /** Starts nodes together; each result resolves when its node is ready, or has exited. */
  start(nodes: readonly NodeHandle[], how: {dieAt: string; by: string}): Array<Promise<unknown>>
  /** Called for each node as soon as it has crashed. */
  died?(n: NodeHandle, effect: NodeEffect): Promise<void>
}

/**
 * Arms a crash point on each node, and waits for the crash. On a timeout or an abort, it disarms the node and throws. A
 * node that is down is started with the point armed, which covers the points in recovery.
 */
export async function killAt(
  who: readonly NodeHandle[],
  point: string,
  waitMs: number,
  by: Requester,
  o: KillAtContext,
): Promise<NodeEffect[]> {
  const asked = `${shortName(by)}, at ${point}`
  const down = who.filter(n => !n.running)
  const begunMs = performance.now()
  const effects = who.map((n): NodeEffect => {
    const {node} = n.config
    const was = n.group(o.group)?.role
    const what = down.includes(n) ? `start, to be killed at ${point}` : `kill at ${point} pid ${n.id?.pid}`
    const data = {action: 'kill', point, pid: n.id?.pid, was, incarnation: n.incarnation}
    const event = o.journal.add('fault', `n${node} ${what} by ${by.name} (pid ${by.pid})`, {node, data})
    return {node, outcome: 'applied', effect: 'killed', ...(n.id && {pid: n.id.pid}), was, event: event.number}
  })
  const started = o.start(down, {dieAt: point, by: asked})
  const kills = who.map(async (n, i): Promise<NodeEffect> => {
    const wasStarted = down.includes(n)
    await (wasStarted ? started[down.indexOf(n)] : Promise.race([n.armPoint(point, asked), n.exited]))
    const pid = n.id && {pid: n.id.pid}
    if (!(await inTime(n.exited, waitMs, o.signal))) await n.disarmPoint()
    const {node} = n.config
    if (n.running) {
      o.journal.add('healed', `n${node} did not reach ${point}: disarmed`, {node})
      const message = `n${node} did not reach ${point} within ${formatDuration(waitMs)}; it is ${wasStarted ? 'up and ' : ''}disarmed.`
      throw new ChronikError('CHRONIK_NOT_REACHED', EXIT.unknown, message, {next: 'chronik fault points'})
    }
    if (n.state !== 'killed' || n.detail !== asked) {
      const message = `n${node} ${n.state} (${n.detail ?? 'by itself'}) before it reached ${point}.`
      throw new ChronikError('CHRONIK_NODE_FAILED', EXIT.environment, message, {next: `chronik logs ${node}`})
    }
    const effect = {...effects[i], ...pid, afterMs: performance.now() - begunMs}
    if (n.diedAt) o.journal.add('node', `n${node} died ${n.diedAt}`, {node})
    o.report({fact: 'died at point', node, point, operation: n.diedAt, afterMs: effect.afterMs, wasStarted})
    await o.died?.(n, effect)
    return effect
  })
  return allDone(kills)
}

/** Waits until the condition holds on any of these nodes, and returns those on which it does. */
export async function waitWhen(
  when: string,
  waitMs: number,
  o: {
    group: string
    signal: AbortSignal
    nodes(): NodeHandle[]
    until<T>(fact: () => T | undefined, withinMs: number): Promise<T | undefined>
  },
): Promise<NodeId[]> {
  const holds = whenHolds(when)
  const hit = await o.until(() => {
    if (o.signal.aborted) return []
    const nodes = o.nodes().filter(n => {
      const state = n.running && !n.paused ? n.group(o.group) : undefined
      return state !== undefined && holds(state)
    })
    return nodes.length > 0 ? nodes.map(n => n.config.node) : undefined
  }, waitMs)
  if (hit && hit.length > 0) return hit
  throw new ChronikError(
    'CHRONIK_NOT_REACHED',
    EXIT.unknown,
    `${when} did not become true for ${o.group} within ${formatDuration(waitMs)}; no node was killed.`,
    {next: 'chronik status'},
  )
}

function inTime(exited: Promise<void>, waitMs: number, signal: AbortSignal): Promise<boolean> {
  return new Promise<boolean>(settle => {
    const resolve = (dead: boolean): void => void settle(dead)
    const end = (dead: boolean): void => {
      forget()
      signal.removeEventListener('abort', gone)
      resolve(dead)
    }
    const gone = (): void => end(false)
    const forget = timeoutClock.after(waitMs, gone)
    signal.addEventListener('abort', gone, {once: true})
    if (signal.aborted) gone()
    void exited.then(() => end(true))
  })
}
