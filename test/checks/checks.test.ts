import {describe, expect, it} from 'vitest'
import type {LoggedState} from '../../src/base/contracts/node-state.ts'
import {runCheck} from '../../src/checks/check.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {ReplicaDifference, ReplicaReading} from '../../src/checks/evidence.ts'
import {type EvidenceSet, emptyEvidence, type Operation, type TopicOrder} from '../../src/checks/evidence.ts'
import {anomaliesOf, textOf} from '../helpers/verdict-text.ts'
import {
  about,
  Book,
  change,
  disk,
  evidence,
  exit,
  fault,
  group,
  onDisk,
  reading,
  report,
  start,
  topics,
  window,
} from './evidence.ts'
import {RecordedCluster} from './raft/recorded-cluster.ts'

interface Trial {
  accepts: Record<string, Partial<EvidenceSet>>
  /** It passes, but nothing in the evidence could have made it fail. */
  hasNoOccasion?: Record<string, Partial<EvidenceSet>>
  rejects: Record<string, {evidence: Partial<EvidenceSet>; nodes?: number[]}>
  cannotSee?: Record<string, Partial<EvidenceSet>>
}

const all = [1, 2, 3]
const replica = (node: number, differences: ReplicaDifference[] = []): ReplicaReading => ({
  node,
  group: 't/0',
  atMs: 2_000,
  from: 0,
  end: 9,
  source: 'node',
  differences,
  differing: differences.length,
})
const restarted = (recovery = report(), more = {}): Partial<EvidenceSet> => ({
  disks: all.map(n => disk(n)),
  starts: all.map(n => start(n)),
  readings: all.map(n => reading(n, {groups: [group({recovery})]})),
  ...more,
})
/** n1 is killed a second time before it has opened a log. `left`: its second copy; then its third life recovers. */
const bounced = (recovery = report(), left = [onDisk()]): Partial<EvidenceSet> => ({
  disks: [disk(1), disk(1, {after: 'new1', groups: left})],
  starts: [start(1, {caughtUpAtMs: undefined}), start(1, {previous: 'new1', incarnation: 'third'})],
  readings: [reading(1, {groups: []}), reading(1, {incarnation: 'third', groups: [group({recovery})]})],
})
/** groups.log does not list it, and there is no more than a head. */
const unborn = onDisk({
  records: 0,
  hardState: undefined,
  votes: [],
  lastIndex: 0,
  entries: 0,
  terms: [],
  torn: [{file: 'wal_0_0.log', at: 0, bytes: 512, why: 'an interrupted birth: not listed in groups.log'}],
})
/** As long as the others, but its last entries are of an older term. */
const olderTail = onDisk({terms: [{from: 1, term: 1}]})
/** A snapshot of term 3 in a log that reaches that term at index 21. */
const withSnapshotAt = (index: number) => ({
  disks: [
    disk(1, {
      groups: [
        onDisk({
          snapshot: {index, term: 3},
          terms: [
            {from: 1, term: 1},
            {from: 21, term: 3},
          ],
        }),
      ],
    }),
  ],
})
const place = (at: number) => ({file: 'wal/__meta/__raft_metadata/0/wal_0_0.log', at, bytes: 63})
/** The disk of a node with these terms and votes, in the order in which they were written. */
const voted = (node: number, ...states: Array<[term: number, vote: number]>) =>
  disk(node, {groups: [onDisk({votes: states.map(([term, vote], i) => ({term, vote, commit: 0, ...place(i + 1)}))})]})
const held = (values: string[]) =>
  values.map((value, i) => ({value, group: 't/0', offset: i, index: i + 2, ...place(100 * i)}))
/** What an answer of committed records tells beside them. */
const READ_COMMITTED: Partial<Operation> = {next: 4, lastStable: 4, highWatermark: 4}
const FINAL: Partial<Operation> = {...READ_COMMITTED, process: 'final', final: true}

/** What belongs to a compacted topic. */
const TABLE: Partial<Operation> = {table: true}
const TABLE_READ: Partial<Operation> = {...TABLE, final: true, next: 2, highWatermark: 2}
const keyed = (...values: string[]): Book => {
  const book = new Book()
  for (const [offset, value] of values.entries()) book.sent(value, offset, {...TABLE, key: 'k'})
  return book
}
const found = (offset: number, value: string): Partial<Operation> => ({
  ...TABLE_READ,
  records: [{offset, value, key: 'k'}],
})

/** A transaction that was committed: one record in each of two partitions. */
const committed = (transaction: string): Book =>
  new Book()
    .sent(`${transaction}/0`, 0, {transaction, commitAskedAtMs: 2})
    .sent(`${transaction}/1`, 0, {transaction, commitAskedAtMs: 2, partition: 1})

const good = new Book().sent('a', 0).sent('b', 1).read(0, {0: 'a', 1: 'b'}).drained({0: 'a', 1: 'b'}, 2).operations

/** The same disk, copied before a restart and after it. */
const twice = (later: Parameters<typeof onDisk>[0]): Partial<EvidenceSet> => ({
  disks: [disk(1), disk(1, {after: '', groups: [onDisk(later)]})],
})
/** What logs say of the restart of all three. */
const told = (change: Partial<LoggedState>): Partial<EvidenceSet> => ({
  disks: all.map(n => disk(n)),
  readings: all.map(n => ({
    ...reading(n),
    live: undefined,
    source: 'log',
    told: {
      file: `nodes/n${n}.log`,
      bytes: 6_000,
      began: {at: 0, bytes: 80, wallMs: 1_000},
      recoveries: 1,
      ended: {at: 500, bytes: 60, wallMs: 1_001},
      group: '__raft_metadata/0',
      leaderships: [],
      ...change,
    },
  })),
})
const ordered = (name: string, parts: Partial<TopicOrder> = {}): TopicOrder => ({
  do: 'create',
  name,
  partitions: 3,
  through: 1,
  atMs: 10,
  endedAtMs: 20,
  result: 'ok',
  ...parts,
})
/** CRC-32 of the 31 entries; of one of them another one. */
const sums = (other = 0) => ({from: 1, crc32: Array.from({length: 31}, (_, i) => (i + 1 === other ? 7 : 100 + i))})
/** The last six entries are of another term than those of the others. Its HardState does not say that they count. */
const otherEnd = disk(2, {
  groups: [
    onDisk({
      sums: {from: 1, crc32: sums().crc32.map((crc, i) => (i < 25 ? crc : 9_000 + i))},
      terms: [
        {from: 1, term: 1},
        {from: 21, term: 3},
        {from: 26, term: 2},
      ],
      hardState: {term: 3, vote: 1, commit: 25, ...place(1)},
    }),
  ],
})
/** Two of three die at 905 ms, one comes back at 2,000. */
const minority: Partial<EvidenceSet> = {
  faults: [fault({nodes: [1, 2], ended: ['old1', 'old2']})],
  starts: [start(1, {orderedAtMs: 2_000})],
}
const broken = onDisk({damage: [{...place(900), why: 'CRC 1 should be 2'}]})

