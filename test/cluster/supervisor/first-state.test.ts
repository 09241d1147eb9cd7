import {afterEach, beforeEach, expect, it, vi} from 'vitest'
import {timeoutClock} from '../../../src/base/io/node/timeout-clock.ts'
import {FirstStates} from '../../../src/cluster/supervisor/first-state.ts'
import type {NodeHandle} from '../../../src/cluster/supervisor/processes/node-handle.ts'

let limits: Array<() => void>
beforeEach(() => {
  limits = []
  vi.spyOn(timeoutClock, 'after').mockImplementation((_, run) => {
    limits.push(run)
    return () => undefined
  })
})
afterEach(() => vi.restoreAllMocks())

function cluster({size = 3, hasProxiedPeers = true} = {}) {
  const seen = {hasState: false, isDelayed: false, onDelayed: (): void => undefined, changed: (): void => undefined}
  const node = {config: {node: 1}, running: true, hasHeardNoPeer: false, group: () => seen.hasState || undefined}
  const n = node as unknown as NodeHandle
  const until = <T>(fact: () => T | undefined): Promise<T | undefined> =>
    new Promise(resolve => {
      seen.changed = () => {
        const found = fact()
        if (found !== undefined) resolve(found)
      }
      seen.changed()
    })
  const delayTo = (_: number, onDelayed: () => void) => {
    Object.assign(seen, {isDelayed: true, onDelayed})
    return () => Object.assign(seen, {isDelayed: false})
  }
  const states = new FirstStates({nodes: Array(size).fill(n), metadataGroup: 'g/0', until}, {delayTo, hasProxiedPeers})
  return {
    seen,
    node,
    start: () => states.whileStarting(n, async () => undefined),
    now: () => ({isDelayed: seen.isDelayed, hasHeardNoPeer: node.hasHeardNoPeer}),
  }
}

const DELAYED = {isDelayed: true, hasHeardNoPeer: true}
const OPEN = {isDelayed: false, hasHeardNoPeer: false}

it.each(['its first state', 'its exit'])('delays the peers of a node until %s', async event => {
  const {seen, node, start, now} = cluster()
  await start()
  expect(now()).toEqual(DELAYED)
  if (event === 'its exit') node.running = false
  else seen.hasState = true
  seen.changed()
  expect(now()).toEqual(OPEN)
})

it.each([
  [false, OPEN],
  [true, DELAYED],
])('ends the delay at its limit; with an earlier response (%s), the next start is %j', async (hasResponded, next) => {
  const {seen, start, now} = cluster()
  seen.hasState = hasResponded
  if (hasResponded) await start()
  seen.hasState = false
  await start()
  seen.onDelayed()
  limits[0]()
  expect(now()).toEqual(OPEN)
  await start()
  expect(now()).toEqual(next)
})

it('makes no claim about a node whose peers bypass the proxies, and needs no delay for a single node', async () => {
  const [bypassed, single] = [cluster({hasProxiedPeers: false}), cluster({size: 1})]
  await Promise.all([bypassed.start(), single.start()])
  expect([bypassed.now(), single.now()]).toEqual([OPEN, {isDelayed: false, hasHeardNoPeer: true}])
})
