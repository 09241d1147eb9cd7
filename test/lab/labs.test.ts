import {describe, expect, it} from 'vitest'
import metadata from '../../labs/metadata.ts'
import network from '../../labs/network.ts'
import raft from '../../labs/raft.ts'
import type {ClusterState, Condition, Lab, LabContext} from '../../src/lab/api.ts'
import {change, METADATA} from '../checks/evidence.ts'
import {onlyStep} from './only-step.ts'

/**
 * Runs the step with this number on a cluster in which n1 led when it was asked for, and n2 had taken over when it was cut off or
 * paused. Nothing changes any more. Gives the results of what the lab compared itself, by their titles.
 */
async function judged({run}: Lab, number: number, {checksQuorum = true} = {}): Promise<Record<string, unknown>> {
  const changes = [
    change(1, {role: 'leader', term: 3, atMs: 10}),
    change(2, {role: 'leader', term: 4, atMs: 80}),
    change(1, {role: 'follower', term: 4, atMs: 90}),
  ]
  const state = {changes, readings: [], snapshot: {group: METADATA, nodes: []}} as unknown as ClusterState
  const ordered = {atMs: 100, doneAtMs: 101, did: [], lines: [], next: [], undo: async () => ordered}
  const order = async () => ordered
  const node = {id: 1, isolate: order, pause: order, resume: order}
  const found: Record<string, unknown> = {}
  const seen = async <T>(condition: Condition<T>) =>
    (typeof condition === 'function' ? condition(state) : undefined) || undefined
  const context = {
    cluster: {
      hooks: {awaitCatchUp: async () => 1},
      failoverTimeoutMs: 1,
      checksQuorum,
      has: () => true,
      nodes: [node],
      leader: async () => node,
      seen,
      until: seen,
      snapshot: () => state.snapshot,
    },
    load: {start: order, workloads: () => [], acknowledged: async () => 60, stop: async () => ({acknowledged: 0})},
    check: Object.assign(async () => [], {
      that: (what: string, holds: boolean | undefined) => {
        found[what] = holds
      },
      notApplicable: (what: string) => {
        found[what] = 'n/a'
      },
    }),
    step: onlyStep(number),
    note: () => undefined,
    time: () => undefined,
  }
  await run(context as unknown as LabContext)
  return found
}

describe('suites whose leader changed between the question for it and what was done to it', () => {
  it('network: one that led no more when it was cut off has not failed to step down', async () => {
    const found = await judged(network, 1)
    expect(Object.values(found)).toEqual([true])
    expect(Object.keys(found)).toMatchInlineSnapshot(`
      [
        "the isolated leader steps down",
      ]
    `)
  })

  it('raft: another led already when it was paused', async () => {
    const found = await judged(raft, 2)
    expect(Object.values(found)).toEqual([true])
    expect(Object.keys(found)).toMatchInlineSnapshot(`
      [
        "a new leader is elected during the pause",
      ]
    `)
  })
})

describe('network, on an engine whose leaders do not check their quorum', () => {
  it.each([
    ['is isolated', 1],
    ['receives nothing', 2],
  ])('a leader that %s need not step down', async (_, step) => {
    expect(Object.values(await judged(network, step, {checksQuorum: false}))).toEqual(['n/a'])
  })
})

describe('metadata, made anew under its name', () => {
  /** Its verdict when the topic holds so many records in the end. */
  async function verdictOf(o: {isMadeAnew: boolean; highWatermark: number}): Promise<boolean | undefined> {
    const ids = [1, 2, 3]
    const order = async () => ({undo: order})
    const nodes = ids.map(id => ({id, kill: order, start: order, disk: order, isolate: order}))
    let name = ''
    let made = 0
    const topics = {
      create: async (topic: string) => {
        name = topic
        return ++made === 1 || o.isMadeAnew
      },
      remove: async () => o.isMadeAnew,
      writeAndTrim: async () => true,
    }
    const state = () => {
      const partitions = [{topic: name, partition: 0, leader: 1, replicas: ids, highWatermark: o.highWatermark}]
      const readings = ids.map(node => ({node, live: {partitions, topics: [{name}]}}))
      return {changes: [], readings, snapshot: {nodes: ids.map(id => ({id, state: 'up'}))}}
    }
    let found: boolean | undefined
    const context = {
      cluster: {
        hooks: {awaitCatchUp: async () => 1},
        has: () => true,
        nodes,
        brokers: nodes,
        leader: async () => nodes[0],
        replicas: async () => nodes,
        seen: async (condition: unknown) =>
          (typeof condition === 'function' ? condition(state()) : undefined) || undefined,
        topics: order,
      },
      topics,
      seed: 1,
      check: Object.assign(async () => [], {
        that: (_what: string, holds: boolean | undefined) => {
          found = holds
        },
      }),
      step: onlyStep(3),
    }
    await metadata.run(context as unknown as LabContext)
    return found
  }

  it('what is left in the new topic fails; records of one that nobody deleted accuse nobody', async () => {
    expect(await verdictOf({isMadeAnew: true, highWatermark: 0})).toBe(true)
    expect(await verdictOf({isMadeAnew: true, highWatermark: 20})).toBe(false)
    expect(await verdictOf({isMadeAnew: false, highWatermark: 20})).toBeUndefined()
  })
})