/** Each check, with evidence that it must accept, that it must reject, and that leaves it without a word. */
const SCENARIOS: Record<string, Trial> = {
  'records-valid': {
    accepts: {
      'a sound log': {disks: [disk(1)]},
      'a torn end': {disks: [disk(1, {groups: [onDisk({torn: [{...place(3_559), why: 'ends early'}]})]})]},
    },
    rejects: {
      'damage in the middle': {
        evidence: {
          disks: [disk(1), disk(2, {groups: [onDisk({damage: [{...place(900), why: 'CRC 1 should be 2'}]})]})],
        },
        nodes: [2],
      },
    },
    cannotSee: {
      'no copy': {},
      'a copy without a log': {disks: [disk(1, {groups: []})]},
      'a copy without a log beside others': {disks: [disk(1), disk(2, {groups: []})]},
    },
  },
  'payloads-decode': {
    accepts: {'payloads of their kind': {disks: [disk(1)]}},
    rejects: {
      'a payload that does not decode': {
        evidence: {disks: [disk(1, {groups: [onDisk({undecodable: [{...place(800), why: 'entry type 7'}]})]})]},
      },
      'an entry of term 0': {
        evidence: {disks: [disk(1, {groups: [onDisk({terms: [{from: 1, term: 0}]})]})]},
      },
    },
  },
  'log-without-holes': {
    accepts: {
      'every index once': {disks: [disk(1)]},
      'older terms before the snapshot': withSnapshotAt(21),
      'a log that ends before the snapshot': {disks: [disk(1, {groups: [onDisk({snapshot: {index: 32, term: 4}})]})]},
    },
    rejects: {
      'a log that ends at the snapshot, in an older term': {
        evidence: {disks: [disk(1, {groups: [onDisk({snapshot: {index: 31, term: 4}})]})]},
      },
      'an older term at the snapshot': {evidence: withSnapshotAt(20)},
      'a hole': {
        evidence: {disks: [disk(1, {groups: [onDisk({entries: 29, holes: [{from: 5, to: 6}]})]})]},
      },
      'a term that falls': {
        evidence: {
          disks: [
            disk(1, {
              groups: [
                onDisk({
                  terms: [
                    {from: 1, term: 3},
                    {from: 9, term: 2},
                  ],
                }),
              ],
            }),
          ],
        },
      },
      'fewer entries than indexes': {
        evidence: {disks: [disk(1, {groups: [onDisk({entries: 30})]})]},
      },
    },
  },
  'hard-state-fits-log': {
    accepts: {
      'a HardState that fits': {disks: [disk(1)]},
    },
    hasNoOccasion: {
      'a log that was just born': {
        disks: [disk(1, {groups: [onDisk({hardState: undefined, entries: 0, lastIndex: 0, terms: [], votes: []})]})],
      },
    },
    rejects: {
      'a term below the newest entry': {
        evidence: {disks: [disk(1, {groups: [onDisk({hardState: {term: 2, vote: 0, commit: 3, ...place(1)}})]})]},
      },
      'a commit above the log': {
        evidence: {disks: [disk(3, {groups: [onDisk({hardState: {term: 3, vote: 1, commit: 32, ...place(1)}})]})]},
        nodes: [3],
      },
      'a commit below the snapshot': {
        evidence: {
          disks: [
            disk(1, {
              groups: [onDisk({snapshot: {index: 10, term: 1}, hardState: {term: 3, vote: 1, commit: 9, ...place(1)}})],
            }),
          ],
        },
      },
      'entries without a HardState': {
        evidence: {disks: [disk(1, {groups: [onDisk({hardState: undefined})]})]},
      },
    },
  },
  'snapshots-valid': {
    accepts: {
      'a sound snapshot, and others of the same state': {
        disks: [1, 2, 3].map(n => disk(n, {groups: [onDisk({snapshot: {index: 10, term: 1, stateHash: 'aa'}})]})),
      },
      'snapshots at other indexes': {
        disks: [1, 2].map(n => disk(n, {groups: [onDisk({snapshot: {index: 10 + n, term: 1, stateHash: `${n}`}})]})),
      },
    },
    rejects: {
      'a snapshot that is missing or unsound': {
        evidence: {
          disks: [
            disk(2, {
              groups: [
                onDisk({
                  snapshot: {index: 10, term: 1},
                  damage: [{file: 'g/snapshots/snapshot_10_1.snap', at: 0, bytes: 9, why: 'its CRC is wrong'}],
                }),
              ],
            }),
          ],
        },
        nodes: [2],
      },
      'two states at one index': {
        evidence: {
          disks: [1, 3].map(n => disk(n, {groups: [onDisk({snapshot: {index: 10, term: 1, stateHash: `${n}${n}`}})]})),
        },
        nodes: [3],
      },
    },
  },
  'one-vote-per-term': {
    accepts: {
      'one vote a term': {disks: [disk(1)]},
      'votes that made a leader, on the disks': {
        changes: [change(1, {role: 'leader', term: 3, votes: [1, 2], atMs: 500})],
        disks: [disk(1), disk(2)],
      },
      'a copy from before the election': {
        changes: [change(1, {role: 'leader', term: 9, votes: [1, 2], atMs: 2_000})],
        disks: [disk(1), disk(2)],
      },
      'a log that was begun anew after the election': {
        changes: [change(1, {role: 'leader', term: 9, votes: [2], atMs: 500})],
        readings: [reading(2, {groups: [group({recovery: report({born: true})})]}, 700)],
        disks: [disk(2)],
      },
    },
    hasNoOccasion: {
      'a log of which only the end is known': {
        changes: [change(1, {role: 'leader', term: 9, votes: [2], atMs: 500})],
        disks: [voted(2, [9, 0])],
      },
    },
    rejects: {
      'a vote that made a leader and that a disk does not know': {
        evidence: {
          changes: [change(1, {role: 'leader', term: 4, votes: [1, 2], atMs: 500})],
          disks: [voted(1, [1, 2], [4, 1]), disk(2)],
        },
        nodes: [2],
      },
      'two votes in a term': {
        evidence: {
          disks: [voted(1, [2, 1], [2, 3])],
        },
      },
      'a term that falls': {
        evidence: {
          disks: [voted(1, [3, 0], [2, 3])],
        },
      },
      'a vote that is forgotten': {
        evidence: {
          disks: [voted(1, [2, 1], [2, 0])],
        },
      },
    },
  },
  'acknowledged-by-leader-on-disk': {
    accepts: {
      'on one disk': {
        disks: all.map(n => disk(n, {records: n === 1 ? held(['a']) : []})),
        history: new Book().sent('a', 0, {acks: 1}).operations,
      },
    },
    rejects: {
      'on no disk': {
        evidence: {disks: all.map(n => disk(n)), history: new Book().sent('a', 0, {acks: 1}).operations},
      },
    },
    cannotSee: {'only acks=all': {disks: all.map(n => disk(n)), history: new Book().sent('a', 0).operations}},
  },
  'acknowledged-on-quorum': {
    accepts: {
      'told as committed, and on one of three: what another held is being rebuilt': {
        disks: [
          disk(1, {records: held(['a', 'b'])}),
          disk(2, {records: held(['a', 'b']), groups: [onDisk({lastIndex: 0, terms: [], rebuilding: true})]}),
          disk(3, {groups: [onDisk({lastIndex: 20})]}),
        ],
        changes: [change(1, {commit: 31, term: 3, atMs: 500})],
        readings: [reading(1)],
        history: good,
      },
      'on all three': {disks: all.map(n => disk(n, {records: held(['a', 'b'])})), history: good},
      'on two of three': {
        disks: [
          disk(1, {records: held(['a', 'b'])}),
          disk(2, {records: held(['a', 'b'])}),
          disk(3, {groups: [onDisk({lastIndex: 20})]}),
        ],
        changes: [change(1, {commit: 31, term: 3, atMs: 500})],
        readings: [reading(1)],
        history: good,
      },
      'told as committed after the copies, or under members that are others by now': {
        disks: all.map(n =>
          disk(n, {records: held(['a', 'b']), groups: [onDisk(), onDisk({group: 't/0', lastIndex: 2})]}),
        ),
        changes: [
          change(1, {commit: 32, term: 3, atMs: 1_100}),
          change(1, {group: 't/0', commit: 3, term: 3, atMs: 500}),
        ],
        readings: [
          reading(1, {groups: [group(), group({group: 't/0'})]}),
          reading(2, {groups: [group(), group({group: 't/0', learners: [4]})]}),
        ],
        history: good,
      },
      'told as committed of a topic that somebody else deleted while n3 was dead': {
        disks: all.map(n =>
          disk(n, {
            records: held(['a', 'b']),
            groups: [onDisk(), ...(n === 3 ? [onDisk({group: 't/0', topicId: '1f'})] : [])],
          }),
        ),
        changes: [change(1, {group: 't/0', commit: 3, term: 3, atMs: 500})],
        readings: [
          reading(1, {groups: [group({group: 't/0'})], topics: [{name: 't', id: '1f', partitions: 1}]}),
          reading(1),
        ],
        history: good,
      },
      'told as committed, and on two of three voters: learners have no say': {
        disks: [1, 2, 3, 4].map(n =>
          disk(n, {records: held(['a', 'b']), groups: [onDisk({lastIndex: n < 3 ? 31 : 30})]}),
        ),
        changes: [change(1, {commit: 31, term: 3, atMs: 500})],
        readings: [reading(1, {groups: [group({learners: [4]})]})],
        history: good,
      },
      'told as committed by a leader; one of three still ends in an older term, another has it in its snapshot': {
        disks: [
          disk(1, {records: held(['a', 'b'])}),
          disk(2, {
            records: held(['a', 'b']),
            groups: [onDisk({firstIndex: 32, lastIndex: 40, terms: [{from: 32, term: 4}]})],
          }),
          disk(3, {groups: [olderTail]}),
        ],
        changes: [change(1, {commit: 31, term: 3, atMs: 500, role: 'leader', serving: true})],
        readings: [reading(1)],
        history: good,
      },
      'deleted because a client asked for it': {
        disks: all.map(n => disk(n, {records: held(['a', 'b']).slice(1)})),
        history: [...good, {...good[0], number: 9, do: 'delete', offset: 1, logStart: 1}],
      },
    },
    rejects: {
      'told as committed, and on one disk of three': {
        evidence: {
          disks: [disk(1), disk(2, {groups: [onDisk({lastIndex: 30})]}), disk(3, {groups: [onDisk({lastIndex: 30})]})],
          changes: [change(1, {commit: 31, term: 3, atMs: 500})],
          readings: [reading(1)],
          history: good,
        },
        nodes: [1],
      },
      'told as committed, and in its place on two of three disks stands an entry of an older term': {
        evidence: {
          disks: [disk(1), disk(2, {groups: [olderTail]}), disk(3, {groups: [olderTail]})],
          changes: [change(1, {commit: 31, term: 3, atMs: 500, role: 'leader', serving: true})],
          readings: [reading(1)],
          history: good,
        },
        nodes: [1],
      },
      'the record is on two disks, in entries of two terms': {
        evidence: {
          disks: [
            disk(1, {records: held(['a', 'b']), groups: [onDisk({group: 't/0'})]}),
            disk(2, {records: held(['a', 'b']), groups: [onDisk({group: 't/0', terms: [{from: 1, term: 2}]})]}),
            disk(3),
          ],
          history: good,
        },
      },
      'on one disk only': {
        evidence: {
          disks: [disk(1, {records: held(['a', 'b'])}), disk(2, {records: held(['a'])}), disk(3)],
          history: good,
        },
      },
      'at another offset': {
        evidence: {disks: all.map(n => disk(n, {records: held(['b', 'a'])})), history: good},
      },
    },
    cannotSee: {
      'records of a topic that was deleted since': {
        disks: all.map(n => disk(n)),
        history: good,
        topicOrders: [ordered('t', {do: 'delete'})],
      },
      'too few copies': {disks: [disk(1)], history: good},
      'nothing acknowledged before the copies': {disks: all.map(n => disk(n, {copiedAtMs: 0})), history: good},
      'no history': {disks: all.map(n => disk(n))},
    },
  },
  'hard-state-recovered': {
    accepts: {
      'disk and node agree': restarted(),
      'a topic that was deleted while its node was dead': restarted(undefined, {
        disks: all.map(n => disk(n, {groups: [onDisk(), onDisk({group: 'a/0'})]})),
        starts: all.map(n => start(n, {caughtUpAtMs: 1_500})),
        topicOrders: [ordered('a', {do: 'delete'})],
      }),
      'a topic that somebody else deleted while its node was dead': restarted(undefined, {
        disks: all.map(n => disk(n, {groups: [onDisk(), onDisk({group: 'a/0', topicId: '1f'})]})),
        starts: all.map(n => start(n, {caughtUpAtMs: 1_500})),
        readings: [
          reading(1, {incarnation: 'lives', topics: [{name: 'a', id: '1f', partitions: 1}]}, 900),
          reading(1, {incarnation: 'lives'}, 1_100),
          ...all.map(n => reading(n)),
        ],
      }),
      'a node that was queried before it had logged its recovery': restarted(undefined, {
        readings: [told({}), told({hardState: {...place(1), term: 3}})].flatMap(evidence => evidence.readings ?? []),
      }),
      'a group that only the life after the next one had the time to open': bounced(),
      'a group that opened some time after the first answer': restarted(undefined, {
        readings: all.flatMap(n => [reading(n, {groups: []}), reading(n)]),
      }),
      'an interrupted birth that is begun anew': restarted(report({born: true, term: 0, vote: 0, commit: 0}), {
        disks: all.map(n => disk(n, {groups: [unborn]})),
      }),
    },
    rejects: {
      'a HardState read as an entry (W01)': {
        evidence: restarted(report({term: 1, vote: 1, commit: 0, lastIndex: 20, entries: 20})),
        nodes: [1, 2, 3],
      },
      'a phantom in the place of the last entry (W01)': {
        evidence: restarted(report({term: 3, vote: 1, commit: 0})),
      },
      'a HardState that was ignored (R04)': {
        evidence: restarted(report({term: 0, vote: 0, commit: 0})),
      },
      'a commit that fell with the newest entries (W17)': {
        evidence: restarted(report({commit: 16, lastIndex: 16, entries: 16})),
      },
      'an older HardState': {
        evidence: restarted(report({term: 1, vote: 2, commit: 9})),
      },
      'a vote that the life after the next one loses': {
        evidence: bounced(report({vote: 0})),
      },
      'only the vote is lost': {
        evidence: restarted(report({vote: 0})),
      },
      'a sound group that is refused': {
        evidence: restarted(undefined, {
          readings: all.map(n =>
            reading(n, {groups: [], refused: [{group: '__raft_metadata/0', file: 'wal_0_0.log', at: 5, why: 'CRC'}]}),
          ),
        }),
      },
      'a group that is begun anew': {evidence: restarted(report({born: true}))},
      'a group that is not opened at all': {
        evidence: restarted(undefined, {readings: all.map(n => reading(n, {groups: []}))}),
      },
      'a topic that is in the metadata, and is not opened': {
        evidence: restarted(undefined, {
          disks: all.map(n => disk(n, {groups: [onDisk(), onDisk({group: 'a/0', topicId: '1f'})]})),
          starts: all.map(n => start(n, {caughtUpAtMs: 1_500})),
          readings: all.map(n => reading(n, {topics: [{name: 'a', id: '1f', partitions: 1}]})),
        }),
      },
      'a group that is not opened, of a topic whose deletion was refused': {
        evidence: restarted(undefined, {
          disks: all.map(n => disk(n, {groups: [onDisk(), onDisk({group: 'a/0'})]})),
          starts: all.map(n => start(n, {caughtUpAtMs: 1_500})),
          topicOrders: [ordered('a', {do: 'delete', result: 'open'}), ordered('a', {do: 'delete', result: 'fail'})],
        }),
      },
    },
    cannotSee: {
      'a topic that no metadata has any more: somebody may have deleted it': restarted(undefined, {
        disks: all.map(n => disk(n, {groups: [onDisk(), onDisk({group: 'a/0', topicId: '1f'})]})),
        starts: all.map(n => start(n, {caughtUpAtMs: 1_500})),
      }),
      'a node that never came back': {...restarted(), starts: [start(1), start(2)]},
      'a new life that never answered': {...restarted(), readings: [reading(1), reading(2)]},
      'a life that ended before it spoke of the group': restarted(undefined, {
        starts: all.map(n => start(n, {caughtUpAtMs: undefined})),
        readings: all.map(n => reading(n, {groups: []})),
      }),
      'a group that a short life never spoke of, and has not left on the disk': bounced(report(), []),
      'a group that a short life never spoke of, and has emptied': bounced(
        report({born: true, term: 0, vote: 0, commit: 0}),
        [unborn],
      ),
      'answers of the old life only': {
        ...restarted(),
        readings: all.map(n => reading(n, {incarnation: `old${n}`})),
      },
    },
  },
  'entries-recovered': {
    accepts: {
      'an interrupted birth that is begun anew': restarted(report({born: true, term: 0, vote: 0, commit: 0}), {
        disks: all.map(n => disk(n, {groups: [unborn]})),
      }),
      'as many entries and records': restarted(),
      'a torn end that was cut': {
        ...restarted(report({cuts: [{file: 'wal_0_0.log', at: 3_559, bytes: 63, why: 'torn'}]})),
        disks: all.map(n => disk(n, {groups: [onDisk({torn: [{...place(3_559), why: 'ends early'}]})]})),
      },
    },
    rejects: {
      'newest entries dropped (W17)': {
        evidence: restarted(report({commit: 16, lastIndex: 16, entries: 16})),
      },
      'sound bytes cut': {
        evidence: restarted(report({cuts: [{file: 'wal_0_0.log', at: 3_000, bytes: 559, why: 'torn'}]})),
      },
      'another snapshot': {evidence: restarted(report({snapshotIndex: 9}))},
      'a snapshot of another term': {
        evidence: restarted(report({snapshotTerm: 9})),
      },
    },
  },
  'persisted-state-kept': {
    accepts: {
      'the same bytes': twice({}),
      'more of everything': twice({
        hardState: {...place(4_000), term: 4, vote: 0, commit: 33},
        lastIndex: 33,
        terms: [
          {from: 1, term: 1},
          {from: 21, term: 3},
          {from: 32, term: 4},
        ],
      }),
      'a topic that was deleted, and one that was made anew under its name': {
        disks: [
          disk(1, {groups: [onDisk(), onDisk({group: 'gone/0'}), onDisk({group: 't/0', topicId: 'a'})]}),
          disk(1, {
            after: '',
            copiedAtMs: 2_000,
            groups: [onDisk(), onDisk({group: 't/0', topicId: 'b', lastIndex: 1})],
          }),
        ],
        topicOrders: [ordered('gone', {do: 'delete'})],
      },
      'a snapshot in place of entries': twice({
        snapshot: {index: 25, term: 3},
        firstIndex: 26,
        terms: [{from: 26, term: 3}],
      }),
    },
    rejects: {
      'a term that went back': {
        evidence: twice({hardState: {...place(0), term: 1, vote: 2, commit: 31}}),
        nodes: [1],
      },
      'a vote that is forgotten': {
        evidence: twice({hardState: {...place(0), term: 3, vote: 0, commit: 31}}),
      },
      'a second vote in a term': {
        evidence: twice({votes: [{...place(100), term: 3, vote: 2, commit: 31}]}),
      },
      'committed entries that are gone': {
        evidence: twice({lastIndex: 29}),
      },
      'a committed entry of another term': {
        evidence: twice({terms: [{from: 1, term: 1}]}),
      },
      'a beginning that is gone without a snapshot': {
        evidence: twice({
          firstIndex: 5,
          terms: [
            {from: 5, term: 1},
            {from: 21, term: 3},
          ],
        }),
      },
      'a log that is gone': {
        evidence: {disks: [disk(1), disk(1, {after: '', groups: []})]},
      },
    },
    cannotSee: {
      'no later copy': {disks: [disk(1)]},
      'a topic that the node has put aside': {
        disks: [
          disk(1, {groups: [onDisk(), onDisk({group: 't/0', topicId: 'a'})]}),
          disk(1, {after: '', putAside: ['a']}),
        ],
      },
    },
  },
  'leader-in-logs': {
    accepts: {'a leader in a higher term': told({leaderships: [{at: 900, bytes: 60, term: 4}]})},
    rejects: {
      'one in a term that had been': {
        evidence: told({leaderships: [{at: 900, bytes: 60, term: 2}]}),
      },
      'none for seconds': {
        evidence: told({ended: {at: 5_000, bytes: 60, wallMs: 31_000}}),
      },
    },
    cannotSee: {'logs that end with the recovery': told({})},
  },
  'one-leader-per-term': {
    accepts: {
      'a leader a term': {changes: [change(1, {role: 'leader', term: 3}), change(2, {role: 'leader', term: 4})]},
      'two groups in the same term': {
        changes: [change(1, {role: 'leader'}), change(2, {role: 'leader', group: 'orders/0'})],
      },
    },
    rejects: {
      'two leaders in one term': {
        evidence: {changes: [change(1, {role: 'leader'}), change(2, {role: 'leader'})]},
        nodes: [1, 2],
      },
    },
    cannotSee: {'no leader was told': {changes: [change(1)]}},
  },
  'term-monotonic': {
    accepts: {
      'terms that grow': {changes: [change(1, {term: 3}), change(1, {term: 4})]},
      'a candidate that died before its term was on the disk': {
        changes: [
          change(1, {term: 3, incarnation: 'old1', atMs: 10}),
          change(1, {role: 'candidate', term: 4, incarnation: 'old1', atMs: 11}),
          change(1, {term: 3, atMs: 20}),
        ],
      },
      'a follower that died when it had heard of a term and not synced it': {
        changes: [
          change(1, {term: 3, syncedTerm: 3, incarnation: 'old1', atMs: 10}),
          change(1, {term: 5, syncedTerm: 3, incarnation: 'old1', atMs: 11}),
          change(1, {term: 4, syncedTerm: 4, atMs: 20}),
        ],
        readings: [reading(1, {incarnation: 'old1', groups: [group({term: 5, syncedTerm: 3})]}, 12)],
      },
      'a late answer of the life before': {
        changes: [change(1, {term: 3, incarnation: 'old1', atMs: 10}), change(1, {term: 4, atMs: 20})],
        readings: [reading(1, {incarnation: 'old1', groups: [group({term: 3})]}, 30)],
      },
    },
    hasNoOccasion: {
      'an empty disk in the place of the old one': {
        changes: [change(1, {term: 3, incarnation: 'old1', atMs: 10}), change(1, {term: 1, atMs: 20})],
        readings: [
          reading(1, {incarnation: 'old1', directoryId: 'e'.repeat(32), groups: []}, 9),
          reading(1, {groups: []}, 30),
        ],
      },
      'a late answer of the same life': {
        changes: [change(1, {term: 4, atMs: 10})],
        readings: [reading(1, {groups: [group({term: 3})]}, 20)],
      },
      'the first answer of a life, overtaken by its first change': {
        changes: [change(1, {term: 4, atMs: 10})],
        readings: [{...reading(1, {groups: [group({term: 3})]}, 20), pushed: true}],
      },
    },
    rejects: {
      'a term that fell by a restart': {
        evidence: {changes: [change(1, {term: 3, incarnation: 'old1', atMs: 10}), change(1, {term: 1, atMs: 20})]},
        nodes: [1],
      },
      'a term that fell below that from before a candidacy': {
        evidence: {
          changes: [
            change(1, {term: 3, incarnation: 'old1', atMs: 10}),
            change(1, {role: 'candidate', term: 4, incarnation: 'old1', atMs: 11}),
            change(1, {term: 2, atMs: 20}),
          ],
        },
      },
      'a term that fell below the one that was synced': {
        evidence: {
          changes: [
            change(1, {term: 3, syncedTerm: 3, incarnation: 'old1', atMs: 10}),
            change(1, {role: 'candidate', term: 4, syncedTerm: 4, incarnation: 'old1', atMs: 11}),
            change(1, {term: 5, syncedTerm: 4, incarnation: 'old1', atMs: 12}),
            change(1, {term: 3, syncedTerm: 3, atMs: 20}),
          ],
        },
      },
      'a term that fell in a life': {
        evidence: {changes: [change(1, {term: 3, atMs: 10}), change(1, {term: 2, atMs: 20})]},
      },
      'an answer after the restart with a lower term': {
        evidence: {
          changes: [change(1, {term: 3, incarnation: 'old1', atMs: 10})],
          readings: [reading(1, {groups: [group({term: 0})]}, 20)],
        },
      },
    },
  },
  'commit-monotonic': {
    accepts: {
      'commits that grow': {changes: [change(1, {commit: 3}), change(1, {commit: 4})]},
    },
    hasNoOccasion: {
      'a new life may know less': {changes: [change(1, {commit: 9, incarnation: 'old1'}), change(1, {commit: 8})]},
    },
    rejects: {
      'a commit that fell': {
        evidence: {changes: [change(2, {commit: 9}), change(2, {commit: 8})]},
        nodes: [2],
      },
    },
  },
  'leader-elected': {
    accepts: {
      'another leads in a higher term': {
        faults: [fault()],
        changes: [
          change(1, {role: 'leader', term: 3, incarnation: 'old1', atMs: 100}),
          change(2, {role: 'leader', term: 4}),
        ],
      },
      'another wins the term in which a candidate was killed': {
        faults: [fault({nodes: [3], ended: ['old3']})],
        changes: [
          change(1, {role: 'leader', term: 3, incarnation: 'old1', atMs: 100}),
          change(3, {role: 'candidate', term: 4, incarnation: 'old3', atMs: 890}),
          change(2, {role: 'leader', term: 4}),
        ],
      },
      'another leads beside one that is cut off and goes on in its old term': {
        faults: [fault({what: 'partition', nodes: [1], ended: [], cutOff: [1]})],
        changes: [
          change(1, {role: 'leader', term: 3, atMs: 100}),
          change(1, {role: 'leader', term: 3}),
          change(2, {role: 'leader', term: 4}),
        ],
      },
      'a new life leads after all were killed': {
        faults: [fault({nodes: all, ended: ['old1', 'old2', 'old3']})],
        starts: all.map(n => start(n)),
        changes: [
          change(1, {role: 'leader', term: 3, incarnation: 'old1', atMs: 100}),
          change(1, {role: 'leader', term: 4}),
        ],
      },
      'another led already when a candidate was killed after the leader': {
        faults: [fault({atMs: 500, landedAtMs: 505}), fault({nodes: [2], ended: ['old2']})],
        changes: [
          change(1, {role: 'leader', term: 3, incarnation: 'old1', atMs: 100}),
          change(2, {role: 'candidate', term: 4, incarnation: 'old2', atMs: 700}),
          change(3, {role: 'leader', term: 5, atMs: 890}),
        ],
      },
      'another leads soon after a death that the order had to wait for': {
        faults: [fault({landedAtMs: 30_000})],
        changes: [change(2, {role: 'leader', term: 4, atMs: 30_200})],
      },
    },
    rejects: {
      nobody: {
        evidence: {faults: [fault()], changes: [change(2, {role: 'candidate', term: 9})]},
      },
      'the same term': {
        evidence: {
          faults: [fault()],
          changes: [
            change(1, {role: 'leader', term: 4, incarnation: 'old1', atMs: 100}),
            change(2, {role: 'leader', term: 4}),
          ],
        },
      },
      'too late': {
        evidence: {faults: [fault()], changes: [change(2, {role: 'leader', term: 4, atMs: 9_000})]},
      },
      'only the killed one': {
        evidence: {faults: [fault()], changes: [change(1, {role: 'leader', term: 5, incarnation: 'old1'})]},
      },
      'nobody, after one that led already has given up': {
        evidence: {faults: [fault()], changes: [change(2, {role: 'leader', atMs: 890}), change(2)]},
      },
    },
    cannotSee: {
      'nothing was killed': {faults: [fault({landed: false})], changes: [change(2, {role: 'leader'})]},
      'another that led already when a node was killed': {
        faults: [fault()],
        changes: [
          change(1, {role: 'leader', term: 3, incarnation: 'old1', atMs: 100}),
          change(2, {role: 'leader', term: 4, atMs: 890}),
          change(2, {role: 'leader', term: 4}),
        ],
      },
    },
  },
  'rejoined-and-caught-up': {
    accepts: {
      'a follower that caught up': {starts: [start(1)], readings: [reading(1)]},
      'the lab has not waited for an earlier node': {
        starts: [start(2, {caughtUpAtMs: undefined}), start(1)],
        readings: [reading(1), reading(2)],
      },
      'an earlier node that stays behind is damaged': {
        starts: [start(2, {awaitedAtMs: 1_100, caughtUpAtMs: undefined}), start(1)],
        readings: [reading(1), reading(2)],
        faults: [fault({what: 'flip', nodes: [2]})],
      },
      'a majority has elected it before it was seen to have caught up': {
        starts: [start(1)],
        readings: [reading(1)],
        changes: [change(1, {role: 'leader', term: 5, atMs: 1_200, votes: [1, 3]})],
      },
    },
    rejects: {
      'it never caught up': {
        evidence: {
          starts: [start(1, {caughtUpAtMs: undefined})],
          readings: [reading(1, {groups: [group({synced: 4})]})],
        },
        nodes: [1],
      },
      'an earlier node never caught up': {
        evidence: {
          starts: [start(2, {awaitedAtMs: 1_100, caughtUpAtMs: undefined}), start(1)],
          readings: [reading(1), reading(2, {groups: [group({synced: 4})]})],
        },
        nodes: [2],
      },
      'it leads before it has caught up': {
        evidence: {
          starts: [start(1)],
          readings: [reading(1)],
          changes: [change(1, {role: 'leader', term: 5, atMs: 1_200})],
        },
      },
      'it does not run the group': {
        evidence: {starts: [start(1)], readings: [reading(1, {groups: []})]},
      },
    },
    cannotSee: {'it never answered': {starts: [start(1)], readings: [reading(2)]}},
  },
  'writes-resume': {
    accepts: {'as many as were wanted': {windows: [window()], history: good}},
    rejects: {
      'writes stand with a quorum alive': {
        evidence: {windows: [window({acknowledged: 0})], history: good},
      },
      'a majority was killed': {
        evidence: {
          windows: [window({acknowledged: 0})],
          faults: [fault({nodes: [1, 2], ended: ['old1', 'old2']})],
          history: good,
        },
      },
    },
    cannotSee: {'no workload ran': {windows: [window({acknowledged: 0})]}},
  },
  'same-topics': {
    accepts: {
      'the same everywhere': {metadata: all.map(n => topics(n, {orders: 'aa'}))},
      'topics that were being created and deleted while the nodes answered': {
        metadata: [topics(1, {orders: 'aa', b: 'bb'}), topics(2, {orders: 'aa', c: 'cc'}), topics(3, {orders: 'aa'})],
        topicOrders: [ordered('b', {result: 'open'}), ordered('c', {do: 'delete', atMs: 1_299, endedAtMs: 1_400})],
      },
    },
    rejects: {
      'a topic whose order was given up long before': {
        evidence: {
          metadata: [topics(1, {b: 'bb'}), topics(2, {b: 'bb'}), topics(3, {})],
          topicOrders: [ordered('b', {result: 'open', endedAtMs: 10}), ordered('b', {result: 'info'})],
        },
      },
      'a node without the topic': {
        evidence: {metadata: [topics(1, {orders: 'aa'}), topics(2, {orders: 'aa'}), topics(3, {})]},
        nodes: [3],
      },
      'another id': {
        evidence: {metadata: [topics(1, {orders: 'aa'}), topics(2, {orders: 'bb'}), topics(3, {orders: 'aa'})]},
      },
    },
    cannotSee: {
      'a node that did not answer the last time': {
        metadata: [1, 2].flatMap(round =>
          all
            .filter(n => n === 1 || round === 1)
            .map(n => ({...topics(n, round === 1 ? {a: 'id-a'} : {a: 'id-a', b: 'id-b'}), askedAtMs: 100 * round})),
        ),
      },
      'a node that was not asked': {metadata: [topics(1, {orders: 'aa'})]},
      'no topic at all': {metadata: all.map(n => topics(n, {}))},
    },
  },
  'topics-as-requested': {
    accepts: {
      'created there, deleted gone': {
        metadata: all.map(n => topics(n, {a: 'id-a'})),
        topicOrders: [
          ordered('a'),
          ordered('b'),
          ordered('b', {do: 'delete', endedAtMs: 30}),
          ordered('c', {result: 'info'}),
        ],
      },
      'a deletion that has no end yet': {
        metadata: all.map(n => topics(n, {a: 'id-a'})),
        topicOrders: [
          ordered('a'),
          ordered('b'),
          ordered('b', {do: 'delete', atMs: 15, endedAtMs: 15, result: 'open'}),
        ],
      },
      'orders that were under way when the nodes answered': {
        metadata: all.map(n => topics(n, {a: 'id-a', b: 'id-b'})),
        topicOrders: [
          ordered('a'),
          ordered('b'),
          ordered('b', {do: 'delete', atMs: 1_299, endedAtMs: 1_400}),
          ordered('c', {atMs: 1_299, endedAtMs: 1_400}),
        ],
      },
    },
    rejects: {
      'a created one that a node does not know': {
        evidence: {
          metadata: [topics(1, {a: 'id-a'}), topics(2, {}), topics(3, {a: 'id-a'})],
          topicOrders: [ordered('a')],
        },
        nodes: [2],
      },
      'a deleted one that is still there': {
        evidence: {
          metadata: [topics(1, {}), topics(2, {}), topics(3, {a: 'id-a'})],
          topicOrders: [ordered('a'), ordered('a', {do: 'delete', endedAtMs: 30})],
        },
      },
      'a partition that was added and is not there': {
        evidence: {
          metadata: all.map(n => topics(n, {a: 'id-a'})),
          topicOrders: [ordered('a'), ordered('a', {do: 'enlarge', partitions: 4, atMs: 25, endedAtMs: 30})],
        },
      },
      'other partitions': {
        evidence: {metadata: all.map(n => topics(n, {a: 'id-a'})), topicOrders: [ordered('a', {partitions: 1})]},
      },
    },
    cannotSee: {
      'a node that was not asked': {metadata: [topics(1, {a: 'id-a'})], topicOrders: [ordered('a')]},
      'nothing that was acknowledged': {
        metadata: all.map(n => topics(n, {})),
        topicOrders: [ordered('a', {result: 'fail'})],
      },
    },
  },
  'no-lost-write': {
    accepts: {'all read': {history: good}},
    rejects: {
      'a hole in what was read': {
        evidence: {history: new Book().sent('a', 0).sent('b', 1).sent('c', 2).drained({0: 'a', 2: 'c'}, 3).operations},
      },
    },
    cannotSee: {
      'nothing was acknowledged': {
        history: new Book().sent('a', undefined, {result: 'info'}).drained({}, 0).operations,
      },
      'nothing was read back': {history: new Book().sent('a', 0).operations},
      'not read to the end': {history: new Book().sent('a', 0).sent('b', 1).drained({0: 'a'}, 2).operations},
    },
  },
  'all-read-back': {
    accepts: {
      'all read': {history: good},
      'what may have happened was not': {
        history: new Book().sent('a', 0).sent('x', undefined, {result: 'info'}).drained({0: 'a'}, 1).operations,
      },
      'what may have happened did': {
        history: new Book().sent('a', 0).sent('x', undefined, {result: 'open'}).drained({0: 'a', 1: 'x'}, 2).operations,
      },
    },
    rejects: {
      'the end of the log is gone': {
        evidence: {history: new Book().sent('a', 0).sent('b', 1).drained({0: 'a'}, 1).operations},
      },
      'a partition that came back empty': {
        evidence: {history: new Book().sent('a', 0).drained({}, 0).operations},
      },
    },
    cannotSee: {'not read to the end': {history: new Book().sent('a', 0).sent('b', 1).drained({0: 'a'}, 2).operations}},
  },
  'one-record-per-offset': {
    accepts: {'one value an offset': {history: good}},
    rejects: {
      'two readers, two values': {
        evidence: {history: new Book().sent('a', 0).read(0, {0: 'a'}).read(0, {0: 'b'}, {process: 'r2'}).operations},
      },
      'an acknowledgement and a reader differ': {
        evidence: {history: new Book().sent('a', 0).read(0, {0: 'b'}).operations},
      },
    },
  },
  'no-duplicate': {
    accepts: {'each once': {history: good}},
    rejects: {
      'a retry appended twice': {
        evidence: {history: new Book().sent('a', 0).drained({0: 'a', 1: 'a'}, 2).operations},
      },
      'a producer’s own next batch refused': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .sent('b', undefined, {result: 'info', idempotent: true, error: 'OUT_OF_ORDER_SEQUENCE_NUMBER'})
            .drained({0: 'a'}, 1).operations,
        },
      },
      'in two partitions': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .drained({0: 'a'}, 1)
            .read(0, {0: 'a'}, {partition: 1, process: 'final-1', final: true, highWatermark: 1}).operations,
        },
      },
    },
  },
  'order-kept': {
    accepts: {'in order': {history: good}},
    rejects: {
      'a later send before an earlier one': {
        evidence: {history: new Book().sent('a', 1).sent('b', 0).drained({0: 'b', 1: 'a'}, 2).operations},
      },
      'a reader that goes back': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .sent('b', 1)
            .read(0, {0: 'a', 1: 'b'})
            .read(0, {0: 'a'})
            .drained({0: 'a', 1: 'b'}, 2).operations,
        },
      },
    },
  },
  'nothing-skipped': {
    accepts: {
      'record by record': {history: good},
      'over an offset that never existed': {
        history: new Book().sent('a', 0).sent('c', 2).drained({0: 'a', 2: 'c'}, 3).operations,
      },
    },
    rejects: {
      'a reader that passes over a record': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .sent('b', 1)
            .sent('c', 2)
            .read(0, {0: 'a', 2: 'c'})
            .drained({0: 'a', 1: 'b', 2: 'c'}, 3).operations,
        },
      },
    },
  },
  'nothing-vanished': {
    accepts: {'it stays': {history: good}},
    rejects: {
      'read, and gone in the end': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .sent('x', undefined, {result: 'info'})
            .read(0, {0: 'a', 1: 'x'})
            .drained({0: 'a'}, 1).operations,
        },
      },
    },
  },
  'no-aborted-read': {
    accepts: {'all of them sent': {history: good}},
    rejects: {
      'refused and read': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .sent('x', undefined, {result: 'fail', error: 'NOT_ENOUGH_REPLICAS'})
            .drained({0: 'a', 1: 'x'}, 2).operations,
        },
      },
      'never sent': {
        evidence: {history: new Book().sent('a', 0).drained({0: 'a', 1: 'ghost'}, 2).operations},
      },
    },
  },
  'real-time-order': {
    accepts: {
      'each after what was complete before it': {history: good},
      'a fetch that lags, which needs no quorum': {
        history: new Book().sent('a', 0).read(0, {}, {highWatermark: 0}).drained({0: 'a'}, 1).operations,
      },
    },
    rejects: {
      'a record placed before one that was acknowledged already': {
        evidence: {
          history: new Book().sent('b', 1).sent('a', 0, {process: 'p2'}).drained({0: 'a', 1: 'b'}, 2).operations,
        },
      },
      'a high watermark that falls': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .read(0, {0: 'a'}, {highWatermark: 1})
            .read(0, {}, {process: 'r2', highWatermark: 0})
            .drained({0: 'a'}, 1).operations,
        },
      },
      'a record above the high watermark of the same answer': {
        evidence: {
          history: new Book().sent('a', 0).read(0, {0: 'a'}, {highWatermark: 0}).drained({0: 'a'}, 1).operations,
        },
      },
    },
    cannotSee: {'nothing read to its end': {history: new Book().sent('a', 0).operations}},
  },
  'no-uncommitted-read': {
    accepts: {
      'a record that came after its commit was asked for': {
        history: committed('x').read(0, {0: 'x/0'}, READ_COMMITTED).operations,
      },
    },
    rejects: {
      'a record that came before': {
        evidence: {
          history: new Book()
            .sent('x/0', 0, {transaction: 'x', endedAtMs: 9, commitAskedAtMs: 8})
            .read(0, {0: 'x/0'}, READ_COMMITTED).operations,
        },
      },
      'a record whose commit was never requested': {
        evidence: {
          history: new Book()
            .sent('x/0', undefined, {transaction: 'x', result: 'fail'})
            .read(0, {0: 'x/0'}, READ_COMMITTED).operations,
        },
      },
    },
    cannotSee: {
      'a reader that is shown everything': {
        history: new Book()
          .sent('x/0', undefined, {transaction: 'x', result: 'fail'})
          .read(0, {0: 'x/0'}, {...READ_COMMITTED, uncommitted: true}).operations,
      },
    },
  },
  'newest-value-stays': {
    accepts: {
      'the newest value': {
        history: keyed('old', 'new').read(0, {}, found(1, 'new')).operations,
      },
    },
    rejects: {
      'an older one': {
        evidence: {
          history: keyed('old', 'new').read(0, {}, found(0, 'old')).operations,
        },
      },
    },
    cannotSee: {
      'no keys': {history: new Book().sent('a', 0).drained({0: 'a'}, 1).operations},
      'a topic that was not read to the end': {
        history: keyed('old').read(0, {}, {...found(0, 'old'), next: 1}).operations,
      },
    },
  },
  'transactions-atomic': {
    accepts: {
      'whole when it was committed, absent when it was aborted, either when nobody was told': {
        history: committed('x')
          .sent('y/0', undefined, {transaction: 'y', result: 'fail'})
          .sent('z/0', undefined, {transaction: 'z', result: 'info'})
          .sent('z/1', undefined, {transaction: 'z', result: 'info', partition: 1})
          .read(0, {0: 'x/0', 2: 'z/0'}, FINAL)
          .read(0, {0: 'x/1', 2: 'z/1'}, {...FINAL, partition: 1}).operations,
      },
    },
    rejects: {
      'one that is missing in a partition': {
        evidence: {
          history: committed('x')
            .read(0, {0: 'x/0'}, FINAL)
            .read(0, {}, {...FINAL, partition: 1}).operations,
        },
      },
      'one that nobody was told of, and of which a part is there': {
        evidence: {
          history: new Book()
            .sent('z/0', undefined, {transaction: 'z', result: 'info'})
            .sent('z/1', undefined, {transaction: 'z', result: 'info', partition: 1})
            .read(0, {0: 'z/0'}, FINAL)
            .read(0, {}, {...FINAL, partition: 1}).operations,
        },
      },
      'one that was aborted': {
        evidence: {
          history: new Book().sent('y/0', undefined, {transaction: 'y', result: 'fail'}).read(0, {0: 'y/0'}, FINAL)
            .operations,
        },
      },
    },
    cannotSee: {
      'no transaction': {history: new Book().sent('a', 0).drained({0: 'a'}, 1).operations},
      'a partition that was not read to the end': {history: committed('x').read(0, {0: 'x/0'}, FINAL).operations},
    },
  },
  'replicas-agree': {
    accepts: {'replicas without differences': {replicas: all.map(n => replica(n))}},
    rejects: {
      'a replica that lacks a record': {
        evidence: {replicas: [replica(1), replica(2), replica(3, [{offset: 4, final: 'e'}])]},
        nodes: [3],
      },
    },
    cannotSee: {
      'a leader that serves no reads': {replicas: [{...replica(1), source: undefined, failedAsLeader: true}]},
    },
  },
  'no-transaction-hangs': {
    accepts: {
      'a last stable offset that reaches the high watermark': {
        history: new Book().read(0, {}, {...FINAL, next: 0, lastStable: 0}).read(0, {0: 'x/0'}, FINAL).operations,
      },
    },
    rejects: {
      'one that never does': {
        evidence: {
          history: new Book().read(0, {}, {...FINAL, lastStable: 3, invokedAtMs: 0, endedAtMs: 60_000}).operations,
        },
      },
    },
    cannotSee: {
      'one that was not waited for': {history: new Book().read(0, {}, {...FINAL, lastStable: 3}).operations},
      'nothing that was read to the end': {history: committed('x').operations},
    },
  },
  'group-offsets-kept': {
    accepts: {
      'the last commit': {
        history: new Book()
          .sent('a', 0)
          .did('commit', {group: 'g', offset: 1})
          .did('committed', {group: 'g', offset: 1}).operations,
      },
      'an older one that was committed anew': {
        history: new Book()
          .sent('a', 0)
          .did('commit', {group: 'g', offset: 1})
          .did('commit', {group: 'g', offset: 5, result: 'info'})
          .did('committed', {group: 'g', offset: 5})
          .did('commit', {group: 'g', offset: 1, result: 'info'})
          .did('committed', {group: 'g', offset: 1}).operations,
      },
    },
    rejects: {
      'an older one': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .did('commit', {group: 'g', offset: 1})
            .did('commit', {group: 'g', offset: 5})
            .did('committed', {group: 'g', offset: 1}).operations,
        },
      },
      'one that was answered, and is gone again': {
        evidence: {
          history: new Book()
            .sent('a', 0)
            .did('commit', {group: 'g', offset: 1})
            .did('commit', {group: 'g', offset: 5, result: 'info'})
            .did('committed', {group: 'g', offset: 5})
            .did('committed', {group: 'g', offset: 1}).operations,
        },
      },
    },
    cannotSee: {'nobody who asked': {history: good}},
  },
  'same-members': {
    accepts: {
      'the same members at the same index, others at others': {
        readings: [
          ...all.map(n => reading(n, {groups: [group({voters: [1, 2, 3]})]})),
          reading(2, {groups: [group({applied: 34, voters: [1, 2, 3], learners: [4]})]}),
        ],
      },
    },
    rejects: {
      'other members at the same index': {
        evidence: {
          readings: [reading(1), reading(2, {groups: [group({voters: [2, 3, 4], votersOutgoing: [1, 2, 3]})]})],
        },
        nodes: [1, 2],
      },
      'a leader that told by itself that it is no voter': {
        evidence: {readings: [reading(1)], changes: [change(1, {role: 'leader', term: 4, members: {voters: [2, 3]}})]},
        nodes: [1],
      },
      'a leader that is no voter': {
        evidence: {readings: [reading(1, {groups: [group({role: 'leader', voters: [2, 3, 4]})]})]},
        nodes: [1],
      },
    },
    cannotSee: {'one answer alone': {readings: [reading(1)]}},
  },
  'same-state': {
    accepts: {
      'the same state at the same index': {
        readings: all.map(n => reading(n, {groups: [group({stateHash: 'aa'})]})),
      },
      'other states at other indexes': {
        readings: [
          ...all.map(n => reading(n, {groups: [group({stateHash: 'aa'})]})),
          reading(2, {groups: [group({applied: 34, stateHash: 'bb'})]}),
        ],
      },
    },
    rejects: {
      'other states at the same index': {
        evidence: {
          readings: [
            reading(1, {groups: [group({stateHash: 'aa'})]}),
            reading(2, {groups: [group({stateHash: 'bb'})]}),
          ],
        },
        nodes: [1, 2],
      },
    },
    cannotSee: {'one node alone': {readings: [reading(1, {groups: [group({stateHash: 'aa'})]})]}},
  },
  'vote-kept': {
    accepts: {
      'a vote that is reported again after a restart': {
        changes: [change(1, {incarnation: 'old1', role: 'leader'}), change(1)],
      },
    },
    hasNoOccasion: {
      'a vote that is reported once': {changes: [change(1)]},
      'a restart before the node has acted on its vote': {changes: [change(1, {incarnation: 'old1'}), change(1)]},
    },
    rejects: {
      'a leader that restarts without its vote': {
        evidence: {changes: [change(1, {incarnation: 'old1', role: 'leader'}), change(1, {vote: 0})]},
        nodes: [1],
      },
    },
  },
  'leader-has-committed': {
    accepts: {
      'a leader with all of it': {
        changes: [
          change(1, {role: 'leader', term: 3, commit: 31, lastIndex: 32}),
          change(2, {role: 'candidate', term: 4, commit: 30, lastIndex: 31}),
          change(2, {role: 'leader', term: 4, commit: 30, lastIndex: 32}),
        ],
      },
      'a leader of an older term that never committed anything': {
        changes: [
          change(1, {role: 'leader', term: 3, commit: 31, lastIndex: 32, serving: false}),
          change(2, {role: 'candidate', term: 4, commit: 30, lastIndex: 31, lastTerm: 2}),
          change(2, {role: 'leader', term: 4, commit: 30, lastIndex: 32}),
        ],
      },
    },
    rejects: {
      'a candidate whose log is too short': {
        evidence: {
          changes: [
            change(1, {role: 'leader', term: 3, commit: 31, lastIndex: 32}),
            change(2, {role: 'candidate', term: 4, commit: 30, lastIndex: 30}),
            change(2, {role: 'leader', term: 4, commit: 30, lastIndex: 31}),
          ],
        },
        nodes: [2],
      },
      'a candidate whose log is longer, and older': {
        evidence: {
          changes: [
            change(1, {role: 'leader', term: 3, commit: 31, lastIndex: 31, serving: true}),
            change(2, {role: 'candidate', term: 4, commit: 30, lastIndex: 40, lastTerm: 2}),
            change(2, {role: 'leader', term: 4, commit: 30, lastIndex: 41}),
          ],
        },
        nodes: [2],
      },
    },
    cannotSee: {'the first leader': {changes: [change(1, {role: 'leader', term: 1, commit: 0})]}},
  },
  'logs-match': {
    accepts: {
      'one log on all': {disks: all.map(n => disk(n, {groups: [onDisk({sums: sums()})]}))},
      'an end that was never committed': {disks: [disk(1, {groups: [onDisk({sums: sums()})]}), otherEnd]},
      'an end that was being overwritten when its node died': {
        disks: [disk(1, {groups: [onDisk({sums: sums()})]}), otherEnd],
        changes: [change(2, {incarnation: 'old2', commit: 31, synced: 25, lastTerm: 3, atMs: 900})],
      },
    },
    rejects: {
      'an end that its node had told as committed before it died': {
        evidence: {
          disks: [disk(1, {groups: [onDisk({sums: sums()})]}), otherEnd],
          changes: [change(2, {incarnation: 'old2', commit: 31, synced: 31, lastTerm: 3, atMs: 900})],
        },
        nodes: [1, 2],
      },
      'other bytes before the same index and term': {
        evidence: {
          disks: [disk(1, {groups: [onDisk({sums: sums()})]}), disk(2, {groups: [onDisk({sums: sums(12)})]})],
        },
        nodes: [1, 2],
      },
      'a tail that was kept behind an entry that took the place of another': {
        evidence: {
          disks: [
            disk(1, {groups: [onDisk({sums: sums()})]}),
            disk(2, {
              groups: [
                onDisk({
                  sums: sums(25),
                  terms: [
                    {from: 1, term: 1},
                    {from: 21, term: 3},
                    {from: 25, term: 4},
                    {from: 26, term: 3},
                  ],
                  damage: [{...place(900), why: 'the term falls from 4 to 3 at entry 26', fold: true}],
                }),
              ],
            }),
          ],
        },
        nodes: [1, 2],
      },
      'another term where both hold it for committed': {
        evidence: {
          disks: [
            disk(1, {groups: [onDisk({sums: sums()})]}),
            disk(2, {
              groups: [
                onDisk({
                  sums: sums(),
                  terms: [
                    {from: 1, term: 1},
                    {from: 30, term: 2},
                  ],
                }),
              ],
            }),
          ],
        },
      },
    },
    cannotSee: {
      'one copy': {disks: [disk(1, {groups: [onDisk({sums: sums()})]})]},
      'entries that were not read': {disks: [disk(1), disk(2)]},
      'a log with bytes that cannot be read': {
        disks: [
          disk(1, {groups: [onDisk({sums: sums()})]}),
          disk(2, {groups: [onDisk({sums: sums(12), damage: [{...place(900), why: 'CRC 1 should be 2'}]})]}),
        ],
      },
    },
  },
  'nothing-without-quorum': {
    accepts: {
      'writes that were tried and not acknowledged': {
        ...minority,
        history: new Book().sent('a', undefined, {invokedAtMs: 950, endedAtMs: 2_100, result: 'info'}).operations,
      },
      'one that was on its way before, and acks=1': {
        ...minority,
        history: new Book()
          .sent('a', 0, {invokedAtMs: 800, endedAtMs: 906})
          .sent('b', 1, {invokedAtMs: 950, endedAtMs: 960, acks: 1})
          .sent('c', undefined, {invokedAtMs: 950, endedAtMs: 1_950, result: 'fail'}).operations,
      },
    },
    rejects: {
      'a write that was sent then and acknowledged': {
        evidence: {...minority, history: new Book().sent('a', 3, {invokedAtMs: 950, endedAtMs: 960}).operations},
      },
    },
    cannotSee: {
      'a quorum that lived': {faults: [fault()], history: good},
      'nodes that came back, and nobody saw when they were started': {
        faults: [2, 3].map(n => fault({nodes: [n], ended: [`old${n}`], atMs: 1_000 * n, landedAtMs: 1_000 * n})),
        changes: [change(2, {atMs: 2_900}), change(3, {atMs: 3_900})],
        history: new Book().sent('a', 0, {invokedAtMs: 3_950, endedAtMs: 3_960}).operations,
      },
      'nobody who wrote': {...minority, history: new Book().sent('a', 0).operations},
    },
  },
  'damage-refused': {
    accepts: {
      'refused where it is damaged': {
        disks: [disk(2, {groups: [broken]})],
        starts: [start(2)],
        readings: [
          reading(2, {groups: [], refused: [{group: broken.group, file: 'wal_0_0.log', at: 900, why: 'CRC'}]}),
        ],
      },
    },
    rejects: {
      'opened in spite of it': {
        evidence: {
          disks: [disk(2, {groups: [broken]})],
          starts: [start(2)],
          readings: [reading(2, {groups: [group({recovery: report({entries: 8})})]})],
        },
        nodes: [2],
      },
      'refused at another place': {
        evidence: {
          disks: [disk(2, {groups: [broken]})],
          starts: [start(2)],
          readings: [
            reading(2, {groups: [], refused: [{group: broken.group, file: 'wal_0_0.log', at: 512, why: 'CRC'}]}),
          ],
        },
      },
    },
    cannotSee: {
      'no damage': {disks: [disk(2)], starts: [start(2)], readings: [reading(2)]},
      'a node that says nothing of it': {
        disks: [disk(2, {groups: [broken]})],
        starts: [start(2)],
        readings: [reading(2, {groups: []})],
      },
    },
  },
  'raft-rules': {
    accepts: {'an election': new RecordedCluster().elect([2, 3], 2).store([2, 3], [1, 1, 2]).evidence},
    rejects: {
      'a leader without a vote': {
        evidence: new RecordedCluster().elect([2], 2).store([2], [1, 1, 2]).evidence,
        nodes: [2],
      },
    },
  },
  'fault-happened': {
    accepts: {'the process is gone': {faults: [fault()]}},
    rejects: {},
    cannotSee: {'it is still there': {faults: [fault({landed: false, why: 'n1 is up'})]}, 'no fault': {}},
  },
  'no-unexpected-exit': {
    accepts: {
      'every exit was ordered': {exits: [exit(1), exit(2)]},
      'nodes that ran throughout': {readings: [reading(1)]},
    },
    cannotSee: {'no node was observed': {}},
    rejects: {
      'one that was not': {
        evidence: {exits: [exit(1), exit(2, {asked: false, how: 'CRASHED (exit 70)'})]},
        nodes: [2],
      },
    },
  },
}

