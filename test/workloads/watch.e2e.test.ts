import {describe, expect, it} from 'vitest'
import type {Call} from '../../src/checks/evidence.ts'
import type {LostWrite} from '../../src/checks/promise/lost-write.ts'
import {effectsOf} from '../../src/workloads/calls/workload-check.ts'
import {checkWatches} from '../../src/workloads/watch/check.ts'
import type {KeyChange, WatchClient, WatchEvent} from '../../src/workloads/watch/client.ts'
import {watch} from '../../src/workloads/watch/index.ts'
import {about, evidence} from '../checks/evidence.ts'
import {runWorkload, verdictOf} from './calls/run-workload.ts'

const deletion = (key: string): KeyChange => ({key, value: null, bytes: 0})

/** Every 13th write times out. It is applied at once, after the next write, or never. */
function store(bug?: string): () => WatchClient {
  const events: WatchEvent[] = []
  const leases = new Map<string, string[]>()
  let [revision, oldest, writes, grants] = [0, 1, 0, 0]
  let late: (() => unknown) | undefined
  const entries = (prefix: string, at = revision): KeyChange[] => {
    const latest = new Map(events.filter(one => one.revision <= at).map(({revision: _, ...one}) => [one.key, one]))
    return [...latest.values()].filter(({key, value}) => key.startsWith(prefix) && value !== null)
  }
  async function commit(changes: () => KeyChange[]): Promise<{revision: number}> {
    const apply = () => {
      const applied = changes()
      revision++
      events.push(...applied.map(change => ({...change, revision})))
      return {revision}
    }
    const turn = ++writes % 39
    const result = turn === 13 || turn === 26 ? undefined : apply()
    late?.()
    late = turn === 13 ? apply : undefined
    if (!result || turn === 0) throw new Error('timeout')
    return result
  }
  return () => ({
    async createMirror() {},
    write({change, lease = ''}) {
      if (lease && !leases.has(lease)) return Promise.resolve({rejected: 'no such lease'})
      leases.get(lease)?.push(`${change.key} ${change.value}`)
      return commit(() => [change])
    },
    transact: ({changes}) => commit(() => changes.slice(bug === 'tears transactions' ? 1 : 0)),
    deleteRange: ({prefix}) => commit(() => entries(prefix).map(({key}) => deletion(key))),
    async grantLease() {
      leases.set(`${++grants}`, [])
      return {lease: `${grants}`}
    },
    async revokeLease({lease}) {
      if (!leases.has(lease)) return {}
      return commit(() => {
        const leased = leases.get(lease) ?? []
        leases.delete(lease)
        return entries('').flatMap(({key, value}) => (leased.includes(`${key} ${value}`) ? deletion(key) : []))
      })
    },
    async watch({prefix, after, watcher}) {
      if (after + 1 < oldest) return {oldest}
      const isSilent = bug === 'goes silent' && watcher === 'watcher-n1'
      return {events: events.filter(one => one.revision > after && one.key.startsWith(prefix) && !isSilent)}
    },
    read: async ({prefix, at = revision}) =>
      at < oldest || at > revision ? {rejected: ''} : {revision: at, entries: entries(prefix, at)},
    async compact(request) {
      oldest = Math.max(oldest, request.revision)
    },
    close() {},
  })
}

describe.concurrent('against a mock', () => {
  const withoutPauses: typeof watch = {
    ...watch,
    run: context => watch.run({...context, pause: () => new Promise(setImmediate)}),
  }
  const until = (calls: Call[]) => calls.length >= 300

  it('passes a correct store, and uses every method', async () => {
    const {verdict, calls} = await runWorkload(withoutPauses, store(), {until, failoverTimeoutMs: 2_000})
    expect(verdict.result, verdict.because).toBe('pass')
    const used = new Set(calls.flatMap(call => (call.result === 'ok' ? call.f : [])))
    expect(used).toEqual(new Set(Object.keys(store()()).filter(name => name !== 'close')))
  })

  it('passes a store that has only the required methods', async () => {
    const connect = store()
    const required = () => {
      const {write, watch, close} = connect()
      return {write, watch, close}
    }
    expect((await runWorkload(withoutPauses, required, {until, failoverTimeoutMs: 2_000})).verdict.result).toBe('pass')
  })

  it('fails a store that tears transactions', async () => {
    const {findings} = await runWorkload(withoutPauses, store('tears transactions'), {until, failoverTimeoutMs: 2_000})
    expect(findings().anomalies.map(({kind}) => kind)).toEqual(expect.arrayContaining(['wrong']))
  })

  it.for([true, false])('a subscription goes silent, healed %s', async isHealed => {
    const options = {until, failoverTimeoutMs: 1, finalReadMs: 2_000, isHealed}
    const {calls} = await runWorkload(withoutPauses, store('goes silent'), options)
    const overdue = calls.filter(call => call.process === 'watcher-n1' && 'isOverdue' in (call.request as object))
    expect(new Set(overdue.map(call => call.final))).toEqual(new Set(isHealed ? [undefined, true] : []))
  })
})

