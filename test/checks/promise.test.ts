import {describe, expect, it} from 'vitest'
import {describeRemoved, removedBy} from '../../src/base/contracts/power-loss.ts'
import {describeAnomaly} from '../../src/checks/anomalies/index.ts'
import {asKnownAnomaly} from '../../src/checks/history/as-known.ts'
import {readHistory} from '../../src/checks/history.ts'
import {coordinatorPartition} from '../../src/checks/promise/coordinator-partition.ts'
import {Permissions} from '../../src/checks/promise/permissions.ts'
import {recordCounts, recordCountsLine} from '../../src/checks/record-counts.ts'
import {outcomeOf} from '../../src/checks/verdict.ts'
import {attachedContract} from '../../src/engines/attached/contract.ts'
import {nats} from '../../src/engines/built-in.ts'
import {contractOf} from '../../src/engines/index.ts'
import {lackedForSync, promiseOf, rulesUnder} from '../../src/run/promise.ts'
import {about, disk} from './evidence.ts'
import {Incident, KAFKA} from './incident.ts'

const ALL = [1, 2, 3]
const POWER = 'power loss'
const written = (replicas = ALL) => new Incident(replicas).send(10, 'a', 0)
const lost = (incident: Incident, of = KAFKA) => outcomeOf(incident.final(9_000, []).check('no-lost-write', of))

function attached(name?: 'kafka' | 'synced', runs?: 'kafka') {
  const contract = attachedContract(runs)
  const rules = rulesUnder(name, contract.rules)
  const lacked = lackedForSync(rules, {})
  return {
    ...about,
    engine: {...contract, rules},
    promise: promiseOf({name, rules, lacked, inSyncMin: 2, topicOrders: []}),
  }
}

describe('what happened', () => {
  it.each([
    'no-lost-write',
    'all-read-back',
    'nothing-vanished',
  ])('%s fails for a record that a consumer saw and the final read lacks', id => {
    const verdict = written().send(11, 'b', 1).read(12, ['a', 'b']).final(20, ['a']).check(id)
    expect(verdict).toMatchObject({result: 'fail', loss: {permitted: false}})
    expect(verdict.loss?.summary).toMatchSnapshot()
  })

  it('a record that was read but never acknowledged is lost too', () => {
    const incident = written().send(11, 'b', undefined, {result: 'info'}).read(12, ['a', 'b']).final(20, ['a'])
    expect(incident.check('nothing-vanished')).toMatchObject({result: 'fail', loss: {permitted: false}})
    expect(incident.check('nothing-vanished').loss?.summary).toMatchInlineSnapshot(
      `"LOST 1 read but never acknowledged"`,
    )
  })

  it('a topic that has vanished has lost all its records, and no power loss permits that', () => {
    const verdict = written().fault(20, POWER, ALL).final(30, [], {topicMissing: true}).check('no-lost-write')
    expect(verdict.result).toBe('fail')
    expect(verdict.seen).toMatchInlineSnapshot(
      `"1 time: record a was acknowledged at t/0 offset 0 and its topic no longer exists"`,
    )
  })

  it.each([-1, 1] as const)('is counted in the same way with acks=%i', acks => {
    const own = {acks, process: 'p'}
    const {evidence} = new Incident()
      .send(1, 'a', 1, own)
      .send(2, 'b', 0, own)
      .send(3, 'c', 3, own)
      .final(9, ['b', 'a', 'a'])
    const counts = recordCounts(evidence.history)
    expect(counts).toMatchObject({acknowledged: 3, lost: 1, duplicated: 1, reordered: 1})
    expect(recordCountsLine(counts)).toMatchSnapshot()
    expect(counts.examples).toHaveLength(3)
  })

  it('no zero is claimed for the order and duplicates of an engine without a log', () => {
    const {history} = written().final(11, ['a']).evidence
    expect(recordCountsLine(recordCounts(history, {offsets: 'no log'}))).toMatchInlineSnapshot(
      `"1 acknowledged: 0 lost"`,
    )
  })

  it('no zero is claimed without a final read', () => {
    const {evidence} = written().read(11, ['a'])
    expect(recordCountsLine(recordCounts(evidence.history))).toMatchInlineSnapshot(`"1 acknowledged: 1 not read back"`)
  })

  it('the newest of two final reads counts', () => {
    expect(written().final(11, ['a']).final(12, [], {reassigned: true}).check('no-lost-write').result).toBe('fail')
  })
})

