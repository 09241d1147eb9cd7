import fc from 'fast-check'
import {describe, expect, it} from 'vitest'
import {removedBy} from '../../../src/base/contracts/power-loss.ts'
import {runCheck} from '../../../src/checks/check.ts'
import {noLostWrite} from '../../../src/checks/definitions/client.ts'
import type {About, Call, Evidence, FaultRecord} from '../../../src/checks/evidence.ts'
import {outcomeOf} from '../../../src/checks/verdict.ts'
import {administration} from '../../../src/workloads/administration/index.ts'
import {checkOf} from '../../../src/workloads/calls/workload-check.ts'
import {kv} from '../../../src/workloads/kv/index.ts'
import {membership} from '../../../src/workloads/membership/index.ts'
import {queue} from '../../../src/workloads/queue/index.ts'
import {removal} from '../../../src/workloads/removal/index.ts'
import {READS_TO_CONFIRM} from '../../../src/workloads/removal/topic-checker.ts'
import {retries} from '../../../src/workloads/retries/index.ts'
import {about, evidence} from '../../checks/evidence.ts'
import {Incident, KAFKA} from '../../checks/incident.ts'
import {sized} from '../../helpers/sized.ts'

const ALL = [1, 2, 3]
const RAFT: About = {...about, promise: {unsynced: KAFKA.promise?.unsynced}}
const WORKLOADS = {kv, queue, retries, removal, membership, administration}
type Name = keyof typeof WORKLOADS | 'log'
/** Times are in seconds. Calls from this time on belong to the final read. */
const END = 100
type Step = [at: number, f: string, request: object, value?: unknown, more?: Partial<Call>]

function callsOf(workload: string, steps: Step[]): Evidence {
  const calls = steps.map(
    ([at, f, request, value, more], n): Call => ({
      number: n + 1,
      workload,
      process: 'p',
      f,
      request: {topic: 't', queue: 't', bucket: 't', ...request},
      value,
      invokedAtMs: at * 1_000,
      endedAtMs: at * 1_000 + 1,
      result: 'ok',
      final: at >= END || undefined,
      ...more,
    }),
  )
  return evidence({calls})
}

/** A power loss removes the last `age` seconds. */
function faultAt(at: number, what: string, nodes: number[], age = at): FaultRecord {
  const removed = nodes.map(node => removedBy(node, [{path: 'log', what: 'bytes', bytes: 1, ageMs: age * 1_000}]))
  return {what, nodes, atMs: at * 1_000, landed: true, ...(what === 'power loss' && {removed})}
}

function outcome(name: Name, run: Evidence, faults: FaultRecord[], of = RAFT) {
  const check = name === 'log' ? noLostWrite : checkOf(WORKLOADS[name])
  return outcomeOf(runCheck(check, {...run, faults: faults.toSorted((a, b) => a.atMs - b.atMs)}, of, ''))
}

const placed = (nodes: number[]) => ({replicas: nodes, inSync: nodes, isChanging: false})

/** One write at each of these times. The final read lacks the one with the index `lost`. */
function history(name: Name, times: number[], lost: number, nodes = ALL): Evidence {
  const writes = times.map((at, offset) => ({at, offset, value: `v${offset}`}))
  const records = writes.filter(({offset}) => offset !== lost)
  const end = writes.length
  if (name === 'log') {
    const incident = new Incident()
    for (const {at, offset, value} of writes) incident.send(at, value, offset)
    return incident.final(END, [], {records, highWatermark: end, next: end}).evidence
  }
  const each = (f: string) =>
    writes.map(({at, offset, value}): Step => [at, f, {key: value, value, bytes: 2}, {offset}])
  const read: Step = [END, 'read', {from: 0}, {records, end}]
  const whole: Step[] = [read, [END, 'read', {from: end}, {records: [], end}]]
  const create: Step = [0, 'create', {replicas: 3, settings: {}}, {redeliveryMs: 1, limits: {}}]
  const steps: Record<typeof name, Step[]> = {
    kv: [
      [0, 'get', {key: 'v0'}, null],
      ...each('put'),
      ...writes.map(({offset, value}): Step => [END, 'get', {key: value}, offset === lost ? null : value]),
    ],
    queue: [
      ...each('publish'),
      [END, 'receive', {}, records],
      [END, 'acknowledge', {deliveries: records}],
      [END, 'receive', {}, []],
    ],
    retries: [...each('publish'), ...whole],
    removal: [...each('append'), ...Array<Step>(READS_TO_CONFIRM).fill(read)],
    membership: [
      [0, 'scale', {replicas: nodes.length}],
      [0, 'describe', {}, placed(nodes)],
      ...each('append'),
      [END, 'describe', {}, placed(nodes)],
      ...whole,
    ],
    administration: [
      ...each('append'),
      [END, 'describe', {}, {settings: {}, consumers: {}, replicas: 3, outOfSync: []}],
      ...whole,
    ],
  }
  return callsOf(name, [create, ...steps[name]])
}