describe('checks', () => {
  it('each has evidence that it must accept, and each but one evidence that it must reject', () => {
    expect(Object.keys(SCENARIOS).sort()).toEqual([...CHECKS.keys()].sort())
    // Whether a fault happened is never a failure of the cluster: what did not happen is unknown.
    for (const [id, trial] of Object.entries(SCENARIOS)) {
      expect(Object.keys(trial.accepts).length, id).toBeGreaterThan(0)
      if (id !== 'fault-happened') expect(Object.keys(trial.rejects).length, id).toBeGreaterThan(0)
    }
  })

  for (const [id, trial] of Object.entries(SCENARIOS)) {
    const judge = (parts: Partial<EvidenceSet>) => {
      const check = CHECKS.get(id)
      if (!check) throw new Error(`no check ${id}`)
      // The writes to the simulated disk of the embedded broker are not traced.
      const engine = id === 'raft-rules' ? {...about.engine, offers: []} : about.engine
      return runCheck(check, evidence(parts), {...about, engine}, 'again')
    }
    for (const [what, parts] of Object.entries(trial.accepts))
      it(`${id}: accepts ${what}`, () => {
        const verdict = judge(parts)
        expect(verdict).toMatchObject({check: id, result: 'pass', again: 'again'})
        expect(verdict.expected).not.toBe('')
        expect(verdict.seen).not.toBe('')
        expect(verdict.occasions).toBeGreaterThan(0)
      })
    for (const [what, parts] of Object.entries(trial.hasNoOccasion ?? {}))
      it(`${id}: has no occasion to fail with ${what}`, () => {
        expect(judge(parts)).toMatchObject({result: 'pass', occasions: 0})
      })
    for (const [what, {evidence: parts, nodes}] of Object.entries(trial.rejects))
      it(`${id}: rejects ${what}`, () => {
        const verdict = judge(parts)
        expect(verdict).toMatchObject({check: id, result: 'fail'})
        if (nodes) expect(verdict.nodes).toEqual(nodes)
        expect(verdict.anomalies).not.toEqual([])
        expect([...anomaliesOf(verdict), textOf(verdict)].join('\n')).toMatchSnapshot()
      })
    for (const [what, parts] of Object.entries(trial.cannotSee ?? {}))
      it(`${id}: is unknown with ${what}`, () => {
        expect(judge(parts)).toMatchObject({check: id, result: 'unknown'})
      })
    it(`${id}: is unknown without evidence, and when it breaks`, () => {
      expect(judge(emptyEvidence()).result).toBe('unknown')
      const check = CHECKS.get(id)
      if (!check) throw new Error(`no check ${id}`)
      const broken = {
        ...check,
        judge: () => {
          throw new Error('a bug of the check')
        },
      }
      const [first] = Object.values(trial.accepts)
      expect(runCheck(broken, evidence(first), about, '')).toMatchObject({
        result: 'unknown',
        because: 'a bug of the check',
      })
    })
  }
})