describe('the loss of an acks=all record on an engine that does not fsync', () => {
  it('is permitted when every replica lost its power, and names the setting', () => {
    expect(written().fault(20, POWER, ALL).final(30, []).check('no-lost-write')).toMatchObject({
      result: 'not applicable',
      loss: {permitted: true},
      because: expect.stringContaining('flush.messages=1'),
    })
  })

  const shrunk = () =>
    new Incident()
      .fault(1, 'kill', [3])
      .reports(3, 1, {isr: [1, 2]})
      .send(10, 'a', 0)
  it.each([
    ['both of its two replicas lost power', 'lost', written([1, 2]).fault(20, POWER, [1, 2])],
    ['one replica and a node without a replica did', 'fail', written([1, 2]).fault(20, POWER, [1, 3])],
    ['a third in-sync replica kept its power', 'fail', written().fault(20, POWER, [1, 2])],
    ['the third replica was outside the ISR', 'lost', shrunk().fault(20, POWER, [1, 2])],
    ['it had rejoined the ISR by then', 'fail', shrunk().reports(15, 1, {}).fault(20, POWER, [1, 2])],
    [
      'it was killed after the ack',
      'fail',
      written()
        .fault(11, 'kill', [3])
        .reports(12, 1, {isr: [1, 2]})
        .fault(20, POWER, [1, 2]),
    ],
    [
      'the second lost power before the first had rejoined',
      'lost',
      written([1, 2]).fault(20, POWER, [1]).fault(3_600, POWER, [2]),
    ],
    [
      'the first had rejoined',
      'fail',
      written([1, 2]).fault(20, POWER, [1]).reports(30, 1, {leader: 2}).fault(3_600, POWER, [2]),
    ],
    ['all were only killed', 'fail', written().fault(20, 'kill', ALL)],
    ['the power was lost before the ack', 'fail', written().fault(9, POWER, ALL)],
    ['the fault did not take effect', 'fail', written().fault(20, POWER, ALL, {landed: false})],
    ['its offset had been used again before the fault', 'fail', written().send(15, 'b', 0).fault(20, POWER, ALL)],
  ])('when %s: %s', (_, outcome, incident) => expect(lost(incident)).toBe(outcome))

  it('separate power losses do not add up when the ISR was never observed', () => {
    const incident = written().fault(20, POWER, [1]).fault(3_600, POWER, [2, 3])
    incident.evidence.readings = []
    expect(lost(incident)).toBe('fail')
  })

  it.each([
    ['the embedded broker', 'fail', about],
    ['an unknown attached broker', 'fail', attached()],
    ['that broker with --promise kafka', 'lost', attached('kafka')],
    ['attached Kafka', 'lost', attached(undefined, 'kafka')],
    ['Kafka with --promise synced', 'fail', attached('synced', 'kafka')],
    ['a topic with flush.messages=1', 'fail', {...KAFKA, promise: {unsynced: {setting: '', exceptTopics: ['t']}}}],
  ])('after all lost power, on %s: %s', (_, outcome, of) => {
    expect(lost(written().fault(20, POWER, ALL), of)).toBe(outcome)
  })

  it('one forbidden loss fails, however many permitted ones come before it', () => {
    const incident = new Incident()
    for (let n = 0; n < 1_500; n++) incident.send(1, `v${n}`, n)
    const {loss, result} = incident.fault(2, POWER, ALL).send(3, 'late', 1_500).final(4, []).check('no-lost-write')
    expect([result, loss?.summary]).toEqual(['fail', 'LOST 1,501 of 1,501 (1,500 of them permitted)'])
  })

  it.each([
    ['one-record-per-offset', {}],
    ['order-kept', {process: 'p1'}],
    ['no-duplicate', {process: 'p1', idempotent: true, result: 'info', error: 'OUT_OF_ORDER_SEQUENCE_NUMBER'}],
  ] as const)('%s permits what follows from it only across the power loss', (id, second) => {
    const result = (at: number) =>
      new Incident()
        .send(10, 'a', 0, {idempotent: true})
        .fault(at, POWER, ALL)
        .send(30, 'b', 0, second)
        .final(50, ['b'])
        .check(id).result
    expect([5, 20, 40].map(result)).toEqual(['fail', 'not applicable', 'fail'])
  })

  const struck = () => written().fault(20, POWER, ALL)
  it.each([
    ['the loss of a record that was read afterwards', 'no-lost-write', struck().read(25, ['a']).final(30, [])],
    ['a partition that stays unreadable', 'no-lost-write', struck().final(30, [], {unreadable: 'for 60 s'})],
    ['a record at another offset', 'no-duplicate', struck().send(25, 'b', 0).final(30, ['b', 'a'])],
    ['a reused offset without a loss', 'order-kept', struck().send(25, 'b', 0, {process: 'p1'}).final(30, ['a'])],
    [
      'a stale end without a loss',
      'real-time-order',
      struck().did(90, {do: 'list', highWatermark: 0}).final(99, ['a']),
    ],
  ])('does not permit %s', (_, id, incident) => expect(incident.check(id).result).toBe('fail'))

  it.each([
    [[1], 'unknown'],
    [ALL, 'lost'],
  ])('of a single replica on an unknown node, after a power loss on %j: %s', (nodes, outcome) => {
    const incident = written().fault(20, POWER, nodes)
    incident.evidence.readings = []
    expect(lost(incident, {...KAFKA, replicas: 1})).toBe(outcome)
  })

  it('does not permit a duplicate in the final log', () => {
    expect(written().fault(20, POWER, ALL).final(30, ['a', 'a']).check('no-duplicate').result).toBe('fail')
  })

  it('on the disks, only replicas that lost their power may lack it', () => {
    const outcome = (nodes: number[]) => {
      const incident = written().fault(20, POWER, nodes)
      incident.evidence.disks = ALL.map(node => disk(node, {copiedAtMs: 30_000}))
      return outcomeOf(incident.check('acknowledged-on-quorum'))
    }
    expect([ALL, [1, 2], [1]].map(outcome)).toEqual(['lost', 'fail', 'fail'])
  })
})