describe.each(['log', ...Object.keys(WORKLOADS)] as Name[])('a lost write of %s', name => {
  const SEEDED = {seed: 1, numRuns: sized({ci: 12, long: 60})}
  const between = (min: number, max: number) => fc.integer({min, max})
  const losses = fc.tuple(fc.uniqueArray(between(10, 80), {minLength: 2, maxLength: 8}), fc.nat()).map(([drawn, n]) => {
    const times = drawn.toSorted((a, b) => a - b)
    return {times, at: times[n % times.length], run: history(name, times, n % times.length)}
  })
  const promises = fc.constantFrom(about, RAFT, KAFKA)
  const DESTRUCTIVE = ['power loss', 'wipe', 'flip', 'cut', 'lost file']
  const faults = (min: number, max: number, kinds = DESTRUCTIVE, nodes = ALL) =>
    fc.array(
      fc
        .tuple(between(min, max), fc.constantFrom(...kinds), fc.subarray(nodes, {minLength: 1}))
        .map(drawn => faultAt(...drawn)),
      {maxLength: 4},
    )

  it('fails with faults that are earlier, later, harmless, on one replica or on other nodes', () => {
    const unrelated = fc.tuple(
      faults(1, 9),
      faults(END + 1, 2 * END),
      faults(1, END, ['kill', 'stop', 'pause', 'partition', 'tear', 'clock']),
      between(1, 3).chain(node => faults(1, END, DESTRUCTIVE, [node, 4, 5])),
      faults(1, END).map(all => all.map(fault => ({...fault, landed: false}))),
    )
    fc.assert(
      fc.property(losses, unrelated, promises, ({run}, all, of) => outcome(name, run, all.flat(), of) === 'fail'),
      SEEDED,
    )
  })

  it('is permitted by a power loss on all nodes only if that reaches back to it, without fsync', () => {
    const property = fc.property(
      losses,
      between(85, 99),
      promises,
      fc.boolean(),
      fc.boolean(),
      ({at, run}, when, of, reaches, isTraced) => {
        const kept = isTraced ? ALL.map(node => ({node, untilMs: at * 1_000 + (reaches ? 0 : 1)})) : undefined
        const fault = {...faultAt(when, 'power loss', ALL, when - at - (reaches ? 0 : 4)), kept}
        expect(outcome(name, run, [fault], of)).toBe(reaches && of !== about ? 'lost' : 'fail')
      },
    )
    fc.assert(property, SEEDED)
  })

  it('never passes when faults, observations or the end of the final read are missing', () => {
    const property = fc.property(losses, faults(1, END), promises, between(0, 12), ({run, times}, all, of, n) => {
      expect(outcome(name, history(name, times, -1), all, of)).toBe('pass')
      const cut = <T extends {final?: boolean}>(list: T[]) =>
        list.filter((one, at) => !one.final || at < list.length - n)
      const less = {...run, readings: [], calls: cut(run.calls), history: cut(run.history)}
      expect(outcome(name, less, all.slice(n), of)).not.toBe('pass')
    })
    fc.assert(property, SEEDED)
  })
})

