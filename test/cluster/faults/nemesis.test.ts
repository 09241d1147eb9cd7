import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import type {NodeOutcome} from '../../../src/base/contracts/action.ts'
import type {Lacks} from '../../../src/base/contracts/capabilities.ts'
import {ChronikError, EXIT} from '../../../src/base/errors.ts'
import {type Action, changesNodes, FAULT_NAMES, type FaultName} from '../../../src/cluster/faults/catalogue.ts'
import {CHAOS_FAULTS, drawNemesis, nemesis, nemesisFaults} from '../../../src/cluster/faults/nemesis.ts'
import {requestOf} from '../../../src/cluster/supervisor/request.ts'

const NODES = [1, 2, 3]
const drawn = (faults: readonly FaultName[], lacks: Lacks = {}) =>
  drawNemesis({faults, everyMs: 1_000, forMs: 300_000}, '1', NODES, lacks)

describe('the schedule', () => {
  it('has every listed fault that can be healed, and no other', () => {
    const healable = FAULT_NAMES.filter(name => name !== 'wipe' && name !== 'corrupt')
    expect(new Set(drawn(FAULT_NAMES).map(step => step.fault))).toEqual(new Set(healable))
    expect(new Set(drawn(['kill', 'link']).map(step => step.action.do))).toEqual(new Set(['kill', 'link']))
    expect(() => nemesisFaults('kill,wipe')).toThrow(expect.objectContaining({exitCode: EXIT.usage}))
  })

  it('leaves out what the cluster does not support', () => {
    const actions = drawn(CHAOS_FAULTS, {clock: 'no', disk: 'no', 'client-links': 'no'}).map(step => step.action)
    expect(new Set(actions.map(a => a.do))).toEqual(new Set(['kill', 'stop', 'pause', 'restart', 'partition', 'link']))
    expect(actions.filter(a => a.do === 'partition' && a.clients)).toEqual([])
  })

  it('has only valid actions, each of which ends before the next begins', () => {
    fc.assert(
      fc.property(fc.stringMatching(/^[0-9a-f]{1,16}$/), fc.integer({min: 100, max: 5_000}), (seed, everyMs) => {
        // With `remove`, no step names a node.
        const faults = FAULT_NAMES.filter(name => name !== 'remove' || everyMs % 2 === 0)
        const steps = drawNemesis({faults, everyMs, forMs: 60_000}, seed, NODES, {})
        expect(steps.length).toBe(Math.floor((60_000 - Math.round(everyMs / 2) - 1) / everyMs) + 1)
        for (const {action} of steps) {
          expect(requestOf(JSON.stringify({id: 1, call: 'act', action}))).not.toHaveProperty('wrong')
          if (action.do !== 'restart' && action.do !== 'transfer' && !changesNodes(action))
            expect((action as {forMs: number}).forMs).toBeLessThan(everyMs)
          if (action.do === 'link' && !action.who) expect(action.from).not.toBe(action.to)
        }
      }),
      {numRuns: 25},
    )
  })
})

describe('a run', () => {
  /** Runs six faults in virtual time. */
  async function run(o: {respond?: (action: Action) => NodeOutcome; signal?: AbortSignal; lacks?: Lacks} = {}) {
    let ms = 0
    const acts: Array<{atMs: number; action: Action}> = []
    const {faults} = await nemesis(
      {faults: o.lacks ? ['disk'] : ['kill', 'partition', 'disk'], everyMs: 1_000, forMs: 6_000},
      {seed: '7f', nodes: NODES, lacks: o.lacks ?? {}},
      {
        now: () => ms,
        sleep: async wait => {
          ms += wait
        },
        signal: o.signal ?? new AbortController().signal,
        act: async action => {
          acts.push({atMs: ms, action})
          ms += 100
          return {did: [{node: 1, outcome: o.respond?.(action) ?? 'applied', effect: 'done'}], lines: [], next: []}
        },
      },
    )
    return {faults, acts}
  }
  const failing = (code: string) => (action: Action) => {
    if (action.do === 'kill') throw new ChronikError(code, EXIT.labState, 'no')
    return 'applied' as const
  }

  it('keeps its pace, waits for no election, and heals everything in the end', async () => {
    const {acts} = await run()
    expect(acts.map(a => a.atMs)).toEqual([500, 1_500, 2_500, 3_500, 4_500, 5_500, 6_000])
    expect(acts.find(a => a.action.do === 'kill')?.action).toMatchObject({timeoutMs: 0})
    expect(acts.at(-1)?.action).toEqual({do: 'heal', start: true})
  })

  it('only heals after an interrupt', async () => {
    expect((await run({signal: AbortSignal.abort()})).acts.map(a => a.action)).toEqual([{do: 'heal', start: true}])
  })

  it.each<[string, (action: Action) => NodeOutcome]>([
    ['applied', () => 'applied'],
    ['unchanged', () => 'unchanged'],
    ['unconfirmed', () => 'unconfirmed'],
    ['refused', failing('CHRONIK_NO_LEADER')],
    ['unchanged', failing('CHRONIK_NOT_REACHED')],
  ])('reports the outcome %s, and continues', async (outcome, respond) => {
    const {faults} = await run({respond})
    expect(faults).toHaveLength(6)
    expect(faults.find(f => f.fault === 'kill')).toMatchObject({outcome, applied: outcome === 'applied'})
  })

  it('ends when the supervisor is gone', async () => {
    const code = 'CHRONIK_SUPERVISOR_GONE'
    await expect(run({respond: failing(code)})).rejects.toMatchObject({code})
  })

  it('refuses each fault if none is supported', async () => {
    const {acts, faults} = await run({lacks: {disk: 'no'}})
    expect(faults.map(f => f.outcome)).toEqual(Array(6).fill('refused'))
    expect(acts).toHaveLength(1)
  })
})