describe('a power loss excuses only what it could have removed', () => {
  /** For each node: the age in seconds of the oldest change that it lost, or null if it lost none. */
  const removing = (...ages: Array<number | null>) => ({
    removed: ages.map((age, i) =>
      removedBy(i + 1, [
        {
          path: 'log',
          what: 'bytes',
          bytes: age === null ? 0 : 9,
          preallocated: 4_096,
          ageMs: (age ?? 30) * 1_000,
        },
      ]),
    ),
  })
  const RAFT = {...KAFKA, promise: {unsynced: KAFKA.promise?.unsynced}}
  const restarted = (at: number) => new Incident().fault(1, 'kill', [3]).send(10, 'a', 0).reports(at, 3, {})

  it.each([
    ['it removed only preallocated space', 'fail', 'fail', written().fault(11, POWER, ALL, removing(null, null, null))],
    ['it reached back to the record', 'lost', 'lost', written().fault(35, POWER, ALL, removing(26, 26, 26))],
    ['the record is older', 'fail', 'fail', written().fault(7_200, POWER, ALL, removing(30, 30, 30))],
    ['the record was fsynced since', 'fail', 'fail', written().fault(20, POWER, ALL, removing(1, 1, 1))],
    ['only one replica lost it', 'lost', 'fail', written().fault(20, POWER, ALL, removing(11, null, 1))],
    [
      'one lost it, and others may have lagged',
      'lost',
      'lost',
      written().fault(11, POWER, ALL, removing(2, null, null)),
    ],
    ['a replica had just fetched it', 'lost', 'fail', restarted(95).fault(100, POWER, ALL, removing(1, 1, 5))],
    ['that replica had fetched it long ago', 'fail', 'fail', restarted(20).fault(100, POWER, ALL, removing(1, 1, 5))],
    ['a released version did not record what it removed', 'lost', 'lost', written().fault(7_200, POWER, ALL)],
  ])('%s: %s with an ISR, %s with a majority', (_, withIsr, withMajority, incident) => {
    expect([lost(incident), outcomeOf(incident.check('no-lost-write', RAFT))]).toEqual([withIsr, withMajority])
  })

  it('says what was removed, apart from preallocated space', () => {
    expect(describeRemoved(removing(null).removed)).toMatchInlineSnapshot(
      `"the power loss removed no data (not counting 4,096 preallocated bytes)"`,
    )
    expect(describeRemoved(removing(null, 1, 2).removed)).toMatchInlineSnapshot(
      `"3 power losses removed 18 bytes on n2 n3, most in log (not counting 12,288 preallocated bytes)"`,
    )
  })
})

