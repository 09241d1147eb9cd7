import {describe, expect, it} from 'vitest'
import type {Call} from '../../src/checks/evidence.ts'
import type {LostWrite} from '../../src/checks/promise/lost-write.ts'
import {effectsOf} from '../../src/workloads/calls/workload-check.ts'
import type {KeyedRecord, RemovalClient, RetentionLimits} from '../../src/workloads/removal/client.ts'
import {removal} from '../../src/workloads/removal/index.ts'
import {about, evidence} from '../checks/evidence.ts'
import {KAFKA} from '../checks/incident.ts'
import {runWorkload, verdictOf} from './calls/run-workload.ts'

type Stored = KeyedRecord & {offset: number}
type Topic = {limits: RetentionLimits; records: Stored[]; end: number}

/** Every seventh change times out. It is applied at once, after the next call, or never. */
function broker(bug?: string): () => RemovalClient {
  const topics: Record<string, Topic> = {}
  let changes = 0
  let late: (() => unknown) | undefined
  async function change<T>(apply: () => T): Promise<T> {
    const turn = ++changes % 21
    const result = turn === 7 || turn === 14 ? undefined : apply()
    late?.()
    late = turn === 7 ? apply : undefined
    if (turn % 7 === 0) throw new Error('timeout')
    return result as T
  }
  const remove = (name: string, matches: (record: Stored, later: Stored[]) => boolean): undefined => {
    topics[name].records = topics[name].records.filter((record, at, all) => !matches(record, all.slice(at + 1)))
  }
  const ofKey = (key: string | undefined) => (record: Stored) => record.key === (key ?? record.key)
  function append(record: KeyedRecord): {offset: number} {
    const topic = topics[record.topic]
    const {maxBytes = Infinity, maxRecords = Infinity, maxPerKey = Infinity} = topic.limits
    topic.records.push({...record, offset: topic.end})
    remove(record.topic, ({key}, later) => later.filter(ofKey(key)).length >= maxPerKey)
    remove(record.topic, (one, later) => later.reduce((sum, {bytes}) => sum + bytes, one.bytes) > maxBytes)
    remove(record.topic, (_, later) => later.length >= maxRecords)
    return {offset: topic.end++}
  }
  const read: RemovalClient['read'] = async ({topic}) => ({
    end: topics[topic].end,
    records: topics[topic].records.map(({offset, value}) => ({offset, value: value ?? ''})),
  })
  return () => ({
    async create({topic, limits}) {
      topics[topic] ??= {limits, records: [], end: 0}
      return {limits, isExact: true}
    },
    append: record => change(() => append(record)),
    rollup: ({scope, ...record}) =>
      change(() => {
        remove(record.topic, ofKey(scope === 'key' ? record.key : undefined))
        return append(record)
      }),
    purge: ({topic, before = Infinity}) =>
      change(() => (bug === 'ignores purges' ? undefined : remove(topic, ({offset}) => offset < before)) ?? {}),
    purgeKey: ({topic, key, before = Infinity}) =>
      change(() => remove(topic, record => record.key === key && record.offset < before)),
    keepLast: ({topic, key, count}) =>
      change(() => remove(topic, (one, later) => ofKey(key)(one) && later.filter(ofKey(key)).length >= count)),
    deleteRecord: ({topic, offset}) => change(() => remove(topic, record => record.offset === offset)),
    read,
    readReplica: read,
    close() {},
  })
}

describe.concurrent('the generator', () => {
  it('passes a correct broker', async () => {
    const hasAll = (calls: Call[]) => ['deleteRecord', 'purgeKey', 'rollup'].every(f => calls.some(c => c.f === f))
    const {verdict} = await runWorkload(removal, broker(), {until: hasAll, failoverTimeoutMs: 2_000})
    expect(verdict.result).toBe('pass')
  })

  it('fails a broker that ignores purges', async () => {
    // The run ends at once, because a later removal or a low limit would remove the same records.
    const hasNoLowLimit = ({request}: Call) => /(purged|sparse)$/.test((request as {topic: string}).topic)
    const until = (calls: Call[]) =>
      calls.some(call => call.f === 'purge' && call.result === 'ok' && hasNoLowLimit(call))
    const {verdict, findings} = await runWorkload(removal, broker('ignores purges'), {until, failoverTimeoutMs: 2_000})
    expect(verdict.result).toBe('fail')
    expect(findings().anomalies.map(anomaly => anomaly.kind)).toContain('returned')
  })
})

