import {expect, it} from 'vitest'
import type {Operation} from '../../src/checks/evidence.ts'
import {cutPowerWithHeldSyncs} from '../../src/lab/aimed-power-loss.ts'
import {HeldSyncs} from '../../src/lab/evidence/held-syncs.ts'
import {Throttle} from '../../src/workloads/throttle.ts'

const held = (nodes: number[], outcome = 'applied') =>
  ({did: nodes.map(node => ({node, outcome, event: nodes[0], afterMs: 5}))}) as never

/** n1 leads. `acknowledges` says whether a write is acknowledged while the fsyncs of these nodes are held. */
async function cut(size: number, acknowledges: (holding: number[]) => boolean) {
  const nodes = Array.from({length: size}, (_, at) => ({id: at + 1}))
  const history: Partial<Operation>[] = []
  const actions: string[] = []
  const throttle = new Throttle()
  let [holding, nowMs] = [[] as number[], 0]
  const act = async ({do: what, who}: {do: string; who?: {nodes?: number[]}}) => {
    expect(throttle.allowsOnlyWrites).toBe(true)
    if (what === 'disk') expect(throttle.isSuspended).toBe(true)
    actions.push([what, ...(who?.nodes ?? [])].join(' '))
    holding = what === 'disk' ? [...holding, ...(who?.nodes ?? [])] : []
    nowMs += 10
    return {...(held(who?.nodes ?? []) as object), doneAtMs: nowMs}
  }
  const burst = () => {
    expect(throttle.isSuspended).toBe(false)
    if (holding.length === 0 || acknowledges(holding))
      history.push({do: 'send', result: 'ok', invokedAtMs: nowMs, endedAtMs: nowMs})
  }
  const cluster = {
    nodes,
    brokers: nodes,
    act,
    has: (need: string) => need === 'disk',
    leader: async () => nodes[0],
    snapshot: () => ({}),
    failoverTimeoutMs: 5_000,
  }
  const context = {
    cluster,
    load: {burst, acknowledged: async () => 1},
    evidence: {history},
    throttle,
    now: () => nowMs,
  }
  return {startLast: await cutPowerWithHeldSyncs(context as never), actions}
}

it('a correct cluster has each majority held, and loses its power while all nodes are', async () => {
  expect(await cut(3, () => false)).toEqual({
    startLast: [],
    actions: ['disk 2 3', 'heal', 'disk 1 3', 'heal', 'disk 1 2 3', 'kill'],
  })
})

it('followers that respond early stay held, and the leader, which has the write, starts last', async () => {
  expect(await cut(5, holding => !holding.includes(1))).toEqual({
    startLast: [1, 2],
    actions: ['disk 3 4 5', 'disk 1 2', 'kill'],
  })
})

it('a leader that counts its own log early stays held, and the follower that has the write starts last', async () => {
  expect(await cut(3, holding => !holding.includes(2))).toEqual({
    startLast: [2],
    actions: ['disk 2 3', 'heal', 'disk 1 3', 'disk 2', 'kill'],
  })
})

it('a single node is held once', async () => {
  expect(await cut(1, () => true)).toEqual({startLast: [], actions: ['disk 1', 'kill']})
})

it('a power loss is aimed only if every node is held, and from the last hold on', () => {
  const syncs = new HeldSyncs()
  syncs.began(held([1, 2]), 100)
  expect(syncs.ended([1, 2, 3], 3)).toBeUndefined()

  syncs.began(held([1, 2], 'unconfirmed'), 200)
  syncs.began(held([3]), 300)
  expect(syncs.ended([1, 2, 3], 3)).toEqual({fromMs: 295, wasHit: true})

  syncs.began(held([1, 2]), 400)
  syncs.began(held([3]), 500)
  syncs.healed(held([3]))
  expect(syncs.ended([1, 2, 3], 3)).toBeUndefined()
})
