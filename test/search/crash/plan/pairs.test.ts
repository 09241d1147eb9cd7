// Pairs of site and call path: what tells them apart, and how the search tries them.
import {describe, expect, it} from 'vitest'
import type {LoneRecovery} from '../../../../src/base/contracts/lone-node.ts'
import type {CallStack} from '../../../../src/base/contracts/source-lines.ts'
import {DiskHistory} from '../../../../src/disk/power-loss/states/disk-history.ts'
import type {Image} from '../../../../src/disk/power-loss/states/image.ts'
import type {Step} from '../../../../src/disk/power-loss/states/step.ts'
import {stackOf} from '../../../../src/disk/tracer/stacks.ts'
import {ADAPTER_PLAN} from '../../../../src/search/crash/plan/command-plan.ts'
import type {SearchState} from '../../../../src/search/crash/search-state.ts'
import {addShards} from '../../../../src/search/crash/summary/site-results.ts'
import {coverageOf} from '../../../../src/search/crash/summary/summary.ts'
import {pairOf} from '../../../../src/search/crash/trace/call-paths.ts'
import {type FakeProgram, FakeRun, FakeSubject, failedWith, plainLog, resultOf, searchOn} from '../fake-program.ts'
import {plansOf} from '../trace.ts'

/** `libc.so.6+1 store+2` */
function stack(text: string): CallStack {
  return stackOf(
    text.split(' ').map(frame => {
      const [name, position] = frame.split(/[+:]/)
      if (frame.includes(':')) return {runtime: 'jvm', function: name, line: Number(position)}
      return {module: `/usr/${name}`, address: Number(position)}
    }),
  )
}

const pairAt = (text: string) => pairOf({site: 'write log', operation: {stack: stack(text)}} as Step)
const frames = (count: number) => Array.from({length: count}, (_, at) => `store+${100 + at}`).join(' ')

it.each([
  ['another caller', 'libc.so.6+1 store+1 store+2', 'libc.so.6+1 store+1 store+3', false],
  ['a caller at depth 16', `${frames(15)} store+1`, `${frames(15)} store+2`, false],
  ['a caller at depth 17', `${frames(16)} store+1`, `${frames(16)} store+2`, true],
  ['the depth of a recursion', 'store+1 store+2 store+3', `store+1 ${'store+2 '.repeat(30)}store+3`, true],
  ['a path within the C library', 'libc.so.6+1 store+1', 'libc.so.6+2 libc.so.6+3 store+1', true],
  ['frames of Python', 'libc.so.6+1 libpython3.11.so.1.0+1', 'libc.so.6+1 libpython3.11.so.1.0+2 _io.so+1', true],
  ['frames of Node.js', 'node+1', 'node+2 node+3', true],
  ['frames of a shell', 'dash+1', 'dash+2', true],
  ['a program whose name begins like one', 'shard+1', 'shard+2', false],
  ['a caller in an extension', 'libsqlite3.so.0+1 python3+1', 'libsqlite3.so.0+2 python3+1', false],
  ['frames of the JDK', 'sun.nio.ch.IOUtil.write:1 a.Log.roll:2', 'java.io.File.delete:7 a.Log.roll:2', true],
  ['a Java line', 'a.Log.roll:2', 'a.Log.roll:3', false],
])('%s: %s and %s are one pair: %s', (_, one, other, isSame) => {
  expect(pairAt(one) === pairAt(other)).toBe(isSame)
})

const CALLERS = 40
const RARE = stack('store+23')

/** Every write has the same context, and one of 40 callers. */
function manyCallers(hasBug: boolean): FakeProgram {
  return {
    start: plainLog().start,
    put(disk, value, count) {
      const data = Buffer.from(`>${value}`)
      const fields = {at: disk.read('log')!.length, length: data.length, data}
      disk.call('write', 'log', {...fields, stack: stack(`store+${count % CALLERS}`)})
      disk.call('fsync', 'log', {stack: stack('store+99')})
      disk.acknowledge(value)
    },
    outcome: ({step, timeline}) =>
      hasBug && !timeline.origin && step?.operation.stack?.id === RARE.id
        ? failedWith({harm: 'exit', nodes: [1]})
        : undefined,
  }
}

