import {describe, expect, it} from 'vitest'
import {sized} from '../../helpers/sized.ts'
import {ORDERS} from '../../servers/raft-server/batches.mjs'
import {simulate} from './simulated-cluster.ts'

const firstSeeds = (length: number): number[] => Array.from({length}, (_, seed) => seed)

describe.for(ORDERS)('a simulated server that writes its batches %s', order => {
  it.for([3, 5])('breaks no rule on %i nodes', {timeout: 600_000}, nodes => {
    // With each of the few seeds, the order of some writes differs from that of the decisions.
    const seeds = sized({ci: [19, 20, 22, 155], long: firstSeeds(200), large: firstSeeds(2_000)})
    const outcomes = seeds.map(seed => ({seed, outcome: simulate({seed, nodes, order}).outcome()}))
    expect(outcomes.filter(({outcome}) => outcome !== 'pass')).toEqual([])
  })

  it.for([
    ['commit-earlier-term', 'commit-in-own-term'],
    ['truncate-always', 'truncate-at-conflict'],
  ])('is found with the mistake %s', ([mistake, rule]) => {
    const breaksRule = (seed: number): boolean =>
      simulate({seed, nodes: 3, order, mistake}).verdict().story?.broken?.rule === rule
    expect(firstSeeds(20).some(breaksRule)).toBe(true)
  })
})