describe.concurrent('the final read', () => {
  /** One topic with two records, and a purge of the first. */
  const definition: typeof removal = {
    ...removal,
    setup: ({process}) => process('p').call('create', {topic: 't', replicas: 3, limits: {}}),
    async run({process}) {
      for (const value of ['v0', 'v1'])
        await process('p').call('append', {topic: 't', key: 'a', value, bytes: 2, timestamp: 0})
      await process('p').call('purge', {topic: 't', before: 1})
    },
    finalRead: context => removal.finalRead(Object.assign(context, {pause: () => new Promise(setImmediate)})),
  }

  /** The purge gets no response. `ofReplica` changes what n2 returns. */
  async function verdictWith(ofReplica: (offsets: number[]) => number[], isHealed = true, nodes = [2]) {
    const values: string[] = []
    const read = (offsets: number[]) => ({
      end: Math.max(-1, ...offsets) + 1,
      records: offsets.map(offset => ({offset, value: values[offset]})),
    })
    const connect = (brokers: ReadonlyArray<{id: number}>): RemovalClient => ({
      create: async () => ({limits: {}, isExact: true}),
      append: async ({value}) => ({offset: values.push(value ?? '') - 1}),
      purge: () => Promise.reject(new Error('timeout')),
      read: async () => read([...values.keys()].slice(1)),
      readReplica: async () =>
        read(nodes.includes(brokers[0].id) ? ofReplica([...values.keys()]) : [...values.keys()].slice(1)),
      close() {},
    })
    const {verdict} = await runWorkload(definition, connect, {failoverTimeoutMs: 50, finalReadMs: 5_000, isHealed})
    return [verdict.result, verdict.anomalies?.[0].kind, ...verdict.nodes]
  }

  it('fails a replica that never gets the last record', async () => {
    expect(await verdictWith(() => [1])).toEqual(['fail', 'behind', 2])
  })

  it('reads the other replicas after one that stays behind, which may be a damaged one', async () => {
    expect(await verdictWith(() => [1], true, [1, 3])).toEqual(['fail', 'behind', 1, 3])
  })

  it('passes it while a fault is in force', async () => {
    expect(await verdictWith(() => [1], false)).toEqual(['pass', undefined])
  })

  it('fails a replica that keeps what the others have purged', async () => {
    expect(await verdictWith(offsets => offsets)).toEqual(['fail', 'returned', 2])
  })

  it('is unknown if each read of a replica lacks a different record', async () => {
    let nth = 0
    const withoutOne = (offsets: number[]) => offsets.slice(1).toSpliced(nth++ % 2, 1)
    expect(await verdictWith(offsets => (offsets.length > 3 ? withoutOne(offsets) : offsets))).toEqual([
      'unknown',
      undefined,
    ])
  })

  it('passes one that applies the purge before the next record', async () => {
    expect(await verdictWith(offsets => offsets.slice(offsets.length > 3 ? 1 : 0))).toEqual(['pass', undefined])
  })

  /** For each node that becomes the leader: the offset that its nth read lacks. */
  type Leadership = [node: number, absentOffset?: (nth: number) => number]

  async function resultWithLeaders(...leaderships: Leadership[]) {
    const values: string[] = []
    let absentOffset: Leadership[1]
    let nth = 0
    const connect = (): RemovalClient => ({
      create: async () => ({limits: {}, isExact: true}),
      append: async ({value}) => ({offset: values.push(value ?? '') - 1}),
      purge: async () => ({}),
      async read() {
        const absent = [0, absentOffset?.(++nth)]
        const records = values.map((value, offset) => ({offset, value}))
        return {end: values.length, records: records.filter(({offset}) => !absent.includes(offset))}
      },
      close() {},
    })
    async function* eachLeader() {
      for (const [node, absent] of leaderships) {
        absentOffset = absent
        yield node
      }
    }
    const {verdict} = await runWorkload(definition, connect, {finalReadMs: 5_000, eachLeader})
    return [verdict.result, ...verdict.nodes]
  }

  it('passes if each leader has all records', async () => {
    expect(await resultWithLeaders([1], [2])).toEqual(['pass'])
  })

  it('fails for a loss that a repeated read no longer shows', async () => {
    expect(await resultWithLeaders([1, () => 1], [1])).toEqual(['fail', 1])
  })

  it('is unknown if each read of one leader lacks a different record, although the next leader has all', async () => {
    expect(await resultWithLeaders([1, nth => 1 + (nth % 2)], [2])).toEqual(['unknown'])
  })
})

