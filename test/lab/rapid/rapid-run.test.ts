import {expect, it} from 'vitest'
import {emptyEvidence} from '../../../src/checks/evidence.ts'
import {RapidFaults} from '../../../src/lab/rapid/rapid-faults.ts'
import {Throttle} from '../../../src/workloads/throttle.ts'

it('an election storm does not complete the work of rapid faults with a single fault', async () => {
  const evidence = emptyEvidence()
  const nodes = [1, 2, 3].map(id => ({id, state: 'up'}))
  const electMany = () => {
    for (let elected = 0; elected < 10; elected++) {
      const term = evidence.changes.length + 1
      evidence.changes.push({group: 'g', role: 'leader', term, node: 1 + (term % 3)} as never)
    }
  }
  const cluster = {
    nodes,
    failoverTimeoutMs: 1_000,
    has: (need: string) => need === 'raft-state',
    snapshot: () => ({group: 'g', nodes}),
    seen: async () => true,
    heal: async () => undefined,
    async act() {
      electMany()
      return {did: [{node: 1, event: 1, outcome: 'applied'}]}
    },
  }
  const load = {sendToEveryNode: async () => undefined, acknowledged: async () => 3, readWorkloads() {}}
  const {signal} = new AbortController()
  const run = {signal, rapidRuns: [], seed: '1', now: () => 0, check() {}, note() {}, reportFailures: () => false}
  const context = {cluster, load, run, evidence, rules: {}, throttle: new Throttle()}
  electMany()
  const rapid = new RapidFaults({...context, leftMs: () => Infinity, extendLimit() {}} as never)
  expect(await rapid.run({leaderChanges: 3})).toMatchObject({faults: 3, leaderChanges: 3})
})
