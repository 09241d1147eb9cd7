import {ChronikError, EXIT} from '../../base/errors.ts'
import type {NodeId} from '../../base/ids.ts'
import {formatDuration} from '../../base/units.ts'
import {type NodeEffect, type Requester, shortName} from '../../contracts/action.ts'
import type {Fact, Outcome} from '../../contracts/fact.ts'
import {given} from '../../io/node/given-time.ts'
import type {Journal} from '../journal.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {whenHolds} from './when.ts'

/**
 * Arms a crash point on each node, and waits for the crash. On a timeout or an abort, it disarms the node and throws. A
 * node that is down is started with the point armed, which covers the points in recovery.
 */
export async function killAt(
  who: readonly NodeHandle[],
  point: string,
  waitMs: number,
  by: Requester,
  o: {
    journal: Journal
    group: string
    report(fact: Fact): void
    signal: AbortSignal
    /** Starts a node; resolves when it is ready, or has exited. */
    start(n: NodeHandle, how: {dieAt: string; by: string}): Promise<unknown>
  },
): Promise<Outcome> {
  const facts: Fact[] = []
  const did = await Promise.all(
    who.map(async (n): Promise<NodeEffect> => {
      const {node} = n.config
      const asked = `${shortName(by)}, at ${point}`
      const down = !n.running
      const was = n.group(o.group)?.role
      const event = o.journal.add(
        'fault',
        `n${node} ${down ? 'start, to be killed' : 'kill'} at ${point}${down ? '' : ` pid ${n.id?.pid}`} by ${by.name} (pid ${by.pid})`,
        {node, data: {action: 'kill', point, pid: n.id?.pid, was, incarnation: n.incarnation}},
      )
      const begun = performance.now()
      let refused: unknown
      if (down) await o.start(n, {dieAt: point, by: asked})
      else refused = await arm(n, point, asked)
      const {id} = n
      const dead = refused === undefined && (await inTime(n.exited, waitMs, o.signal))
      const afterMs = performance.now() - begun
      if (dead && n.state !== 'killed')
        throw new ChronikError(
          'CHRONIK_NODE_FAILED',
          EXIT.environment,
          `n${node} ${n.state} (${n.detail ?? 'by itself'}) before it reached ${point}.`,
          {next: `chronik logs ${node}`},
        )
      if (dead) {
        const fact: Fact = {fact: 'died at point', node, point, afterMs, wasStarted: down}
        facts.push(fact)
        o.report(fact)
        return {
          node,
          outcome: 'applied',
          effect: 'killed',
          ...(id ? {pid: id.pid} : {}),
          afterMs,
          was,
          event: event.number,
        }
      }
      n.expectKilled(undefined)
      if (refused !== undefined) throw refused
      await n.inject({call: 'point'}).catch(() => undefined)
      o.journal.add('healed', `n${node} did not reach ${point}: disarmed`, {node})
      throw new ChronikError(
        'CHRONIK_NOT_REACHED',
        EXIT.unknown,
        `n${node} did not reach ${point} within ${formatDuration(waitMs)}; it is ${down ? 'up and ' : ''}disarmed.`,
        {next: 'chronik fault points'},
      )
    }),
  )
  return {did, facts}
}

/** The node's error; undefined if it is armed, or has already crashed. */
async function arm(n: NodeHandle, point: string, asked: string): Promise<unknown> {
  // Set first, because the node may crash before it responds.
  n.expectKilled(asked)
  const armed = n.inject({call: 'point', name: point}).then(
    () => undefined,
    (error: unknown) => error,
  )
  return Promise.race([armed, n.exited.then(() => undefined)])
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
    const forget = given.after(waitMs, gone)
    signal.addEventListener('abort', gone, {once: true})
    void exited.then(() => end(true))
  })
}