describe.concurrent('with a mix, against a mock', () => {
  const mixOf = (features: readonly string[] = []) => Object.fromEntries(features.map(name => [`watch.${name}`, 4]))
  const options = {until: (calls: Call[]) => calls.length >= 600, failoverTimeoutMs: 2_000, mix: mixOf(watch.features)}
  const methodsOf = (calls: Call[]) =>
    new Set(calls.flatMap(call => (call.result === 'ok' && !call.final ? call.f : [])))
  const optionsOf = (calls: Call[]) => new Set(calls.flatMap(call => Object.keys(call.request as object)))
  const OPTIONS = ['readAt', 'asUser', 'lease', 'progress', 'isSlow']
  const withUsers =
    (connect = store()) =>
    (): WatchClient => ({
      ...connect(),
      async defragment() {},
      async setAuthentication() {},
      async setPermission() {},
    })

  it.for([1, 2, 3])('passes a correct store, seed %i', async seed => {
    const {verdict} = await runWorkload(watch, withUsers(), {...options, seed})
    expect(verdict.result, verdict.because).toBe('pass')
  })

  it('uses every feature, and turns authentication off at the end', async () => {
    const unused = new Set<string>([...watch.updates, ...OPTIONS])
    const hasAll = (calls: Call[]) => {
      for (const name of [...methodsOf(calls.slice(-20)), ...optionsOf(calls.slice(-20))]) unused.delete(name)
      return unused.size === 0
    }
    const {calls} = await runWorkload(watch, withUsers(), {...options, until: hasAll})
    expect(calls.at(-1)).toMatchObject({f: 'setAuthentication', request: {isOn: false}})
  })

  it('leaves out the features that are not in the mix', async () => {
    const {calls} = await runWorkload(watch, withUsers(), {...options, mix: mixOf(['compact'])})
    expect(methodsOf(calls)).toEqual(new Set(['write', 'watch', 'compact']))
    expect(OPTIONS.filter(name => optionsOf(calls).has(name))).toEqual([])
  })

  it('passes a store that has only the required methods', async () => {
    const connect = store()
    const required = () => {
      const {write, watch, close} = connect()
      return {write, watch, close}
    }
    const {verdict, calls} = await runWorkload(watch, required, options)
    expect(verdict.result, verdict.because).toBe('pass')
    expect(optionsOf(calls)).not.toContain('asUser')
  })

  it.for([1, 3, 6])('a store that loses the end of its log is excused, seed %i', async seed => {
    const lossesAtMs: number[] = []
    const events: WatchEvent[] = []
    let writes = 0
    const append = async (changes: KeyChange[]) => {
      await new Promise(setImmediate)
      const isLost = ++writes % 50 === 0
      for (const change of changes) events.push({...change, revision: events.length + 1})
      if (writes % 7 !== 0 && !isLost) return {revision: events.length}
      if (isLost) {
        events.length = Math.max(0, events.length - 10 * seed)
        lossesAtMs.push(performance.now())
      }
      throw new Error('timeout')
    }
    const connect = (): WatchClient => ({
      write: ({change}) => append([change]),
      transact: ({changes}) => append(changes),
      watch: async ({after, prefix}) => ({events: events.slice(after).filter(({key}) => key.startsWith(prefix))}),
      close() {},
    })
    const until = () => writes >= 220
    const {calls} = await runWorkload(watch, connect, {...options, seed, until})
    const lossPeriods = ({write, missedBy, lastSeenBy}: LostWrite) =>
      lossesAtMs
        .filter(atMs => Math.max(write.endedAtMs, lastSeenBy?.invokedAtMs ?? 0) < atMs && atMs < missedBy.endedAtMs)
        .map(atMs => ({fromMs: atMs, toMs: atMs}))
    const faults = {...effectsOf(evidence({}), about), lossPeriods}
    const {anomalies} = watch.check(calls.toSorted((a, b) => a.number - b.number) as never, about, faults)
    expect(anomalies).not.toEqual([])
    expect(anomalies.flatMap(({text, lost = []}) => (lost.length > 0 ? [] : text))).toEqual([])
  })

  it('fails a store that tears transactions', async () => {
    expect((await runWorkload(watch, store('tears transactions'), options)).verdict.result).toBe('fail')
  })
})