describe('after a power loss on all nodes at 50 s that removes 20 s', () => {
  const faults = [faultAt(50, 'power loss', ALL, 20)]
  const put = (at: number, value: string): Step => [at, 'put', {key: 'k', value}]
  const get = (at: number, value: string | null, node = 1): Step => [at, 'get', {key: 'k'}, value, {node}]

  it.each([
    ['returns to its fsynced value', 'lost', [get(60, 'a'), get(END, 'a')]],
    ['loses its fsynced value', 'fail', [get(60, null), get(END, null)]],
    ['was read stale before', 'fail', [get(45, 'a'), get(END, 'a')]],
    ['goes back only later', 'fail', [get(60, 'b'), get(END, 'a')]],
    ['gets its lost value again', 'fail', [get(60, 'a'), get(END, 'b')]],
    ['also loses a later write', 'fail', [get(60, 'a'), put(70, 'c'), get(END, 'a')]],
    ['differs between nodes', 'fail', [get(45, 'b'), get(END, 'a'), get(END, 'b', 2)]],
  ])('a key that %s: %s', (_, expected, steps) => {
    expect(outcome('kv', callsOf('kv', [put(10, 'a'), put(40, 'b'), ...steps]), faults)).toBe(expected)
  })

  it.each([
    ['both other nodes fail reads alike', 'unknown', ['HTTP 500', 'HTTP 500'], false],
    ['both fail them alike, although they promise local reads', 'fail', ['HTTP 500', 'HTTP 500'], true],
    ['they fail them differently', 'fail', ['HTTP 500', 'timeout'], false],
    ['only one fails them', 'fail', ['HTTP 500', undefined], false],
  ])('one node serves the final read, and %s: %s', (_, expected, errors, localReads) => {
    const others = errors.map((error, at): Step => {
      const failed = {node: at + 2, result: 'info', unavailableMs: 9_000, error} as const
      return error ? [END, 'get', {key: 'k'}, undefined, failed] : get(END, 'a', at + 2)
    })
    const of = {...RAFT, engine: {metadataGroup: 'metadata/0', rules: {localReads}}} as typeof RAFT
    expect(outcome('kv', callsOf('kv', [put(40, 'a'), get(END, 'a'), ...others]), [], of)).toBe(expected)
  })

  it('a broker still has to serve its final read', () => {
    const refused: Step = [END, 'get', {key: 'k'}, undefined, {result: 'info', unavailableMs: 9_000}]
    expect(outcome('kv', callsOf('kv', [put(40, 'a'), get(END, 'a'), refused]), faults)).toBe('fail')
  })

  it.each([
    [10, 'fail'],
    [40, 'lost'],
  ])('the offset of a record from %i s is used again: %s', (at, expected) => {
    const append = (when: number, value: string): Step => [when, 'append', {key: 'k', value}, {offset: 0}]
    const read: Step = [END, 'read', {}, {records: [{offset: 0, value: 'b'}], end: 1}]
    const run = callsOf('removal', [[0, 'create', {}, {limits: {}}], append(at, 'a'), append(60, 'b'), read])
    expect(outcome('removal', run, faults)).toBe(expected)
  })

  it.each([
    [false, 'fail'],
    [true, 'lost'],
  ])('a new topic is gone, with unsynced metadata %s: %s', (createsBeforeFsync, expected) => {
    const run = callsOf('administration', [
      [40, 'create', {}],
      [END, 'describe', {}, null],
    ])
    const engine = {...KAFKA.engine!, rules: {...KAFKA.engine!.rules, createsBeforeFsync}}
    expect(outcome('administration', run, faults, {...KAFKA, engine})).toBe(expected)
  })
})

it('a topic that the workload has moved to one node may be lost only with that node', () => {
  const of = {...KAFKA, promise: {...KAFKA.promise, survivesOneNode: true as const}}
  const run = history('membership', [10, 20], 1, [2])
  expect(ALL.map(node => outcome('membership', run, [faultAt(30, 'power loss', [node])], of))).toEqual([
    'fail',
    'lost',
    'fail',
  ])
})

it('a damaged node of a store may stay behind, but not lack an older key', () => {
  const whole = {'t.old': 'a', 't.new': 'b'}
  const withCopy = (copy: object, damaged: number) => {
    const run = callsOf('kv', [
      [10, 'put', {key: 't.old', value: 'a'}],
      [11, 'get', {key: 't.old'}, 'a'],
      [END, 'put', {key: 't.new', value: 'b'}],
      ...ALL.map((node): Step => [END + 1, 'readReplica', {prefix: 't.'}, node === 3 ? copy : whole, {node}]),
    ])
    return outcome('kv', run, [faultAt(20, 'flip', [damaged])], about)
  }
  expect([withCopy({}, 3), withCopy({}, 2), withCopy({'t.new': 'b'}, 3)]).toEqual(['pass', 'fail', 'fail'])
})
