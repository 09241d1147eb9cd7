import {describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import type {Call} from '../../../src/checks/evidence.ts'
import type {LostWrite} from '../../../src/checks/promise/lost-write.ts'
import {effectsOf} from '../../../src/workloads/calls/workload-check.ts'
import type {KeyChange, WatchEvent} from '../../../src/workloads/watch/client.ts'
import {watch} from '../../../src/workloads/watch/index.ts'
import {about, evidence} from '../../checks/evidence.ts'
import {verdictOf} from '../calls/run-workload.ts'
import {simulate} from './simulated-history.ts'

type Step = [f: string, request: object, value: object | 'info' | 'fail', node?: number]
type Outcome = number | 'info' | 'fail'

const put = (name: string, value: string): KeyChange => ({key: `b.shared.${name}.k`, value, bytes: 2})
const [x1, x2, y1, y2] = [put('x', 'x1'), put('x', 'x2'), put('y', 'y1'), put('y', 'y2')]
const [noX, noY] = [x1, y1].map(({key}) => ({key, value: null, bytes: 0}))
const marker = {key: 'b.a.final.marker', value: 'final', bytes: 5}

const outcome = (revision: Outcome) => (typeof revision === 'number' ? {revision} : revision)
const write = (change: KeyChange, revision: Outcome, lease?: string): Step => [
  'write',
  {change, lease},
  outcome(revision),
]
const transact = (revision: Outcome, ...changes: KeyChange[]): Step => ['transact', {changes}, outcome(revision)]
const clear = (revision: Outcome): Step => ['deleteRange', {prefix: 'b.shared.'}, outcome(revision)]
const grant: Step = ['grantLease', {}, {lease: '7'}]
const revoke = (value: object | 'info'): Step => ['revokeLease', {lease: '7'}, value]
const compact = (revision: number): Step => ['compact', {revision}, {}]
const at = (revision: number, ...changes: KeyChange[]) => changes.map(change => ({...change, revision}))
const watching = (request: object, value: Step[2]): Step => [
  'watch',
  {watcher: 'w', prefix: 'b.', after: 0, ...request},
  value,
]
/** A number is a progress notice. */
const sees = (received: Array<WatchEvent[] | number>, request: object = {}): Step => {
  const eventsIn = (some: typeof received) => some.flatMap(one => (typeof one === 'number' ? [] : one))
  const notices = received.flatMap((one, n) =>
    typeof one === 'number' ? {revision: one, afterEvents: eventsIn(received.slice(0, n)).length} : [],
  )
  return watching(request, {events: eventsIn(received), notices})
}
const reads = (revision: number, ...entries: KeyChange[]): Step => ['read', {prefix: 'b.'}, {revision, entries}]
const on = (node: number, [f, request, value]: Step): Step => [f, request, value, node]
const other = {watcher: 'v'}
const mirrored = {watcher: 'm', mirror: 'm'}
const three = [write(x1, 1), write(y1, 2), write(x2, 3)]
const deleted = [write(x1, 1), write(noX, 2), write(y1, 3), write(y2, 4), sees([at(2, noX)], {...other, after: 1})]

/** One call every 10 ms, on node 1 by default. The final read begins with the marker. */
function callsOf(steps: Step[]): Call[] {
  const finalFrom = steps.findIndex(([, request]) => 'change' in request && request.change === marker)
  return steps.map(([f, request, value, node = 1], n) => ({
    workload: 'watch',
    process: 'p',
    number: n + 1,
    node,
    f,
    request: {bucket: 'b', ...request},
    ...(typeof value === 'string' ? {result: value} : {result: 'ok', value}),
    invokedAtMs: 10 * n,
    endedAtMs: 10 * n + 1,
    final: (finalFrom >= 0 && n >= finalFrom) || undefined,
  }))
}

const noFaults = effectsOf(evidence({}), about)
const anomaliesOf = (steps: Step[], faults = noFaults) => watch.check(callsOf(steps) as never, about, faults).anomalies
const expectKinds = (_: string, kinds: string[], steps: Step[]) =>
  expect(anomaliesOf(steps).map(({kind}) => kind)).toEqual(kinds)

describe('a revision has one content', () => {
  it.each<[string, string[], Step[]]>([
    ['nodes that agree', [], [...three, sees([at(1, x1), at(2, y1)]), on(2, sees([at(1, x1), at(2, y1)], other))]],
    ['a value at two revisions', ['diverged'], [write(x1, 1), on(2, sees([at(2, x1)]))]],
    ['two writes at one revision', ['diverged'], [write(x1, 'info'), write(y1, 1), on(2, sees([at(1, x1)]))]],
    ['a put and a deletion at one', ['diverged'], [write(noX, 'info'), write(y1, 1), on(2, sees([at(1, noX)]))]],
    [
      'a response to a deletion with that of a put',
      ['diverged'],
      [write(x1, 1), on(2, write(y1, 3)), clear(3), sees([at(1, x1), at(2, noX)])],
    ],
    ['a deletion without effect', [], [write(y1, 1), write(noX, 1), sees([at(1, y1)])]],
    ['a transaction in one revision', [], [transact(1, x1, noY), sees([at(1, x1, noY)])]],
    ['one in consecutive revisions', [], [transact(2, noY, x1), sees([at(1, noY), at(2, x1)])]],
    [
      'watchers that disagree on one without a response',
      ['diverged'],
      [transact('info', x1, y1), sees([at(1, x1)]), on(2, sees([at(2, x1)], other))],
    ],
    [
      'watchers that disagree on such a deletion',
      ['diverged'],
      [write(noX, 'info'), sees([at(1, noX)]), on(2, sees([at(2, noX)], other))],
    ],
    ['one value in two keys', [], [write(x1, 1), write(put('y', 'x1'), 2), sees([at(1, x1), at(2, put('y', 'x1'))])]],
    ['a value that nobody wrote', ['unexpected'], [sees([at(1, x1)])]],
    ['a shortened value', ['unexpected'], [write({...x1, bytes: 9}, 1), sees([at(1, x1)])]],
    ['a deletion that nobody made', ['unexpected'], [write(noY, 2), sees([at(2, noX)])]],
    [
      'one of a deleted key',
      ['unexpected'],
      [...deleted.slice(0, 2), clear(3), sees([at(1, x1), at(2, noX), at(3, noX)])],
    ],
    ['one with an unknown outcome', [], [write(x1, 1), clear('info'), sees([at(1, x1), at(2, noX)])]],
    ['one by a revocation', [], [write(x1, 1, '7'), revoke({revision: 2}), sees([at(1, x1), at(2, noX)])]],
    [
      'one of a key without that lease',
      ['unexpected'],
      [write(x1, 1), revoke({revision: 2}), sees([at(1, x1), at(2, noX)])],
    ],
    ['a refused write in an event', ['refused'], [write(x1, 'fail'), sees([at(1, x1)])]],
    ['one in a read', ['refused'], [transact('fail', x1, y1), reads(1, x1, y1)]],
    [
      'a marker that was written twice',
      [],
      [write(marker, 'info'), write(marker, 2), sees([at(1, marker), at(2, marker)])],
    ],
  ])('%s: %j', expectKinds)
})

describe('revisions follow real time', () => {
  it.each<[string, string[], Step[]]>([
    ['a write below an earlier one', ['reused'], [write(x1, 2), write(y1, 1)]],
    ['one at the revision of an earlier read', ['reused'], [reads(1), write(y1, 1)]],
    ['one that only an event shows', ['reused'], [write(x1, 2), write(y1, 'info'), sees([at(1, y1)])]],
    ['one that only a read shows', ['reused'], [write(x1, 2), write(y1, 'info'), reads(1, y1)]],
    ['a deletion below an earlier write', ['reused'], [write(x1, 2), write(noY, 1)]],
    ['a repeated marker', ['reused'], [write(x1, 2), write(marker, 'info'), write(marker, 2)]],
    ['one that takes effect late', [], [write(y1, 'info'), write(x1, 1), sees([at(1, x1), at(2, y1)])]],
    ['a read of a node that lags', [], [...three, on(2, reads(1, x1))]],
  ])('%s: %j', expectKinds)
})

describe('a read has the state of its revision', () => {
  const revokedTwice = [grant, write(x1, 1, '7'), revoke('info'), revoke({}), write(marker, 3)]
  const covered = sees([at(1, x1), at(3, y1)])
  it.each<[string, string[], Step[]]>([
    ['each revision', [], [...three, reads(1, x1), reads(2, x1, y1), reads(3, x2, y1)]],
    ['an overwritten value', ['lost'], [...three, reads(3, x1, y1)]],
    ['a missing key', ['lost'], [...three, reads(3, x2)]],
    ['a deleted key', [], [...three, write(noY, 4), reads(4, x2)]],
    ['one that is deleted later', ['lost'], [...three, write(noY, 4), reads(3, x2)]],
    ['one that may be deleted', [], [write(x1, 1), clear('info'), reads(2)]],
    ['one that a watcher shows not to be', ['lost'], [write(x1, 1), clear('info'), write(y1, 3), covered, reads(2)]],
    ['a key that outlives its deletion', ['lost'], [write(x1, 1), clear(2), reads(2, x1)]],
    ['one that outlives its lease', ['lost'], [write(x1, 1, '7'), revoke({revision: 2}), reads(2, x1)]],
    ['one that has left its lease', [], [write(x1, 1, '7'), write(x2, 2), revoke({revision: 3}), reads(3, x2)]],
    ['a forgotten lease', ['lost'], [grant, revoke({})]],
    ['a repeated revocation', [], [...revokedTwice, reads(3, marker)]],
    ['one without effect', ['lost'], [...revokedTwice, reads(3, x1, marker)]],
    ['half a transaction', ['wrong'], [transact('info', x1, y1), reads(5, x1)]],
    ['one without its overwrite', ['wrong'], [write(x1, 1), transact('info', x2, y1), reads(5, x1, y1)]],
    ['one without its deletion', ['wrong'], [write(x1, 1), transact('info', noX, y1), reads(5, x1, y1)]],
    ['half a range deletion', ['lost'], [write(x1, 1), write(y1, 2), clear('info'), reads(5, x1)]],
    ['a late transaction', [], [transact('info', x1, y1), reads(5), reads(6, x1, y1), reads(4)]],
    ['one that is undone', ['lost'], [transact('info', x1, y1), reads(5, x1, y1), reads(6)]],
    ['a deletion that is undone', ['lost'], [write(x1, 1), clear('info'), reads(5), reads(6, x1)]],
    ['a later value', ['wrong'], [...three, reads(2, x2, y1)]],
    ['another revision', ['wrong'], [['read', {prefix: 'b.', at: 1}, {revision: 2, entries: []}]]],
    ['nodes that differ', ['diverged'], [write(x1, 'info'), reads(5), on(2, reads(5, x1))]],
    ['at two revisions', [], [write(x1, 'info'), reads(5), on(2, reads(6, x1))]],
  ])('%s: %j', expectKinds)
})

describe('a subscription', () => {
  const broken = watching({after: 3}, 'info')
  const all = sees([at(1, x1), at(2, y1), at(3, x2)])
  it.each<[string, string[], Step[]]>([
    ['skips a write', ['gap'], [...three, sees([at(1, x1), at(3, x2)])]],
    ['skips it when it resumes', ['gap'], [...three, sees([at(1, x1)]), sees([at(3, x2)], {after: 1})]],
    ['skips a deletion that nobody receives', ['gap'], [...deleted.slice(0, 3), sees([at(1, x1), at(3, y1)])]],
    ['skips one of a range', ['gap'], [write(x1, 1), clear(2), write(y1, 3), sees([at(3, y1)], {after: 1})]],
    [
      'skips one of a revocation',
      ['gap'],
      [write(x1, 1, '7'), revoke({revision: 2}), write(y1, 3), sees([at(1, x1), at(3, y1)])],
    ],
    [
      'skips half a range deletion without a response',
      ['gap'],
      [write(x1, 1), write(y1, 2), clear('info'), write(x2, 4), sees([at(1, x1), at(2, y1), at(3, noX), at(4, x2)])],
    ],
    ['lacks a write without a response', [], [write(x1, 'info'), write(y1, 2), sees([at(2, y1)])]],
    [
      'lacks one that another has received',
      ['gap'],
      [write(x1, 'info'), write(y1, 2), sees([at(2, y1)]), sees([at(1, x1)], other)],
    ],
    ['lacks one that a read has', ['gap'], [write(x1, 'info'), write(y1, 2), sees([at(2, y1)]), reads(1, x1)]],
    ['of a mirror skips a write', ['gap'], [...three, sees([at(1, x1), at(3, x2)], mirrored)]],
    ['skips a write outside its filter', [], [...three, sees([at(1, x1), at(3, x2)], {prefix: 'b.shared.x.'})]],
    ['ignores its filter', ['unexpected'], [write(y1, 1), sees([at(1, y1)], {prefix: 'b.shared.x.'})]],
    ['skips what another has received', ['gap'], [...deleted, sees([at(1, x1), at(3, y1)])]],
    ['skips half a transaction', ['gap'], [transact('info', x1, y1), write(x2, 2), sees([at(1, x1), at(2, x2)])]],
    [
      'has it in consecutive revisions',
      [],
      [transact('info', x1, y1), write(x2, 3), sees([at(1, x1), at(2, y1), at(3, x2)])],
    ],
    ['has half of one so far', [], [transact(1, x1, y1), sees([at(1, x1)])]],
    ['begins later', [], [...three, sees([at(3, x2)], {after: 2})]],
    ['is compacted', [], [...three, watching({}, {oldest: 3}), sees([at(3, x2)], {after: 2})]],
    ['skips the compacted revision', ['gap-at-compaction'], [...deleted, compact(2), sees([at(3, y1)], {after: 1})]],
    [
      'skips the one that ended it',
      ['gap-at-compaction'],
      [...three, watching({}, {oldest: 2}), sees([at(3, x2)], {after: 1})],
    ],
    ['skips more than that', ['gap'], [...deleted, compact(2), sees([at(4, y2)], {after: 1})]],
    ['receives an event from before its start', ['early'], [...three, sees([at(3, x2)], {after: 9})]],
    ['does so when it is opened again', ['early'], [...three, all, broken, sees([at(3, x2)], {after: 3})]],
    ['goes back', ['duplicate'], [...three, all, sees([at(2, y1), at(3, x2)], {after: 3})]],
    ['swaps events', ['reordered'], [...three, sees([at(2, y1), at(1, x1)])]],
    ['gets notices in order', [], [...three, sees([0, at(1, x1), 1, at(2, y1), at(3, x2), 7])]],
    ['gets a notice before its events', ['progress-ahead'], [...three, sees([at(1, x1), 2, at(2, y1)])]],
    ['ends after such a notice', ['progress-ahead'], [...three, sees([at(1, x1), 2])]],
    ['gets a notice after a gap', ['gap'], [...three, sees([at(1, x1), 2, at(3, x2)])]],
    ['gets a notice before its start', ['progress-behind'], [sees([3], {after: 9})]],
    ['gets one below its events', ['progress-behind'], [...three, sees([at(1, x1), at(2, y1), 1])]],
    ['is silent', ['stalled'], [write(x1, 1), sees([], {isOverdue: true})]],
    ['is only late', [], [write(x1, 1), sees([at(1, x1)], {isOverdue: true})]],
  ])('%s: %j', expectKinds)
})

describe('one cause is one anomaly', () => {
  const behind = [write(y1, 2), on(2, write(x2, 2)), on(2, sees([at(1, y1), at(2, x2)])), on(2, reads(2, x2))]
  it.each<[string, string[], Step[]]>([
    ['a node that lacks a write', ['diverged'], [write(x1, 1), ...behind]],
    ['one that has refused it', ['refused'], [on(2, write(x1, 'fail')), sees([at(1, x1)], other), ...behind]],
    ['a single node that goes back', ['reused'], [write(x1, 1), write(y1, 1), reads(1, y1)]],
    [
      'an earlier mistake of a subscription',
      ['diverged', 'duplicate'],
      [write(x1, 1), sees([at(1, x1), at(1, x1)]), write(y1, 5), on(2, sees([at(6, y1)], {...other, after: 5}))],
    ],
  ])('%s: %j', expectKinds)
})

describe('a permitted loss', () => {
  const FAULT: Step = ['defragment', {}, {}]
  const lost = [write(x1, 1), FAULT]
  it.each<[string, string[], Step[]]>([
    ['explains its gap', [], [...lost, write(y1, 2), sees([at(2, y1)])]],
    ['explains a reused revision', [], [...lost, write(y1, 1), on(2, sees([at(1, y1)])), reads(1, y1)]],
    [
      'explains what a watcher misses for that',
      [],
      [write(x1, 1), sees([at(1, x1)]), FAULT, write(y1, 1), write(y2, 2), sees([at(2, y2)], {after: 1})],
    ],
    ['explains a lost deletion', [], [write(x1, 1), clear(2), FAULT, reads(2, x1)]],
    ['explains a lost lease', [], [grant, FAULT, revoke({})]],
    ['explains a read without the lost write', [], [...lost, write(y1, 2), reads(2, y1)]],
    ['explains an overwritten value', [], [write(x1, 1), write(x2, 2), FAULT, reads(2, x1)]],
    ['explains a read before its revision was reused', [], [write(y1, 1), reads(1, y1), FAULT, write(x1, 1)]],
    ['explains a lower revision', [], [write(y1, 2), FAULT, write(x1, 1), sees([at(2, y1), at(1, x1)])]],
    [
      'explains that the deletion of a lost key has no event',
      [],
      [...lost, write(noX, 2), write(y1, 3), sees([at(3, y1)], {after: 1})],
    ],
    [
      'explains a deletion that is repeated',
      [],
      [write(x1, 1), write(noX, 2), FAULT, clear(3), sees([at(1, x1), at(2, noX), at(3, noX)])],
    ],
    [
      'explains what only an earlier subscription has received',
      [],
      [sees([], other), ...lost, write(y1, 2), sees([at(1, x1)], other), sees([at(2, y1)])],
    ],
    [
      'explains a write that only a mirror has',
      [],
      [write(y1, 'info'), FAULT, write(x1, 1), write(x2, 2), write(marker, 3), sees([at(1, y1), at(2, x2)], mirrored)],
    ],
    [
      'hides no write that a later subscription has',
      ['gap'],
      [...lost, write(y1, 2), sees([at(1, x1)], other), sees([at(2, y1)])],
    ],
    ['hides no key that outlives a later deletion', ['lost'], [...lost, clear(2), reads(2, x1)]],
    ['hides no half transaction', ['wrong'], [transact(1, x1, y1), FAULT, reads(1, x1)]],
    ['hides no read from the future', ['wrong'], [...lost, write(y1, 2), reads(1, x1, y1)]],
    ['hides no swapped events', ['reordered'], [...lost, write(y1, 2), sees([at(2, y1), at(1, x1)])]],
    ['hides no later lease', ['lost'], [...lost, grant, revoke({})]],
    ['hides no later gap', ['gap'], [...lost, write(y1, 1), write(y2, 2), write(x2, 3), sees([at(1, y1), at(3, x2)])]],
    [
      'explains a copy that is discarded later',
      [],
      [...lost, sees([at(1, x1)], other), write(y1, 1), sees([at(1, y1)])],
    ],
    [
      'hides no survivor',
      ['gap'],
      [...lost, write(y1, 2), sees([at(2, y1)]), write(marker, 3), sees([at(1, x1)], other)],
    ],
    [
      'hides no replicas that end with different contents',
      ['diverged'],
      [
        write(x1, 1),
        write(x2, 2),
        FAULT,
        on(3, write(y1, 1)),
        write(marker, 3),
        sees([at(1, x1)]),
        on(2, sees([at(1, y1)], other)),
      ],
    ],
    ['hides no later loss', ['lost'], [...lost, write(y1, 2), reads(2, x1)]],
    ['hides none beside its own', ['lost'], [...lost, write(y1, 2), reads(2)]],
    ['hides no value at two revisions', ['diverged'], [...lost, on(2, sees([at(2, x1)]))]],
    ['hides no repeated event', ['duplicate'], [...lost, sees([at(1, x1), at(1, x1)])]],
    ['hides no refused write', ['refused'], [write(x1, 'fail'), FAULT, sees([at(1, x1)])]],
  ])('%s', (_, unexplained, steps) => {
    const atMs = 10 * steps.indexOf(FAULT)
    const lossPeriods = ({write, missedBy, lastSeenBy}: LostWrite) =>
      write.endedAtMs < atMs && atMs < missedBy.endedAtMs && (lastSeenBy?.invokedAtMs ?? 0) < atMs
        ? [{fromMs: atMs, toMs: atMs}]
        : []
    const anomalies = anomaliesOf(steps, {...noFaults, lossPeriods})
    expect(anomalies).not.toEqual([])
    expect(anomalies.flatMap(({kind, lost = []}) => (lost.length > 0 ? [] : kind))).toEqual(unexplained)
  })

  const permitting = (is: (loss: LostWrite) => boolean) => ({
    ...noFaults,
    lossPeriods: (loss: LostWrite) => (is(loss) ? [{fromMs: 0, toMs: 0}] : []),
  })

  it('of an overwrite does not explain that the key is gone', () => {
    const faults = permitting(({write}) => write.endedAtMs > 10)
    const anomalies = anomaliesOf([write(x1, 1), write(x2, 2), reads(2)], faults)
    expect(anomalies).toMatchObject([{kind: 'lost', lost: []}])
  })

  it.each([
    [mirrored, 1],
    [other, 0],
  ])('in a mirror explains a gap of %j by %i writes', (request, writes) => {
    const faults = permitting(({topic}) => topic === 'm')
    const [{lost}] = anomaliesOf([...three, sees([at(1, x1), at(3, x2)], request)], faults)
    expect(lost).toHaveLength(writes)
  })
})

describe('the final read', () => {
  const begun = [write(x1, 1), sees([at(1, x1)]), write(marker, 9)]
  const replay = sees([at(1, x1), at(9, marker)], other)
  const compacted = [watching(other, {oldest: 9}), sees([at(9, marker)], {...other, after: 8})]
  it.each<[string, string, Step[]]>([
    ['a whole replay', 'pass', [...begun, replay]],
    ['a part of one', 'unknown', [...begun, sees([at(1, x1)], other)]],
    ['one without a write', 'fail', [...begun, sees([at(9, marker)], other)]],
    ['one of a mirror', 'unknown', [...begun, sees([at(1, x1), at(9, marker)], mirrored)]],
    ['a compacted one', 'unknown', [...begun, ...compacted]],
    ['one with a read', 'pass', [...begun, ...compacted, reads(9, x1, marker)]],
    [
      'one with a read of some keys',
      'unknown',
      [...begun, ...compacted, ['read', {prefix: 'b.a.'}, {revision: 9, entries: [marker]}]],
    ],
    ['a node that stays behind', 'unknown', [...begun, replay, on(2, reads(1, x1))]],
    ['a node that lacks a key', 'fail', [...begun, replay, on(2, reads(9, marker))]],
    ['no marker', 'unknown', [...begun.slice(0, 2), write(marker, 'info')]],
  ])('%s gives %s', (_, result, steps) => {
    expect(verdictOf(watch, {calls: callsOf(steps)}).result).toBe(result)
  })
})

describe('random calls to a correct store', () => {
  it.each([
    {isConsecutive: false, isLossy: false},
    {isConsecutive: true, isLossy: false},
    {isConsecutive: false, isLossy: true},
    {isConsecutive: true, isLossy: true},
  ])('show nothing that a loss does not explain: %j', kind => {
    let explained = 0
    for (let seed = 1; seed <= 15; seed++) {
      const {calls, lossPeriods} = simulate(new SeededRandom(seed), kind)
      const {anomalies, unknown} = watch.check(calls as never, about, {...noFaults, lossPeriods})
      const unexplained = anomalies.filter(({lost = []}) => lost.length === 0).map(({text}) => text)
      expect({seed, unexplained, unknown}).toEqual({seed, unexplained: [], unknown: undefined})
      explained += anomalies.length
    }
    expect(explained > 0).toBe(kind.isLossy)
  })
})