describe('the check', () => {
  type Step = [f: string, request: object, value: object | 'info' | 'fail']
  const put = (name: string): KeyChange => ({key: `b.a.0.${name}`, value: name, bytes: 1})
  const [x, y, z] = ['x', 'y', 'z'].map(put)
  const other = {...put('o'), key: 'b.b.0.o'}
  const marker = {key: 'b.a.final.marker', value: 'final', bytes: 5}
  const outcome = (revision: number | 'info' | 'fail') => (typeof revision === 'number' ? {revision} : revision)
  const write = (change: KeyChange, revision: number | 'info' | 'fail', lease?: string): Step => [
    'write',
    {change, lease},
    outcome(revision),
  ]
  const transact = (revision: number | 'info'): Step => ['transact', {changes: [x, y]}, outcome(revision)]
  const at = (revision: number, ...changes: KeyChange[]) => changes.map(change => ({...change, revision}))
  const sees = (events: WatchEvent[][], request: object = {}): Step => [
    'watch',
    {watcher: 'w', prefix: 'b.', after: 0, ...request},
    {events: events.flat()},
  ]
  const reads = (revision: number, ...entries: KeyChange[]): Step => ['read', {prefix: 'b.a.0.'}, {revision, entries}]
  const revoke = (value: object | 'info'): Step => ['revokeLease', {lease: '7'}, value]
  const three = [write(x, 1), write(y, 2), write(z, 3)]
  const compacted: Step = ['watch', {watcher: 'w', prefix: 'b.', after: 0}, {oldest: 2}]

  /** One call every 10 ms. The final read begins with the marker. */
  function callsOf(steps: Step[]): Call[] {
    const finalFrom = steps.findIndex(([, request]) => 'change' in request && request.change === marker)
    return steps.map(([f, request, value], n) => ({
      workload: 'watch',
      process: 'p',
      number: n + 1,
      f,
      request: {bucket: 'b', ...request},
      ...(typeof value === 'string' ? {result: value} : {result: 'ok', value}),
      invokedAtMs: 10 * n,
      endedAtMs: 10 * n + 1,
      final: (finalFrom >= 0 && n >= finalFrom) || undefined,
    }))
  }

  it.each<[string, string[], Step[]]>([
    ['all events', [], [...three, sees([at(1, x)]), sees([at(2, y), at(3, z)], {after: 1})]],
    ['a missing event', ['gap'], [...three, sees([at(1, x), at(3, z)])]],
    ['one that is missed on resumption', ['gap'], [...three, sees([at(1, x)]), sees([at(3, z)], {after: 1})]],
    ['a watcher that begins later', [], [...three, sees([at(3, z)], {after: 2})]],
    ['an event from before its start', ['reordered'], [...three, sees([at(2, y)], {after: 2})]],
    ['a filter', [], [write(other, 1), write(x, 2), sees([at(2, x)], {prefix: 'b.a.'})]],
    ['an ignored filter', ['unexpected'], [write(other, 1), sees([at(1, other)], {prefix: 'b.a.'})]],
    ['a compaction', [], [...three, compacted, sees([at(2, y), at(3, z)], {after: 1})]],
    ['no event at the compacted revision', ['gap-at-compaction'], [...three, compacted, sees([at(3, z)], {after: 1})]],
    ['a repeated event', ['duplicate'], [...three, sees([at(1, x), at(1, x)])]],
    ['swapped events', ['reordered'], [...three, sees([at(2, y), at(1, x)])]],
    ['another revision', ['moved'], [write(x, 1), sees([at(2, x)])]],
    ['a rejected write', ['unexpected'], [write(x, 'fail'), sees([at(1, x)])]],
    ['a shortened value', ['unexpected', 'gap'], [write({...x, bytes: 9}, 1), sees([at(1, x)])]],
    ['an unknown outcome without an event', [], [write(x, 'info'), write(other, 2), sees([at(2, other)])]],
    [
      'one that only another watcher sees',
      ['gap'],
      [write(x, 'info'), write(other, 2), sees([at(2, other)]), sees([at(1, x)], {watcher: 'v'})],
    ],
    ['watchers that disagree', ['moved'], [transact('info'), sees([at(1, x)]), sees([at(2, x)], {watcher: 'v'})]],
    ['a transaction in one revision', [], [transact(1), write(z, 2), sees([at(1, x, y), at(2, z)])]],
    ['one in several', [], [transact('info'), write(other, 3), sees([at(1, x), at(2, y), at(3, other)])]],
    ['one that is still arriving', [], [transact(1), sees([at(1, x)])]],
    ['half of one', ['gap'], [transact('info'), write(other, 2), sees([at(1, x), at(2, other)])]],
    ['reads at two revisions', [], [...three, reads(1, x), reads(3, x, y, z)]],
    ['a read that lacks a write', ['lost'], [...three, reads(3, x, y)]],
    ['a read from the future', ['wrong'], [...three, reads(1, x, y)]],
    ['a read of half a transaction', ['wrong'], [transact('info'), reads(5, x)]],
    ['a late transaction', [], [transact('info'), reads(5), reads(6, x, y), reads(4)]],
    ['one that is undone', ['lost'], [transact('info'), reads(5, x, y), reads(6)]],
    ['nodes that disagree on one', ['wrong'], [transact('info'), reads(5), reads(5, x, y)]],
    ['a range deletion', [], [...three, ['deleteRange', {prefix: x.key}, {revision: 4}], reads(4, y, z)]],
    ['a revocation', [], [write(x, 1, '7'), write(y, 2), revoke({revision: 3}), reads(3, y)]],
    ['a key that outlives its lease', ['lost'], [write(x, 1, '7'), revoke({revision: 2}), reads(2, x)]],
    ['a forgotten lease', ['lost'], [write(x, 1, '7'), revoke({})]],
    ['a repeated revocation', [], [write(x, 1, '7'), revoke('info'), revoke({}), write(marker, 3), reads(3)]],
    ['one without effect', ['lost'], [write(x, 1, '7'), revoke('info'), revoke({}), write(marker, 3), reads(3, x)]],
    ['a revision that is used again', ['reused'], [write(x, 2), write(other, 2)]],
    ['a silent watcher', ['stalled'], [write(x, 1), sees([], {isOverdue: true})]],
    ['one that is only late', [], [write(x, 1), sees([at(1, x)], {isOverdue: true})]],
  ])('%s: %j', (_, kinds, steps) => {
    const {anomalies} = checkWatches(callsOf(steps) as never, about, effectsOf(evidence({}), about))
    expect(anomalies.map(({kind}) => kind)).toEqual(kinds)
  })

  const begun = [write(x, 1), sees([at(1, x)])]
  const replay = (...events: WatchEvent[][]) => sees([...events, at(9, marker)], {watcher: 'r'})

  it.each<[string, Step[]]>([
    ['pass', [...begun, write(marker, 9), replay(at(1, x))]],
    ['fail', [...begun, write(marker, 9), replay()]],
    ['unknown', [...begun, write(marker, 9), sees([at(1, x)], {watcher: 'r'})]],
    ['unknown', [...begun, write(marker, 9), ['watch', {watcher: 'r', prefix: 'b.', after: 0}, {oldest: 9}], replay()]],
    ['unknown', [...begun, write(marker, 'info')]],
    ['unknown', [...begun, write(marker, 9), sees([at(1, x), at(9, marker)], {watcher: 'r', mirror: 'm'})]],
  ])('a final read gives %s', (result, steps) => {
    expect(verdictOf(watch, {calls: callsOf(steps)}).result).toBe(result)
  })

  it.each([
    [15, true],
    [-15, false],
  ])('a fault that loses writes at %i ms explains gaps and a reused revision: %s', (atMs, isExplained) => {
    const calls = callsOf([...begun, write(other, 1), write(marker, 9), replay(at(1, other))])
    const faults = {
      ...effectsOf(evidence({}), about),
      lossPeriods: ({write, missedBy}: {write: {endedAtMs: number}; missedBy: {endedAtMs: number}}) =>
        write.endedAtMs < atMs && atMs < missedBy.endedAtMs ? [{fromMs: atMs, toMs: atMs}] : [],
    }
    const {anomalies} = checkWatches(calls as never, about, faults)
    expect(anomalies.map(({kind, lost}) => [kind, lost?.length])).toEqual([
      ['gap', isExplained ? 1 : 0],
      ['gap', isExplained ? 1 : 0],
      ['reused', isExplained ? 1 : 0],
    ])
  })

  const FAULT: Step = ['defragment', {}, {}]
  const [noX, x2] = [deletion(x.key), {...x, value: 'x2'}]
  const clear = (revision: number): Step => ['deleteRange', {prefix: 'b.a.0.'}, {revision}]
  const lost = [write(x, 1), FAULT]

  it.each<[string, string, boolean, Step[]]>([
    ['the lost write', 'gap', true, [...lost, write(y, 2), sees([at(2, y)])]],
    ['a later write', 'gap', false, [...lost, write(y, 2), write(z, 3), sees([at(1, x), at(3, z)])]],
    [
      'a write that has survived',
      'gap',
      false,
      [...lost, write(y, 2), sees([at(1, x)], {watcher: 'r'}), sees([at(2, y)])],
    ],
    [
      'one that was seen only by an earlier subscription',
      'gap',
      true,
      [sees([], {watcher: 'r'}), ...lost, write(y, 2), sees([at(1, x)], {watcher: 'r'}), sees([at(2, y)])],
    ],
    ['the deletion of a lost key', 'gap', true, [...lost, write(noX, 2), write(y, 3), sees([at(3, y)], {after: 1})]],
    [
      'a write at the revision of a lost one that only a mirror has',
      'gap',
      true,
      [write(other, 'info'), FAULT, write(x, 1), write(y, 2), sees([at(1, other), at(2, y)], {mirror: 'm'})],
    ],
    ['a repeated event', 'duplicate', false, [...lost, sees([at(1, x), at(1, x)])]],
    [
      'a lost deletion that is repeated',
      'duplicate',
      true,
      [
        write(x, 1),
        write(y, 2),
        write(noX, 3),
        FAULT,
        clear(4),
        sees([at(3, noX), at(4, noX, deletion(y.key))], {after: 2}),
      ],
    ],
    ['swapped events', 'reordered', false, [...lost, write(y, 2), sees([at(2, y), at(1, x)])]],
    ['a reused revision', 'reordered', true, [write(other, 2), FAULT, write(x, 1), sees([at(2, other), at(1, x)])]],
    ['another revision', 'moved', false, [...lost, sees([at(2, x)])]],
    ['a read without the lost write', 'lost', true, [...lost, reads(1)]],
    ['one without a later write', 'lost', false, [...lost, write(y, 2), reads(2, x)]],
    ['one without both', 'lost', false, [...lost, write(y, 2), reads(2)]],
    ['one with only the later write', 'wrong', true, [...lost, write(y, 2), reads(2, y)]],
    ['one with an overwritten value', 'lost', true, [write(x, 1), write(x2, 2), FAULT, reads(2, x)]],
    ['half a transaction', 'wrong', false, [transact(1), FAULT, reads(1, x)]],
    ['a read from the future', 'wrong', false, [...lost, write(y, 2), reads(1, x, y)]],
    ['a read before its revision was reused', 'lost', true, [write(other, 1), reads(1), FAULT, write(x, 1)]],
    ['a lost lease', 'lost', true, [write(x, 1, '7'), FAULT, revoke({})]],
    ['a later lease', 'lost', false, [...lost, write(y, 2, '7'), revoke({})]],
  ])('after a permitted loss, %s is %s, and explained: %s', (_, kind, isExplained, steps) => {
    const atMs = 10 * steps.indexOf(FAULT)
    const faults = {
      ...effectsOf(evidence({}), about),
      lossPeriods: ({write, missedBy, lastSeenBy}: LostWrite) =>
        write.endedAtMs < atMs && atMs < missedBy.endedAtMs && (lastSeenBy?.invokedAtMs ?? 0) < atMs
          ? [{fromMs: atMs, toMs: atMs}]
          : [],
    }
    const {anomalies} = checkWatches(callsOf(steps) as never, about, faults)
    const found = anomalies.filter(anomaly => anomaly.kind === kind)
    expect(found.map(({lost = []}) => lost.length > 0)).toEqual([isExplained])
  })
})