type Step = [f: string, request: object, value?: object | 'info', node?: number]

const put = (offset: number, key = 'a', bytes = 2): Step => ['append', {key, value: `v${offset}`, bytes}, {offset}]
const puts = (...offsets: number[]): Step[] => offsets.map(offset => put(offset))
const contents = (offsets: number[], end: number) => ({end, records: offsets.map(n => ({offset: n, value: `v${n}`}))})
const reads = (offsets: number[], end: number, times = 10, timestamp = 0): Step[] =>
  Array(times).fill(['read', {timestamp}, contents(offsets, end)])
const replicaReads = (offsets: number[], end: number, times = 10): Step[] =>
  Array(times).fill(['readReplica', {}, contents(offsets, end), 2])

function callsOf(steps: Step[], limits: RetentionLimits = {}, isExact = true, replicas = 2): Call[] {
  return [['create', {limits, replicas}, {limits, isExact}] as Step, ...steps].map(([f, request, value, node], at) => ({
    workload: 'removal',
    process: 'p',
    number: at + 1,
    f,
    node,
    request: {topic: 't', timestamp: 0, ...request},
    ...(value === 'info' ? {result: 'info'} : {result: 'ok', value}),
    invokedAtMs: 10 * at,
    endedAtMs: 10 * at + 1,
    final: at === steps.length || undefined,
  }))
}

it('reports only a return if that hides the start of a purge without a response', () => {
  const overwritten: Step[] = [...puts(0, 1), ...reads([1], 2, 1)]
  const steps: Step[] = [...overwritten, ['purgeKey', {key: 'a', before: 2}, 'info'], put(2, 'b'), ...reads([0, 2], 3)]
  const {anomalies} = removal.check(callsOf(steps, {maxPerKey: 1}) as never, about, effectsOf(evidence({}), about))
  expect(anomalies.map(({kind}) => kind)).toEqual(['returned'])
})