describe('what a failing verdict shows', () => {
  it('hard-state-recovered names disk, node, cause and the command that shows the bytes', () => {
    const check = CHECKS.get('hard-state-recovered')
    if (!check) throw new Error('no hard-state-recovered')
    const parts = {
      disks: [disk(2)],
      starts: [start(2)],
      readings: [
        reading(2, {groups: [group({recovery: report({term: 1, vote: 1, commit: 0, lastIndex: 20, entries: 20})})]}),
      ],
    }
    const verdict = runCheck(check, evidence(parts), about, '')
    expect(verdict.lines.map(({label}) => label)).toEqual(['disk', 'node', 'cause', 'see'])
    expect(textOf(verdict)).toMatchSnapshot()
    expect(verdict.cites).toEqual([
      {kind: 'place', node: 2, file: 'nodes/n2/wal/__meta/__raft_metadata/0/wal_0_0.log', at: 3_496, bytes: 63},
      {kind: 'reading', node: 2, incarnation: 'new2', source: 'control', pushed: false},
    ])
  })

  it('one-vote-per-term points at the leader who told of the vote that no disk knows', () => {
    const check = CHECKS.get('one-vote-per-term')
    if (!check) throw new Error('no one-vote-per-term')
    const parts = {
      changes: [change(1, {role: 'leader', term: 4, votes: [2], atMs: 500})],
      disks: [disk(2)],
    }
    const verdict = runCheck(check, evidence(parts), about, '')
    expect(verdict.cites).toMatchObject([{kind: 'reading', node: 1, pushed: true}])
  })

  it('a lost record is named with the disks that still hold it', () => {
    const check = CHECKS.get('all-read-back')
    if (!check) throw new Error('no all-read-back')
    const history = new Book().sent('a', 0).sent('b', 1).drained({0: 'a'}, 1).operations
    const parts = {history, disks: [disk(1, {records: held(['a', 'b'])}), disk(2)]}
    const verdict = runCheck(check, evidence(parts), about, '')
    expect(textOf(verdict)).toMatchSnapshot()
    expect(verdict.cites[0]).toMatchObject({kind: 'operation', operation: 2})
  })
})

