import {describe, expect, it} from 'vitest'
import * as z from 'zod/mini'
import {SeededRandom} from '../../../src/base/random.ts'
import {definitionOf} from '../../../src/cluster/faults/catalogue.ts'
import {shapeOf} from '../../../src/cluster/faults/fields.ts'
import {bridges} from '../../../src/lab/rapid/patterns/bridge.ts'
import {isolationsUnderLoad, isolationsWithoutCommits} from '../../../src/lab/rapid/patterns/isolations.ts'
import {mixedFaults} from '../../../src/lab/rapid/patterns/mixed.ts'
import {drawRound} from '../../../src/lab/rapid/patterns/round.ts'
import type {Pattern, RapidSituation} from '../../../src/lab/rapid/patterns/step.ts'

const USUAL = {nodes: [1, 2, 3], leader: 2, electionMs: 100}

function steps(situation: Partial<RapidSituation> = {}, pattern: Pattern = drawRound) {
  const random = new SeededRandom(1)
  return Array.from({length: 60}, () => [...pattern(() => ({...USUAL, ...situation}), random)]).flat()
}

describe('the steps of rapid faults', () => {
  it.each([[[1, 2, 3]], [[1, 2, 3, 4]], [[1, 2, 3, 4, 5]]])('are valid actions on the nodes %j', nodes => {
    for (const {do: name, ...fields} of steps({nodes})
      .slice(0, 200)
      .flatMap(step => step.faults)) {
      const schema = z.strictObject(shapeOf(definitionOf({do: name})?.fields ?? {}))
      expect(schema.safeParse(fields).error).toBeUndefined()
      for (const [from, to] of fields.links ?? []) expect(from).not.toBe(to)
    }
  })

  it('include every kind, and some leave earlier faults in force', () => {
    const all = steps()
    const faults = all.flatMap(step => step.faults)
    const isolations = faults.flatMap(fault => (fault.do === 'partition' && fault.who ? [fault.oneWay] : []))
    expect(new Set(isolations)).toEqual(new Set([undefined, 'in', 'out']))
    expect(faults.some(fault => fault.do === 'partition' && fault.links?.length === 1)).toBe(true)
    expect(faults.some(fault => fault.do === 'link' && fault.shape.jitterMs)).toBe(true)
    expect(faults.some(fault => fault.do === 'link' && (fault.shape.latencyMs ?? 0) > 100)).toBe(true)
    expect(all.some(step => step.healsEarlier && step.faults.length === 0)).toBe(true)
    expect(all.some(step => !step.healsEarlier && step.faults.length > 0)).toBe(true)
    expect(all.some(step => step.reset)).toBe(true)
  })

  it('hit the leader more often than all other nodes together', () => {
    const killed = steps({nodes: [1, 2, 3, 4, 5]}, mixedFaults).flatMap(step => step.kill ?? [])
    expect(new Set(killed).size).toBe(5)
    expect(killed.filter(node => node === 2).length).toBeGreaterThan(killed.length / 2)
  })

  it('last from a fraction of an election to three elections', () => {
    const lengths = steps({electionMs: 5_000}, mixedFaults).map(step => step.lastsMs / 5_000)
    expect(Math.min(...lengths)).toBeCloseTo(0.2, 1)
    expect(Math.max(...lengths)).toBeCloseTo(3, 1)
  })

  it('begin with ten isolations, so that a short run soon has its leader changes', () => {
    const round = [...drawRound(() => USUAL, new SeededRandom(1), true)]
    expect(round.slice(1, 11).every(step => step.awaitsElection)).toBe(true)
  })

  it('are of the same kinds for a seed, whichever node leads', () => {
    const kinds = (leader?: number) => steps({leader}).map(step => [step.faults.map(f => f.do), step.lastsMs])
    expect(kinds(1)).toEqual(kinds(undefined))
  })
})

describe('the isolation of each new leader', () => {
  it('follows the leader, and sends writes to no other node', () => {
    const next = [2, 3, 2, 1, 3, 1]
    const situation = {...USUAL, leader: next.shift()}
    for (const step of isolationsWithoutCommits(() => situation, new SeededRandom(1))) {
      const {leader} = situation
      expect(step).toMatchObject({faults: [{who: {nodes: [leader]}}], writesOnlyTo: leader, healsEarlier: true})
      situation.leader = next.shift()
    }
    expect(next).toEqual([])
  })

  it.each([2, undefined])('moves to another node at each step while the known leader stays %s', leader => {
    const [burst, ...rest] = isolationsUnderLoad(() => ({...USUAL, leader}), new SeededRandom(1))
    const isolated = rest.map(step => step.awaitsElection?.isolated)
    expect(burst).toMatchObject({hasBurst: true, faults: []})
    expect(isolated.filter((node, at) => node !== isolated[at - 1])).toHaveLength(4)
  })
})

describe('a bridge', () => {
  it.each([[[1, 2, 3]], [[1, 2, 3, 4, 5]]])('is a follower, and leaves the others of %j a bare majority', nodes => {
    for (const {faults} of steps({nodes}, bridges)) {
      const cut = faults.find(fault => fault.do === 'partition')?.links ?? []
      const reached = nodes.map(node => nodes.length - cut.filter(([from]) => from === node).length)
      const majority = (nodes.length + 1) / 2
      expect(reached.toSorted()).toEqual([...Array(nodes.length - 1).fill(majority), nodes.length])
      expect(reached[nodes.indexOf(USUAL.leader)]).toBe(majority)
    }
  })
})