it('a record on a majority of the disks may be lost only when a majority is wiped', () => {
  expect([[1], [1, 2]].map(nodes => lost(written().fault(20, 'wipe', nodes), about))).toEqual(['fail', 'lost'])
})

describe('the loss of an acks=1 record', () => {
  const unsafe = (replicas = ALL) => new Incident(replicas).send(10, 'a', 0, {acks: 1})
  it.each([
    ['its leader was cut off', 'lost', unsafe().fault(5, 'partition', [1])],
    ['that cut had been healed', 'fail', unsafe().fault(1, 'partition', [1], {healedAtMs: 9_000})],
    ['its leader was killed soon after', 'lost', unsafe().fault(29, 'kill', [1])],
    ['its leader was killed long after', 'fail', unsafe().fault(31, 'kill', [1])],
    ['a follower was killed', 'fail', unsafe().fault(11, 'kill', [2])],
    ['a consumer had seen it', 'fail', unsafe().read(11, ['a']).fault(12, 'kill', [1])],
    ['there is no other replica to take over', 'fail', unsafe([1]).fault(11, 'kill', [1])],
    ['nothing happened', 'fail', unsafe()],
    ['the leader changed without a fault', 'unknown', unsafe().reports(11, 1, {leader: 2, epoch: 1})],
  ])('when %s: %s', (_, outcome, incident) => expect(lost(incident)).toBe(outcome))

  it('fails with --promise synced', () => {
    expect(lost(unsafe().fault(11, 'kill', [1]), attached('synced', 'kafka'))).toBe('fail')
  })
})

/** Each exception passes on Kafka only inside its limit, and never on a broker that does not declare it. */
function exception(id: string, cases: Array<[string, 'pass' | 'fail', Incident]>) {
  it.each(cases)('%s: %s', (_, result, incident) => {
    expect(incident.check(id).result).toBe(result)
    expect([about, attached()].map(of => incident.check(id, of).result)).toEqual(['fail', 'fail'])
  })
}

const elected = {leader: 2, epoch: 1}

describe('a high watermark that falls', () => {
  const seen = () => written().read(11, ['a'])
  const falls = (incident: Incident, at: number) => incident.read(at, []).final(100, ['a'])
  exception('real-time-order', [
    ['without a fault', 'fail', falls(seen(), 30)],
    ['after a follower was killed', 'fail', falls(seen().fault(20, 'kill', [2]), 21)],
    ['19 s after an election', 'pass', falls(seen().reports(20, 2, elected), 39)],
    ['21 s after it', 'fail', falls(seen().reports(20, 2, elected), 41)],
    ['21 s after it, below the minimum ISR', 'pass', falls(seen().reports(20, 2, {...elected, isr: [2]}), 41)],
    ['after the former leader still reported it', 'pass', falls(seen().reports(20, 2, elected).read(21, ['a']), 22)],
    ['21 s after an election, despite that', 'fail', falls(seen().reports(20, 2, elected).read(21, ['a']), 41)],
    ['after the new leader had caught up', 'fail', falls(seen().reports(20, 2, elected).read(23, ['a']), 24)],
    ['while the former leader is cut off', 'pass', falls(seen().fault(5, 'partition', [1]), 60)],
    ['after that cut has ended', 'fail', falls(seen().fault(5, 'partition', [1], {forMs: 2_000}), 60)],
  ])
})

describe('a record above the high watermark of its own response', () => {
  const above = () => written().read(10, ['a'], {highWatermark: 0})
  exception('real-time-order', [
    ['when the next response shows it committed', 'pass', above().final(20, ['a'])],
    ['when the next one does not', 'fail', above().read(11, []).final(20, ['a'])],
  ])
})