it.each([
  'hard-state-recovered',
  'entries-recovered',
])('%s says how many logs a node had not opened when it was killed again', id => {
  const check = CHECKS.get(id)
  if (!check) throw new Error(`no ${id}`)
  expect([bounced(), restarted()].map(parts => runCheck(check, evidence(parts), about, '').seen)).toMatchSnapshot()
})

it.each([
  ['the same HardState', onDisk(), 'pass'],
  ['another HardState', onDisk({hardState: {term: 1, vote: 0, commit: 1_000, ...place(1)}}), 'unknown'],
])('hard-state-recovered, for a node that was killed again before any response, and left %s', (_, left, result) => {
  const {term, vote, commit} = {...report(), ...left.hardState}
  const {readings = [], ...rest} = bounced({...report(), term, vote, commit}, [left])
  const silent = evidence({...rest, readings: readings.slice(1)})
  expect(CHECKS.get('hard-state-recovered')?.judge(silent, about).result).toBe(result)
})

describe('a cluster of one node', () => {
  type State = Parameters<typeof group>[0]
  const alone = {...about, nodes: [1], quorum: 1, replicas: 1, lacks: {peers: 'the cluster has only one node'}}
  const state = (own: State) =>
    group({applied: 30, stateHash: 'aa', voters: [1], role: 'leader', serving: true, ...own})
  const before = reading(1, {groups: [state({})]})
  const afterRestart = (own: State) => reading(1, {incarnation: 'restarted', groups: [state(own)]})
  const replayed = (applied: number, stateHash: string): State => ({
    applied: 34,
    stateHash: 'cc',
    replayed: [{applied, stateHash}],
  })

  it.each<[string, string, string, State]>([
    ['same-state', 'has the same state at one index', 'pass', {}],
    ['same-state', 'has another state at one index', 'fail', {stateHash: 'bb'}],
    ['same-state', 'has replayed the state that it had', 'pass', replayed(30, 'aa')],
    ['same-state', 'has replayed another state', 'fail', replayed(30, 'bb')],
    ['same-state', 'was never seen twice at one index', 'unknown', replayed(33, 'bb')],
    ['same-state', 'has only a new topic of that name', 'unknown', {topicId: 'new', stateHash: 'bb'}],
    ['same-members', 'has the same members at a later index', 'pass', {applied: 34}],
    ['same-members', 'has other members at a later index', 'fail', {applied: 34, learners: [2]}],
    ['same-members', 'does not serve yet', 'unknown', {applied: 2, role: 'follower', serving: false, voters: []}],
  ])('%s, if after a restart it %s: %s', (id, _, result, own) => {
    expect(CHECKS.get(id)?.judge(evidence({readings: [before, afterRestart(own)]}), alone).result).toBe(result)
  })

  it('does not count the empty state as compared', () => {
    const readings = [reading(1, {groups: [state({applied: 0})]}), afterRestart({applied: 0})]
    expect(CHECKS.get('same-state')?.judge(evidence({readings}), alone).result).toBe('unknown')
  })

  it('may have had other members before a node was removed', () => {
    const readings = [afterRestart({applied: 20, voters: [1, 2]}), afterRestart({}), before]
    const faults = [{what: 'remove', nodes: [2], atMs: 0, landed: true}]
    expect(CHECKS.get('same-members')?.judge(evidence({readings, faults}), alone).result).toBe('pass')
  })

  it.each(['same-state', 'same-members'])('%s applies only after a restart, or with separate controllers', id => {
    const start = {node: 1, incarnation: 'restarted', previous: '', orderedAtMs: 0, readyAtMs: 1}
    const results = [
      CHECKS.get(id)?.judge(evidence({readings: [before]}), alone),
      CHECKS.get(id)?.judge(evidence({readings: [before], starts: [start]}), alone),
      CHECKS.get(id)?.judge(evidence({readings: [before]}), {...alone, nodes: [1, 2, 3, 4]}),
    ]
    expect(results.map(one => one?.result)).toEqual(['not applicable', 'unknown', 'unknown'])
  })
})
