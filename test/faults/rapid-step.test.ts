import {describe, expect, it} from 'vitest'
import * as z from 'zod/mini'
import {SeededRandom} from '../../src/base/random.ts'
import {definitionOf} from '../../src/faults/catalogue.ts'
import {shapeOf} from '../../src/faults/fields.ts'
import {drawRapidStep, type RapidSituation} from '../../src/faults/rapid-step.ts'

function steps(situation: Partial<RapidSituation> = {}, length = 1_000) {
  const random = new SeededRandom(1)
  return Array.from({length}, () => drawRapidStep({nodes: [1, 2, 3], leader: 2, electionMs: 100, ...situation}, random))
}

describe('the steps of rapid faults', () => {
  it.each([[[1, 2, 3]], [[1, 2, 3, 4, 5]]])('are valid actions on the nodes %j', nodes => {
    for (const {do: name, ...fields} of steps({nodes}).flatMap(step => step.faults)) {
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
    const killed = steps({nodes: [1, 2, 3, 4, 5]}).flatMap(step => step.kill ?? [])
    expect(new Set(killed).size).toBe(5)
    expect(killed.filter(node => node === 2).length).toBeGreaterThan(killed.length / 2)
  })

  it('last from a fraction of an election to three elections', () => {
    const lengths = steps({electionMs: 5_000}).map(step => step.lastsMs / 5_000)
    expect(Math.min(...lengths)).toBeCloseTo(0.2, 1)
    expect(Math.max(...lengths)).toBeCloseTo(3, 1)
  })

  it('are of the same kinds for a seed, whichever node leads', () => {
    const kinds = (leader?: number) => steps({leader}).map(step => [step.faults.map(f => f.do), step.lastsMs])
    expect(kinds(1)).toEqual(kinds(undefined))
  })
})
