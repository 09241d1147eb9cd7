import {describe, expect, it} from 'vitest'
import {HeartbeatPlan} from '../../../../src/broker/server/group/heartbeat-plan.ts'

/** The plan of n7 after its first heartbeat, which all get. */
function planOf(nodes: number, groups: number[][] = []) {
  const plan = new HeartbeatPlan(7, () => groups)
  const others = Array.from({length: nodes}, (_, i) => i + 1).filter(node => node !== 7)
  plan.peers(others)
  let beat = 0
  const next = () => plan.plan(++beat)
  expect([...next().keys()]).toEqual(others)
  return {plan, others, next}
}

describe('who gets a heartbeat', () => {
  it('among nine nodes, all get every one', () => {
    const {others, next} = planOf(9)
    for (let n = 0; n < 30; n++) expect([...next().keys()]).toEqual(others)
  })

  it('among 51, those that vote in a group with this node get every one, and the others one in a round', () => {
    const observed = [1, 2, 3, 4, 5]
    const {plan, others, next} = planOf(51, [observed, [7, 8, 9]])
    const got = new Map(others.map(node => [node, 0]))
    for (let n = 0; n < plan.roundBeats; n++) for (const node of next().keys()) got.set(node, (got.get(node) ?? 0) + 1)
    expect([...got].filter(([, beats]) => beats !== 1)).toEqual([8, 9].map(node => [node, plan.roundBeats]))
  })

  it('a node that says it is near gets every one, as long as it says so', () => {
    const {plan} = planOf(51)
    plan.heard(20, {near: true})
    expect(plan.isNear(20)).toBe(true)
    plan.heard(20, {})
    expect(plan.isNear(20)).toBe(false)
  })

  it('all hear of a new leadership at once, and of it alone; a new process hears of all', () => {
    const {plan, others, next} = planOf(51, [[7, 8, 9]])
    plan.leads('a/0', 3)
    expect([...next().keys()]).toEqual(others)
    plan.leads('a/1', 2)
    expect(next().get(8)).toEqual({led: [['a/1', 2]], near: true})
    plan.announceAll(40, {atOnce: true})
    expect(next().get(40)?.led).toEqual([
      ['a/0', 3],
      ['a/1', 2],
    ])
  })

  it('a leadership that has ended before the next heartbeat is not told', () => {
    const {plan, next} = planOf(9)
    plan.leads('a/0', 3)
    plan.leads('a/0', undefined)
    expect(next().get(1)?.led).toBeUndefined()
  })
})