describe('deleted records that return', () => {
  const deleted = () => written().send(11, 'b', 1).did(20, {do: 'delete', offset: 1, logStart: 1})
  const returns = (incident: Incident) => incident.final(100, ['a', 'b'])
  exception('real-time-order', [
    ['without a fault', 'fail', returns(deleted())],
    ['when all replicas crashed 59 s later', 'pass', returns(deleted().fault(79, 'kill', ALL))],
    ['61 s later', 'fail', returns(deleted().fault(81, 'kill', ALL))],
    ['when one in-sync replica lived on', 'fail', returns(deleted().fault(21, 'kill', [1, 2]))],
    ['when all were shut down cleanly', 'fail', returns(deleted().fault(21, 'stop', ALL))],
  ])

  it.each([
    ['300000', 0, 81, 'pass'],
    ['2000', 0, 30, 'pass'],
    ['2000', 0, 32, 'fail'],
    ['2000', 15, 45, 'pass'],
  ])('with a checkpoint every %s ms, a start at %i s and a crash at %i s: %s', (every, start, crash, result) => {
    const settings = {'log.flush.start.offset.checkpoint.interval.ms': every}
    const promise = promiseOf({
      name: undefined,
      rules: attached('kafka').engine.rules,
      lacked: undefined,
      inSyncMin: 2,
      topicOrders: [],
      settings,
    })
    const incident = returns(deleted().reports(start, 2, {}).fault(crash, 'kill', ALL))
    expect(incident.check('real-time-order', {...KAFKA, promise}).result).toBe(result)
  })
})

describe('a group offset that is missing for a while', () => {
  const group = 'g'
  const committed = () => written().did(11, {do: 'commit', group, offset: 1})
  const stale = (incident: Incident, at: number, stable?: true) =>
    incident
      .did(at, {do: 'committed', group, stable})
      .did(90, {do: 'commit', group, offset: 2})
      .did(91, {do: 'committed', group, offset: 2})
  exception('group-offsets-kept', [
    ['without a fault', 'fail', stale(committed(), 21)],
    ['19 s after its coordinator moved', 'pass', stale(committed().reports(20, 2, elected), 39)],
    ['21 s after that', 'fail', stale(committed().reports(20, 2, elected), 41)],
    ['when the new coordinator took that commit', 'fail', stale(committed().reports(5, 2, elected), 12)],
    ['after another broker was killed', 'fail', stale(committed().fault(20, 'kill', [3]), 21)],
    ['after its coordinator was killed', 'pass', stale(committed().fault(20, 'kill', [1]), 21)],
    ['after that, with RequireStable', 'fail', stale(committed().fault(20, 'kill', [1]), 21, true)],
    [
      'with RequireStable while the former one is isolated',
      'pass',
      stale(committed().fault(20, 'partition', [1]), 21, true),
    ],
    ['and until the end', 'fail', committed().reports(20, 2, elected).did(21, {do: 'committed', group})],
  ])

  it('is shown as lost after all replicas lost their power', () => {
    expect(stale(committed().fault(20, POWER, ALL), 21).check('group-offsets-kept').loss?.summary).toMatch(/^LOST /)
  })

  it("is looked for in the partition that Java's hash gives", () => {
    // The hash codes are 97, -1008770331 and Integer.MIN_VALUE.
    expect(['a', 'orders', 'polygenelubricants'].map(name => coordinatorPartition(name, 50))).toEqual([47, 31, 0])
  })
})

describe('the offset of a commit without a response, followed by the last commit', () => {
  const group = 'g'
  const unanswered = {do: 'commit', group, offset: 1, result: 'info'} as const
  const last = {do: 'commit', group, offset: 2} as const
  const older = () => written().did(11, unanswered).did(12, last)
  const newer = () => written().did(11, last).did(12, unanswered)
  const fetched = (incident: Incident, first: number, second: number) =>
    incident.did(first, {do: 'committed', group, offset: 1}).did(second, {do: 'committed', group, offset: 2})
  exception('group-offsets-kept', [
    ['an older commit, without a fault', 'fail', fetched(older(), 25, 26)],
    ['an older commit, 5 s after the coordinator moved', 'pass', fetched(older().reports(20, 2, elected), 25, 26)],
    ['an older commit, 21 s after that', 'fail', fetched(older().reports(20, 2, elected), 41, 42)],
    ['a newer commit, after the coordinator moved', 'fail', fetched(newer().reports(20, 2, elected), 25, 26)],
    ['a newer commit, before the coordinator moved', 'pass', fetched(newer().reports(20, 2, elected), 15, 26)],
  ])
})

