import {expect, it} from 'vitest'
import type {ClusterSnapshot} from '../../src/base/contracts/supervisor-protocol.ts'
import {emptyEvidence} from '../../src/checks/evidence.ts'
import type {Verdict} from '../../src/checks/verdict.ts'
import {StormWatch} from '../../src/lab/elections/storm-watch.ts'
import {WaitLimits} from '../../src/lab/wait-limits.ts'
import {Throttle} from '../../src/workloads/throttle.ts'
import {failure} from '../helpers/anomalies.ts'

const failed = (check: string): Verdict => ({check, title: '', again: '', ...failure({expected: '', seen: ''}, check)})
const never = new AbortController().signal

/** `withoutLoad`: what the cluster does in a pause. */
function clusterOf({
  states = ['up', 'up', 'killed'],
  fault = 'kill',
  withoutLoad = {serves: true, elects: false},
} = {}) {
  const nodes = states.map((state, at) => ({id: at + 1, state}))
  const snapshot = {group: 'g/0', quorum: 2, nodes, faults: [{kind: fault}]} as unknown as ClusterSnapshot
  const throttle = new Throttle()
  let [nowMs, term] = [0, 1]
  const elect = (times: number, everyMs = 500): void => {
    for (let left = times; left > 0; left--) {
      nowMs += everyMs
      watch.observe({group: 'g/0', term: ++term})
    }
  }
  const until = async <T>(fact: () => T): Promise<never> => {
    await throttle.write(0, async () => withoutLoad.serves || undefined, never)
    if (withoutLoad.elects) elect(10)
    else nowMs += 5_000
    return fact() as never
  }
  const watch: StormWatch = new StormWatch({
    snapshot: () => snapshot,
    evidence: emptyEvidence(),
    failoverTimeoutMs: 5_000,
    throttle,
    pausablePartitions: () => 1,
    signal: never,
    now: () => nowMs,
    clock: {cpuWaits: () => [], until},
  })
  return {watch, throttle, elect}
}

it.each([
  ['a storm', {}, 8, 500, true],
  ['a few elections', {}, 4, 500, false],
  ['split votes in a short failover', {}, 8, 150, false],
  ['elections without a quorum', {states: ['up', 'killed', 'killed']}, 8, 500, false],
  ['elections in a partition', {fault: 'partition'}, 8, 500, false],
])('%s: the load is lowered only in a storm', async (_, options, times, everyMs, isStorm) => {
  const {watch, throttle, elect} = clusterOf(options)
  elect(times, everyMs)
  await watch.timedOut()
  expect([throttle.isLowered, watch.findings.length]).toEqual([isStorm, Number(isStorm)])
  expect(watch.explain(failed('writes-resume')).result).toBe(isStorm ? 'unknown' : 'fail')
})

it.each([
  [{serves: true, elects: false}, 'unknown', 'unknown'],
  [{serves: true, elects: true}, 'unknown', 'fail'],
  [{serves: false, elects: true}, 'fail', 'fail'],
  [{serves: false, elects: false}, 'fail', 'fail'],
])('without load %j: a stall is %s, a late catch-up %s, and a loss fails', async (withoutLoad, writes, catchUp) => {
  const {watch, elect} = clusterOf({withoutLoad})
  elect(8)
  await watch.timedOut()
  const results = [
    'writes-resume',
    'rejoined-and-caught-up',
    'no-lost-write',
    'workload-kv',
    'one-leader-per-term',
    'lab-assertion',
  ].map(check => watch.explain(failed(check)).result)
  expect(results).toEqual([writes, catchUp, 'fail', 'fail', 'fail', 'fail'])
  expect(watch.explain(failed('writes-resume')).lines).toMatchObject([{label: 'terms'}])
  expect(watch.stepEnds()).toBeUndefined()
})

it('a step whose wait timed out in a storm is no pass, even if its checks then pass', async () => {
  const {watch, elect} = clusterOf()
  const waits = new WaitLimits(5_000)
  waits.onTimeout = wait => watch.timedOut(wait)
  elect(8)
  await waits.wait(5_000, async () => true, Boolean)
  expect(watch.stepEnds()).toBeUndefined()
  await waits.wait(5_000, async () => false, Boolean)
  expect([watch.stepEnds()?.result, watch.stepEnds()]).toEqual(['unknown', undefined])
})

it('in a pause, writes are sent one at a time, and other calls wait', async () => {
  const throttle = new Throttle()
  const order: string[] = []
  const write = (partition: number) => async (): Promise<true> => {
    order.push(`sent ${partition}`)
    await new Promise(setImmediate)
    order.push(`acknowledged ${partition}`)
    return true
  }
  let call: Promise<unknown> | undefined
  const served = await throttle.paused(async partitions => {
    call = throttle.beforeCall(never).then(() => order.push('call'))
    await Promise.all([0, 1].map(partition => throttle.write(partition, write(partition), never)))
    return [...partitions]
  })
  await call
  expect([served, order]).toEqual([
    [0, 1],
    ['sent 0', 'acknowledged 0', 'sent 1', 'acknowledged 1', 'call'],
  ])
})