describe('on a cluster', () => {
  async function search(options: object, checkMs: number, hasBug = false) {
    const subject = new FakeSubject(manyCallers(hasBug), 2 * CALLERS)
    const state = await searchOn([subject], options, () => checkMs * subject.checked.length)
    return {state, subject, coverage: coverageOf(state)}
  }

  it('each pair gets a kill and a power loss before any other optional state', async () => {
    const {state, subject, coverage} = await search({forMs: 200_000}, 1_000)
    expect([resultOf(state), coverage.stacks]).toEqual(['pass', {pairs: CALLERS + 1, tried: CALLERS + 1}])
    expect(coverage.limits).toBeUndefined()
    const required = state.budget.requiredDoneMs! / 1_000
    const isOfPair = ({step, timeline}: (typeof subject.checked)[0]) => !timeline.origin && step?.operation.stack
    // The sensitivity check comes first.
    const after = subject.checked.slice(required).filter(one => one.timeline === subject.checked[0].timeline)
    const faults = after.filter(isOfPair).map(({step, losses}) => `${pairOf(step!)} ${losses.size}`)
    expect(new Set(faults.slice(0, 2 * CALLERS + 10)).size).toBeGreaterThanOrEqual(2 * (CALLERS - 1))
  })

  it('a bug of one caller is found', async () => {
    expect(resultOf((await search({forMs: 200_000}, 1_000, true)).state)).toBe('fail')
  })

  it('pairs are not required, and extend a long search by at most a fifth', async () => {
    const {state, coverage} = await search({}, 10_000)
    const {elapsedMs, requiredDoneMs} = state.budget
    expect(resultOf(state)).toBe('pass')
    expect(elapsedMs).toBeLessThanOrEqual(1.2 * requiredDoneMs!)
    expect(coverage.stacks!.tried).toBeLessThan(CALLERS)
    expect(coverage.limits).toMatchObject([{id: 'stacks'}])
    expect(elapsedMs).toBeGreaterThan(requiredDoneMs!)
    expect(coverage.work).toEqual((await search({forMs: 10 * elapsedMs}, 10_000)).coverage.work)
  })

  it.each([
    ['a lone node tries the pairs', true],
    ['the cluster tries those about which a lone node has no evidence', false],
  ])('%s', async (_, hasEvidence) => {
    const program = manyCallers(false)
    let starts = 0
    const recover = async (_: number, image: Image): Promise<LoneRecovery> => {
      const log = Object.assign(new FakeRun(), {disks: new Map([[1, new DiskHistory(image)]])}).read('log')
      const values = log?.match(/v\d{3}/g) ?? []
      const records = values.map((value, offset) => ({offset, value}))
      // Without the newest record, it may only not have applied it.
      const shown = hasEvidence || ++starts === 1 ? {records, unapplied: []} : {records: records.slice(0, -1)}
      return {result: 'recovered', logs: [{name: 'log', ...shown}]}
    }
    const subject = Object.assign(new FakeSubject(program, CALLERS), {alone: {recover}})
    let search: SearchState
    const now = () => {
      if (search?.results.pairs.counts?.tried === CALLERS + 1) search.stop()
      return 1_000 * subject.checked.length
    }
    const {stacks} = coverageOf(await searchOn([subject], {forMs: 2_000_000}, now, one => (search = one)))
    const onCluster = subject.checked.flatMap(({step, timeline}) => (step && !timeline.origin ? pairOf(step) : []))
    expect([stacks?.tried, new Set(onCluster).size >= CALLERS]).toEqual([CALLERS + 1, !hasEvidence])
  })

  it('the pairs of shards add up', async () => {
    const shards = await Promise.all([1, 2].map(index => search({forMs: 200_000, shard: {index, count: 2}}, 1_000)))
    const {stacks} = addShards(
      shards.map(({coverage}) => coverage),
      2,
    )
    expect(stacks).toEqual({pairs: CALLERS + 1, tried: CALLERS + 1})
  })
})

it("an adapter's long script requires both crashes for 32 pairs of a site, with the same keys in each trace", async () => {
  const requiredOf = async () => {
    const timeline = Object.assign(await new FakeSubject(manyCallers(false), CALLERS).trace(), {script: 'long'})
    const {groups} = plansOf(ADAPTER_PLAN, {fileSystem: 'ext4', replicas: 1, powerLoss: 'all-nodes'}).of(timeline)
    return groups.filter(one => one.isOfPairs && one.site.call === 'write').map(one => one.required.map(({key}) => key))
  }
  const keys = await requiredOf()
  expect(keys.map(all => new Set(all).size)).toEqual([32, 32])
  expect(await requiredOf()).toEqual(keys)
})