describe('a transaction whose commit got no response', () => {
  const tx = {transaction: 'x', result: 'info', commitAskedAtMs: 12_000} as const
  const inDoubt = () =>
    new Incident()
      .send(10, 'x/0', undefined, tx)
      .send(11, 'x/0.2', undefined, tx)
      .did(12, {do: 'commit', group: 'g', offset: 2, ...tx})
  const result = (incident: Incident, output: string[]) =>
    incident.final(100, output, {next: 3, lastStable: 3, highWatermark: 3}).check('transactions-atomic').result
  const fetched = (offset: number | undefined, at = 13, transaction = 'x') =>
    inDoubt().did(at, {do: 'committed', group: 'g', offset, transaction})
  const both = ['x/0', 'x/0.2']

  it.each([
    ['offset and output', 'pass', fetched(2), both],
    ['neither', 'pass', fetched(undefined), []],
    ['its offset without its output', 'fail', fetched(2), []],
    ['its output without its offset', 'fail', fetched(undefined), both],
    ['its output, and a response from before its markers', 'pass', fetched(undefined, 13, ''), both],
    ['its output, and no offset in the end', 'fail', fetched(undefined, 90, ''), both],
    [
      'an offset that another commit explains',
      'pass',
      fetched(2, 15).did(14, {do: 'commit', group: 'g', offset: 2}),
      [],
    ],
    ['one of its two records in a partition', 'fail', fetched(2), ['x/0']],
    ['those records in the wrong order', 'fail', fetched(2), both.toReversed()],
  ])('has %s: %s', (_, expected, incident, output) => expect(result(incident, output)).toBe(expected))
})

describe('a promise that survives one node', () => {
  const lax = {...KAFKA, promise: {...KAFKA.promise, inSyncMin: 1}}
  const strict = {...lax, promise: {...lax.promise, survivesOneNode: true as const}}
  const alone = () =>
    new Incident()
      .fault(1, 'kill', [2, 3])
      .reports(3, 1, {isr: [1]})
      .send(10, 'a', 0)

  it.each([POWER, 'wipe'])('min.insync.replicas=1 does not excuse one %s', fault => {
    expect(lost(alone().fault(20, fault, [1]), lax)).toBe('lost')
    expect(lost(alone().fault(20, fault, [1]), strict)).toBe('fail')
  })

  it('still permits a loss with all nodes, or with acks=1', () => {
    expect(lost(written().fault(20, POWER, ALL), strict)).toBe('lost')
    expect(lost(new Incident().send(10, 'a', 0, {acks: 1}).fault(20, POWER, [1]), strict)).toBe('lost')
  })
})

describe('NATS', () => {
  const of = (settings = {}) => {
    const {rules, lacks} = nats.contract
    const promise = promiseOf({
      name: undefined,
      rules,
      lacked: lackedForSync(rules, settings),
      inSyncMin: 2,
      topicOrders: [],
    })
    return {...about, engine: nats.contract, lacks, promise}
  }

  it.each([
    [POWER, ALL, {}, true],
    [POWER, [1], {}, false],
    ['kill', ALL, {}, false],
    [POWER, ALL, {sync_interval: 'always'}, false],
    [POWER, ALL, {'jetstream.sync_interval': 'always'}, false],
  ])('may lose a stream by %s on %j with %j: %s', (fault, nodes, settings, permitted) => {
    const verdict = written()
      .fault(20, fault, nodes)
      .final(30, [], {topicMissing: true})
      .check('no-lost-write', of(settings))
    expect(verdict.loss?.permitted).toBe(permitted)
  })

  it.each([
    ['2.10.22', false],
    ['2.10.23', true],
  ])('%s fsyncs its Raft logs with sync_interval=always: %s', (release, fsyncs) => {
    expect(lackedForSync(nats.contract.rules, {sync_interval: 'always'}, release) === undefined).toBe(fsyncs)
  })

  it.each([
    [1, 'pass'],
    [2, 'fail'],
  ])('may report an old end only after a fault on the leader: n%i, %s', (node, result) => {
    const incident = written().read(11, ['a']).fault(12, 'kill', [node]).read(13, []).final(30, ['a'])
    expect(incident.check('real-time-order', of()).result).toBe(result)
  })
})