describe('the check', () => {
  const purged: Step[] = [...puts(0, 1), ['purge', {before: 1}, {}], put(2)]
  const purgeUnknown: Step[] = [put(0), ['purge', {}, 'info'], ...puts(1, 2)]
  const appendUnknown: Step = ['append', {key: 'a', value: 'v1', bytes: 2}, 'info']
  const overwritten: Step[] = [...puts(0, 1), ...reads([1], 2, 1), ['deleteRecord', {offset: 1}], put(2, 'b')]
  /** A read shows that this call was applied, and a later one returns `last`. */
  const applied = (call: Step, last: number[], shown = [1]): Step[] => [
    ...[put(0), put(1, 'b'), call, ...reads(shown, 2, 1)],
    ...[put(2, 'b'), ...reads(last, 3)],
  ]
  const purgeOne: Step = ['purge', {before: 1}, 'info']
  const keptLast: Step[] = [put(0), put(1, 'b'), put(2), ['keepLast', {key: 'a', count: 1}], put(3, 'b')]

  it.each<[string, string | undefined, Step[], RetentionLimits?, boolean?]>([
    ['a purge', undefined, [...purged, ...reads([1, 2], 3)]],
    ['a purged record', 'returned', [...purged, ...reads([0, 1, 2], 3)]],
    ['a purged record on one replica', 'returned', [...purged, ...replicaReads([0, 1, 2], 3), ...reads([1, 2], 3)]],
    ['a replica that lags', undefined, [...purged, ...replicaReads([0, 1], 2), ...reads([1, 2], 3)]],
    ['an anomaly that does not last', undefined, [...purged, ...replicaReads([0, 2], 3, 9), ...reads([1, 2], 3)]],
    ['a purge that goes too far', 'lost', [...purged, ...reads([2], 3)]],
    ['a purge that is repeated', 'lost', [put(0), ['purge', {}, {}], put(1), ...reads([], 2)]],
    ['a late purge', undefined, [...purgeUnknown, ...reads([2], 3)]],
    ['a gap after a purge without a response', 'lost', [...purgeUnknown, ...reads([0, 2], 3)]],
    ['a purge without a response that a read has shown', undefined, applied(purgeOne, [1, 2]), {}, false],
    ['it is undone', 'returned', applied(purgeOne, [0, 1, 2]), {}, false],
    ['no read has shown it', undefined, applied(purgeOne, [0, 1, 2], [0, 1]), {}, false],
    ['a limit explains that read', undefined, applied(purgeOne, [0, 1, 2]), {maxRecords: 1}, false],
    ['it had emptied the topic', 'returned', applied(['purge', {}, 'info'], [1, 2], [])],
    ['it had purged a key', 'returned', applied(['purgeKey', {key: 'a'}, 'info'], [0, 1, 2]), {}, false],
    ['it had deleted a record', 'returned', applied(['deleteRecord', {offset: 0}, 'info'], [0, 1, 2]), {}, false],
    ['the last of a key', undefined, [...keptLast, ...reads([1, 2, 3], 4)]],
    ['too many of a key', 'returned', [...keptLast, ...reads([0, 1, 2, 3], 4)]],
    ['another key', 'lost', [...keptLast, ...reads([2, 3], 4)]],
    ['an overwritten value', 'returned', [...overwritten, ...reads([0, 2], 3)], {maxPerKey: 1}],
    ['a replica that is not compacted yet', undefined, [...overwritten, ...reads([0, 2], 3)], {maxPerKey: 1}, false],
    ['the newest value of a key', 'lost', [put(0), put(1, 'b'), ...reads([1], 2)], {maxPerKey: 1}, false],
    ['a late overwrite', undefined, [put(0), appendUnknown, put(2, 'b'), ...reads([1, 2], 3)], {maxPerKey: 1}],
    ['retention by size', undefined, [put(0, 'a', 900), put(1, 'a', 900), ...reads([1], 2)], {maxBytes: 1_500}],
    ['retention below the size', 'lost', [...puts(0, 1), ...reads([1], 2)], {maxBytes: 9_000}],
    ['too many records', 'over a limit', [...puts(0, 1), ...reads([0, 1], 2)], {maxRecords: 1}],
    ['expiry', undefined, [put(0), ...reads([], 1, 10, 2_000)], {maxAgeMs: 2_000}],
    ['early expiry', 'lost', [put(0), ...reads([], 1, 10, 1_000)], {maxAgeMs: 2_000}],
    ['offsets that restart', 'reused', [...puts(0, 1), ['purge', {}, {}], put(0), ...reads([0], 1)]],
    ['a log that ends early', 'truncated', [...puts(0, 1), ...reads([0], 1)]],
    ['a record that was not sent', 'unexpected', [put(0), ...reads([0, 1], 2)]],
  ])('%s: %s', (_, kind, steps, limits, isExact) => {
    const {result, seen} = verdictOf(removal, {calls: callsOf(steps, limits, isExact)})
    expect([result, kind && seen.includes(`1 ${kind}:`)], seen).toEqual(kind ? ['fail', true] : ['pass', undefined])
  })

  it.each([
    [true, [1, 2, 3], 'pass'],
    [true, [], 'fail'],
    [false, [1, 2, 3], 'fail'],
  ])('with logStartMayFall %s and kills of %j, a purged record is a %s', (logStartMayFall, nodes, result) => {
    const calls = callsOf([...purged, ...reads([0, 1, 2], 3)])
    const faults = [{what: 'kill', nodes, atMs: 45, landed: true}]
    const engine = {...about.engine, rules: {logStartMayFall}} as never
    expect(verdictOf(removal, {calls, faults}, {engine}).result).toBe(result)
  })

  it.each([
    ['before the next append', true, 45, 'pass'],
    ['after it', true, 55, 'fail'],
    ['before the next append', false, 45, 'fail'],
  ])('a leader shows a purge without a response, and dies %s; logStartMayFall %s', (_, logStartMayFall, atMs, result) => {
    const calls = callsOf(applied(purgeOne, [0, 1, 2]), {}, false)
    const faults = [{what: 'kill', nodes: [1], atMs, landed: true}]
    const engine = {...about.engine, rules: {logStartMayFall}} as never
    const verdict = verdictOf(removal, {calls, faults}, {engine})
    expect([verdict.result, verdict.anomalies?.[0].undone]).toEqual([result, result === 'fail' ? ['purge'] : undefined])
  })

  const overdue = (offsets: number[], end: number, timestamp = 0): Step => [
    'readReplica',
    {isOverdue: true, timestamp},
    contents(offsets, end),
    2,
  ]

  it.each<[string, string | undefined, Step[], RetentionLimits?]>([
    ['stays behind', 'behind', [overdue([0], 1)]],
    ['stays empty', 'behind', [overdue([], 0)]],
    ['catches up at last', undefined, [overdue([0, 1], 2)]],
    ['is empty after expiry', undefined, [overdue([], 0, 2_000)], {maxAgeMs: 2_000}],
    ['is empty after a late purge', undefined, [['purge', {}, 'info'], overdue([], 0)]],
  ])('a replica of a healed cluster %s: %s', (_, kind, steps, limits) => {
    const {result, anomalies} = verdictOf(removal, {
      calls: callsOf([...puts(0, 1), ...steps, ...reads([0, 1], 2)], limits),
    })
    expect([result, anomalies?.[0].kind]).toEqual([kind ? 'fail' : 'pass', kind])
  })

  it.each([
    [2, 'pass'],
    [3, 'unknown'],
  ])('n2 stays behind, and n%d has damaged files: %s', (damaged, result) => {
    const calls = callsOf([...puts(0, 1), overdue([0], 1), ...reads([0, 1], 2)])
    const faults = [{what: 'wipe', nodes: [damaged], atMs: 0, landed: true}]
    expect(verdictOf(removal, {calls, faults}).result).toBe(result)
  })

  const configure = (limits: RetentionLimits, isKnown = true): Step => [
    'configure',
    {limits},
    isKnown ? {limits} : 'info',
  ]
  const shown = (limits: RetentionLimits, nodes = [1, 2, 1, 2]): Step[] =>
    nodes.map(node => ['readLimits', {}, limits, node])
  const one = {maxRecords: 1}
  const raised = [configure(one), configure({})]
  const returned = [...puts(0, 1), configure(one), ...reads([1], 2, 1), configure({}), put(2), ...reads([0, 1, 2], 3)]

  /** Two records exceed the limits, the replicas report these ends, and the first is read after the limits are raised. */
  const enforced = (limits: RetentionLimits, ends: number[], ...before: Step[]): Step[] => [
    ...[...puts(0, 1), ...before, configure(limits)],
    ...[...ends, ...ends].map((end, at): Step => ['readLimits', {}, {...limits, end}, 1 + (at % 2)]),
    ...[configure({}), put(2), ...reads([0, 1, 2], 3)],
  ]

  it.each<[string, string | undefined, Step[], number?]>([
    ['both replicas had applied a limit on the count', 'returned', enforced(one, [2, 2])],
    ['on the size', 'returned', enforced({maxBytes: 3}, [2, 2])],
    ['on each key', 'returned', enforced({maxPerKey: 1}, [2, 2])],
    ['the size may have been below it', undefined, enforced({maxBytes: 4}, [2, 2])],
    ['one replica lacked the later record', undefined, enforced(one, [2, 1])],
    ['the later record may have been deleted', undefined, enforced(one, [2, 2], ['deleteRecord', {offset: 1}, 'info'])],
    ['a higher limit may have arrived late', undefined, enforced(one, [2, 2], configure({}, false))],
    ['a purge is undone after a change', 'returned', [configure({}), ...applied(purgeOne, [0, 1, 2])]],
    ['a lowered limit removes a record', undefined, [...puts(0, 1), configure(one), ...reads([1], 2)]],
    ['so does one without a response', undefined, [...puts(0, 1), configure(one, false), ...reads([1], 2)]],
    ['a replica does not have it yet', undefined, [...puts(0, 1), configure(one), ...reads([0, 1], 2)]],
    ['all have it', 'over a limit', [...puts(0, 1), configure(one), ...shown(one), ...reads([0, 1], 2)]],
    ['all have a raised limit', 'lost', [...raised, ...shown({}), ...puts(0, 1), ...reads([1], 2)]],
    ['one has shown it only once', undefined, [...raised, ...shown({}, [1, 2, 1]), ...puts(0, 1), ...reads([1], 2)]],
    ['they show the earlier one', undefined, [...raised, ...shown(one), ...puts(0, 1), ...reads([1], 2)]],
    [
      'an earlier change may arrive late',
      undefined,
      [configure(one, false), configure({}), ...shown({}), ...puts(0, 1), ...reads([1], 2)],
    ],
    ['a raised limit brings a record back to the only replica', 'returned', returned, 1],
    ['one of two replicas may have kept it', undefined, returned, 2],
  ])('%s: %s', (_, kind, steps, replicas) => {
    const {result, anomalies} = verdictOf(removal, {calls: callsOf(steps, {}, true, replicas)})
    expect([result, anomalies?.[0].kind]).toEqual([kind ? 'fail' : 'pass', kind])
  })

  it.each([
    [25, 'configure'],
    [5, 'append'],
  ])('explains a removal by a fault at %i ms with the loss of the %s', (atMs, f) => {
    const calls = callsOf([...raised, ...shown({}), ...puts(0, 1), ...reads([1], 2)])
    const faults = {
      ...effectsOf(evidence({}), about),
      lossPeriods: ({write}: LostWrite) => (write.endedAtMs < atMs ? [{fromMs: atMs, toMs: atMs}] : []),
    }
    const [{lost}] = removal.check(calls as never, about, faults).anomalies
    expect(lost?.map(({write}) => (write as Call).f)).toEqual([f])
  })

  it.each([
    [1_000, 'pass'],
    [700, 'fail'],
  ])('with an overhead of %i bytes for each record, retention below the size is a %s', (recordOverheadBytes, result) => {
    const calls = callsOf([...puts(0, 1), ...reads([1], 2)], {maxBytes: 1_500})
    const engine = {...about.engine, rules: {recordOverheadBytes}} as never
    expect(verdictOf(removal, {calls}, {engine}).result).toBe(result)
  })

  it("allows for the padding of the embedded broker's WAL, and of no other engine's", () => {
    const calls = callsOf([...puts(0, 1), ...reads([1], 2)], {maxBytes: 1_500})
    const results = [about.engine, KAFKA.engine].map(engine => verdictOf(removal, {calls}, {engine}).result)
    expect(results).toEqual(['pass', 'fail'])
  })

  it('permits early expiry after a clock fault', () => {
    const calls = callsOf([put(0), ...reads([], 1)], {maxAgeMs: 2_000})
    expect(verdictOf(removal, {calls, faults: [{what: 'clock', nodes: [1], atMs: 0, landed: true}]}).result).toBe(
      'pass',
    )
  })
})
