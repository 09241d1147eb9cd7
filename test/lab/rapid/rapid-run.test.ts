import {expect, it} from 'vitest'
import {emptyEvidence} from '../../../src/checks/evidence.ts'
import {RunClaims} from '../../../src/lab/claims.ts'
import {RapidFaults} from '../../../src/lab/rapid/rapid-faults.ts'
import {Incidents} from '../../../src/lab/schedule/incidents.ts'
import {Throttle} from '../../../src/workloads/throttle.ts'

/** Each action of this cluster is followed by ten elections. */
function rapidFaults(checks = {}) {
  const evidence = emptyEvidence()
  let nowMs = 0
  const nodes = [1, 2, 3].map(id => ({id, state: 'up', caughtUp: () => true}))
  const electMany = () => {
    for (let elected = 0; elected < 10; elected++) {
      const term = evidence.changes.length + 1
      evidence.changes.push({group: 'g', role: 'leader', term, node: 1 + (term % 3), atMs: ++nowMs} as never)
    }
  }
  const cluster = {
    nodes,
    failoverTimeoutMs: 1_000,
    has: (need: string) => need === 'raft-state',
    snapshot: () => ({group: 'g', nodes}),
    seen: async (condition: (state: object) => unknown) => condition({}) || true,
    heal: async () => undefined,
    async act() {
      electMany()
      return {did: [{node: 1, event: 1, outcome: 'applied'}]}
    },
  }
  const load = {
    group: () => 'load/0',
    sendToEveryNode: async () => undefined,
    acknowledged: async () => 3,
    readWorkloads() {},
  }
  const {signal} = new AbortController()
  const run = {
    cluster,
    load,
    verdicts: [],
    signal,
    seed: '1',
    now: () => nowMs,
    check() {},
    note() {},
    rapidRuns: [],
    found() {},
    hasBrokenInvariant: () => false,
    findFailures: () => [],
    reportFailures: () => false,
    ...checks,
  }
  const ofRules = {claims: new RunClaims(), hasReadableWrites: () => false, rules: {}}
  const context = {
    cluster,
    load,
    run,
    evidence,
    ...ofRules,
    throttle: new Throttle(),
    extendLimit() {},
    onProgress() {},
  }
  electMany()
  return new RapidFaults({...context, incidents: new Incidents(context as never), leftMs: () => Infinity} as never)
}

it('an election storm does not complete the work of rapid faults with a single fault', async () => {
  expect(await rapidFaults().run({leaderChanges: 3})).toMatchObject({faults: 3, leaderChanges: 3})
})

it("reports a workload's failure, although its check is handed out only once", async () => {
  const [unchecked, reported] = [['a stale read'], [] as string[]]
  const reportFailures = (failures: string[]) => reported.push(...failures) > 0
  await rapidFaults({findFailures: () => unchecked.splice(0), reportFailures}).run({leaderChanges: 3})
  expect(reported).toEqual(['a stale read'])
})

it('a cluster that elects leaders and commits nothing has to recover after a few of them', async () => {
  const faults = rapidFaults()
  await faults.run({leaderChanges: 12, patterns: ['mixed']})
  expect(faults.recoveries).toBeGreaterThanOrEqual(3)
})