describe('a crash state', () => {
  const RAFT = {...KAFKA, promise: {unsynced: KAFKA.promise?.unsynced}}
  /** All nodes stop. `untilMs`: what each has kept; the record was acknowledged at 10,001 ms. */
  function crash(incident: Incident, at: number, nodes: number[], untilMs: number[], isUnlocated = false) {
    const removed = nodes.map(node => removedBy(node, [{path: 'log', what: 'bytes', bytes: 9}]))
    const kept = ALL.map(node => ({node, untilMs: untilMs[node - 1], isUnlocated}))
    incident.evidence.readings = []
    return incident
      .fault(
        at,
        'kill',
        ALL.filter(node => !nodes.includes(node)),
      )
      .fault(at, POWER, nodes, {removed, kept})
  }
  const [HAS, LACKS] = [10_001, 10_000]

  it.each([
    [ALL, [HAS, HAS, HAS], 'fail', 'fail'],
    [ALL, [LACKS, HAS, HAS], 'fail', 'lost'],
    [ALL, [LACKS, LACKS, HAS], 'lost', 'lost'],
    [[1], [LACKS, HAS, HAS], 'fail', 'lost'],
    [[1], [LACKS, LACKS, HAS], 'lost', 'lost'],
    [[1], [HAS, LACKS, LACKS], 'fail', 'fail'],
  ])('with a power loss on %j that keeps %j: %s with Raft, %s with an ISR', (nodes, kept, raft, isr) => {
    const outcomes = [RAFT, KAFKA, about].map(of => lost(crash(written(), 11, nodes, kept), of))
    expect(outcomes).toEqual([raft, isr, 'fail'])
  })

  it.each([
    [10.5, [LACKS, HAS, HAS], true, 'unknown'],
    [10.5, [LACKS, LACKS, HAS], true, 'lost'],
    [10.5, [LACKS, HAS, HAS], false, 'fail'],
    [10.5, [HAS, HAS, HAS], true, 'fail'],
    [11.5, [LACKS, HAS, HAS], true, 'fail'],
  ])('does not assume that a minority lagged: at %d s, keeping %j, unlocated %s: %s', (at, kept, isUnlocated, outcome) => {
    expect(lost(crash(written(), at, [1], kept, isUnlocated), RAFT)).toBe(outcome)
  })

  it.each([
    [11_000, 'unknown'],
    [9_500, 'fail'],
  ])('cannot tell who has what was committed during a partition, healed at %d ms: %s', (healedAtMs, outcome) => {
    const incident = written().fault(9, 'partition', [2], {healedAtMs})
    expect(lost(crash(incident, 11.5, [1], [LACKS, HAS, HAS], true), RAFT)).toBe(outcome)
  })

  it.each([
    [[LACKS, HAS, HAS], false],
    [[LACKS, LACKS, HAS], true],
  ])('that keeps %j of unsynced metadata may lose a topic: %s', (kept, expected) => {
    const engine = {...KAFKA.engine!, rules: {...KAFKA.engine!.rules, createsBeforeFsync: true}}
    const {evidence} = crash(written(), 12, [1], kept, true)
    expect(new Permissions(evidence, {...RAFT, engine}).mayLackTopic(HAS)).toBe(expected)
  })

  it('is decided for each of two crashes', () => {
    const twice = (first: number, kept: number[]) =>
      crash(crash(written(), first, ALL, kept), 12, [2], [HAS, LACKS, HAS])
    expect(lost(twice(11, [LACKS, HAS, HAS]), RAFT)).toBe('fail')
    expect(lost(twice(9, [0, 0, 0]), RAFT)).toBe('fail')
    expect(lost(twice(11, [0, 0, 0]), RAFT)).toBe('lost')
  })
})

it.each([
  ['\0'.repeat(100), '100 zero bytes'],
  ['v1\0\0', 'v1<2 zero bytes>'],
  ['a\x1b\ufffdb', 'a<2 unprintable bytes>b'],
  ['x'.repeat(99), `${'x'.repeat(60)}…`],
])('a value that nobody sent is shown readably: %#', (value, shown) => {
  const {history} = written().final(20, ['a', value]).evidence
  const [found] = readHistory(history).anomalies
  expect(describeAnomaly(asKnownAnomaly(found, history, undefined)).slice(-shown.length)).toBe(shown)
})

it.each([
  ['2.10.22', undefined],
  ['2.10.23', true],
  [undefined, true],
])('NATS %s promises its votes without sync_interval=always: %s', (release, expected) => {
  const {rules} = contractOf({engine: 'nats'})
  const lacked = lackedForSync(rules, {}, release)
  const {unsynced} = promiseOf({name: undefined, rules, lacked, release, inSyncMin: 2, topicOrders: []})
  expect(unsynced?.exceptVotes).toBe(expected)
})
