import {describe, expect, it} from 'vitest'
import * as z from 'zod/mini'
import {RAPID_PATTERNS} from '../../../src/base/contracts/rapid-faults.ts'
import {SeededRandom} from '../../../src/base/random.ts'
import {definitionOf} from '../../../src/cluster/faults/catalogue.ts'
import {shapeOf} from '../../../src/cluster/faults/fields.ts'
import {bridges} from '../../../src/lab/rapid/patterns/bridge.ts'
import {clocksSetBack, deposedLeaders} from '../../../src/lab/rapid/patterns/deposed-leaders.ts'
import {isolationsUnderLoad, isolationsWithoutCommits} from '../../../src/lab/rapid/patterns/isolations.ts'
import {additionsAndRemovals, replacementWithLateResponses} from '../../../src/lab/rapid/patterns/members.ts'
import {mixedFaults} from '../../../src/lab/rapid/patterns/mixed.ts'
import {drawRound, supportedPatterns} from '../../../src/lab/rapid/patterns/round.ts'
import type {Pattern, RapidSituation, RapidStep} from '../../../src/lab/rapid/patterns/step.ts'
import {requiredTransfers} from '../../../src/lab/rapid/patterns/transfers.ts'
import {incidentError} from '../../../src/lab/schedule/validate.ts'

const USUAL = {nodes: [1, 2, 3], leader: 2, electionMs: 100, wasApplied: true}

const roundOf =
  (isFirst: boolean): Pattern =>
  (situation, random) =>
    drawRound(RAPID_PATTERNS, random, isFirst)
      .flat()
      .flatMap(({draw}) => [...draw(situation, random)])

function steps(situation: Partial<RapidSituation> = {}, pattern: Pattern = roundOf(false)) {
  const random = new SeededRandom(1)
  return Array.from({length: 60}, () => [...pattern(() => ({...USUAL, ...situation}), random)]).flat()
}

const actionsOf = (all: readonly RapidStep[]) => all.flatMap(step => step.actions ?? [])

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
    expect(actionsOf(all).some(action => action.do === 'partition' && action.reset)).toBe(true)
    for (const action of actionsOf(all).filter(({do: name}) => name !== 'undo'))
      expect(incidentError([action])).toBeUndefined()
  })

  it('hit the leader more often than all other nodes together', () => {
    const killed = actionsOf(steps({nodes: [1, 2, 3, 4, 5]}, mixedFaults)).flatMap(action =>
      action.do === 'bounce' ? (action.who as {nodes: number[]}).nodes : [],
    )
    expect(new Set(killed).size).toBe(5)
    expect(killed.filter(node => node === 2).length).toBeGreaterThan(killed.length / 2)
  })

  it('last from a fraction of an election to three elections', () => {
    const lengths = steps({electionMs: 5_000}, mixedFaults).map(step => step.lastsMs / 5_000)
    expect(Math.min(...lengths)).toBeCloseTo(0.2, 1)
    expect(Math.max(...lengths)).toBeCloseTo(3, 1)
  })

  it('begin with ten isolations, so that a short run soon has its leader changes', () => {
    const round = [...roundOf(true)(() => USUAL, new SeededRandom(1))]
    expect(round.slice(1, 11).every(step => step.awaitsElection)).toBe(true)
  })

  it('are of the same kinds for a seed, whichever node leads', () => {
    const kinds = (leader: number) => steps({leader}).map(step => [step.faults.map(f => f.do), step.lastsMs])
    expect(kinds(1)).toEqual(kinds(3))
  })
})

describe('the isolation of each new leader', () => {
  it('follows the leader, and sends writes to no other node', () => {
    const next = [2, 3, 2, 1, 3, 1]
    const situation = {...USUAL, leader: next.shift()}
    for (const step of isolationsWithoutCommits(() => situation, new SeededRandom(1))) {
      const {leader} = situation
      expect(step).toMatchObject({faults: [{who: {nodes: [leader]}}], writesOnlyTo: [leader], healsEarlier: true})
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

describe('a deposed leader', () => {
  it('loses one follower first, and is read once it has lost the others', () => {
    const [, cut, isolated] = deposedLeaders(() => USUAL, new SeededRandom(1))
    expect(cut.faults).toMatchObject([
      {
        links: [
          [2, expect.any(Number)],
          [expect.any(Number), 2],
        ],
      },
    ])
    expect([cut.oldLeader, isolated]).toMatchObject([undefined, {oldLeader: 2, faults: [{who: {nodes: [2]}}]}])
  })

  it.each([
    [100, -800, -400],
    [6_000, -5_000, -5_000],
  ])('has its clock set back by several elections of %i ms, but by at most 5 s', (electionMs, least, most) => {
    const jumps = actionsOf(steps({electionMs}, clocksSetBack)).flatMap(one => (one.do === 'clock' ? one.byMs : []))
    expect(jumps.length).toBeGreaterThan(0)
    expect(jumps.filter(byMs => byMs < least || byMs > most)).toEqual([])
  })
})

describe('changes of the members', () => {
  it('replace a follower whose responses are late, and write nothing afterwards', () => {
    const [late, replaced] = replacementWithLateResponses(() => USUAL, new SeededRandom(1))
    const node = replaced.awaitsRestart
    expect(node).not.toBe(USUAL.leader)
    expect(late.faults).toMatchObject([{do: 'link', links: [[node, USUAL.leader]]}])
    expect(replaced).toMatchObject({healsEarlier: false, writesOnlyTo: [], actions: [{do: 'replace', node}]})
  })

  it.each([
    {title: 'remove an old node', mayLeave: [1, 2, 3, 4, 5], nodes: [3, 4, 5]},
    {title: 'remove the new node if the old ones cannot leave', mayLeave: [4, 5], nodes: [1, 2, 3]},
  ])('keep the size of the cluster, and $title', ({mayLeave, nodes}) => {
    const situation = {...USUAL}
    let newest = 3
    for (const {actions: [action] = []} of additionsAndRemovals(() => situation)) {
      const leaving = action.do === 'remove' ? action.node : undefined
      situation.wasApplied = action.do === 'add' || mayLeave.includes(leaving ?? 0)
      if (action.do === 'add') situation.nodes = [...situation.nodes, ++newest]
      else if (situation.wasApplied) situation.nodes = situation.nodes.filter(node => node !== leaving)
    }
    expect(situation.nodes).toEqual(nodes)
  })

  it('include a wiped disk only if the engine promises to survive it', () => {
    const hasWipes = (rejoinsAfterWipe?: boolean) => supportedPatterns(() => true, {rejoinsAfterWipe}).includes('wipes')
    expect([hasWipes(), hasWipes(true)]).toEqual([false, true])
  })
})

describe('a transfer on a healthy cluster', () => {
  it.each([
    {title: 'succeeds at once', attempts: 1, wasApplied: true, fallsShort: false},
    {title: 'succeeds at the last attempt', attempts: 12, wasApplied: true, fallsShort: false},
    {title: 'is accepted in vain', attempts: 13, wasApplied: true, fallsShort: true},
    {title: 'is refused', attempts: 13, wasApplied: false, fallsShort: false},
  ])('that $title falls short: $fallsShort', ({attempts, fallsShort, wasApplied}) => {
    const situation = {...USUAL, wasApplied}
    const pattern = requiredTransfers(() => situation, new SeededRandom(1))[Symbol.iterator]()
    let next = pattern.next()
    for (let requests = 1; !next.done; next = pattern.next())
      if (requests++ % attempts === 0) situation.leader = 1 + (situation.leader % 3)
    expect(next.value !== undefined).toBe(fallsShort)
  })
})
