import type {Finding} from './finding.ts'

const COMPACTING_KV = '--workloads kv --faults kill --rate 1000/s --set auto-compaction-retention=100ms'
const EARLY_COMPACTION = /nil pointer/

export const ETCD: readonly Finding[] = [
  {
    id: 'etcd-snapshot-rename',
    program: 'etcd 3.7.5',
    kind: 'new',
    text: 'After a power loss just after it has received a snapshot, a member lacks the writes that it had missed, and reports that it is healthy.',
    reproduction: {
      command: 'verify crash-points -e etcd@3.7.5',
      shows: /^ +known .*installs a received database/m,
      isIntermittent: true,
    },
  },
  {
    id: 'etcd-directories',
    program: 'etcd 3.7.5',
    kind: 'new',
    text: 'A new member does not fsync the directories that hold its data. Where only POSIX is guaranteed, a power loss can remove them.',
    upstream: 'Like etcd 6368 (ramanala) and 22340 (gyuho)',
    reproduction: {
      command: 'verify crash-points -e etcd@3.7.5 -n 1 --file-system posix --for 100s',
      shows: /^ +known .*does not fsync its directories/m,
    },
  },
  {
    id: 'etcd-early-compaction',
    program: 'etcd 3.5.4 and 3.7.5',
    kind: 'new',
    text: 'A member panics if its start takes longer than the period of its automatic compaction.',
    reproduction: {command: 'explore -e etcd@3.5.4', shows: EARLY_COMPACTION, isIntermittent: true},
  },
  {
    id: 'etcd-early-response',
    program: 'etcd 3.5.4',
    kind: 'known',
    text: 'A single member acknowledges a write before it is in the WAL, so a crash loses it.',
    upstream: 'etcd 14370 (hasethuraman), fixed in 3.5.5',
    reproduction: {
      command: 'verify crash-points -e etcd@3.5.4 -n 1 --fail-fast',
      shows: /^ +cause +a record is acknowledged before/m,
    },
    control: {text: '3.5.16', command: 'verify crash-points -e etcd@3.5.16 -n 1 --for 100s', mayFail: /^ +known /m},
  },
  {
    id: 'etcd-consistent-index',
    program: 'etcd 3.5.2',
    kind: 'known',
    text: 'After a kill, one member lacks an acknowledged write that the others have.',
    upstream: 'etcd 13766 (liuycsd)',
    reproduction: {command: `explore -e etcd@3.5.2 ${COMPACTING_KV}`, shows: /n\d differs/, isIntermittent: true},
    control: {text: '3.7.5', command: `explore -e etcd@3.7.5 ${COMPACTING_KV}`, mayFail: EARLY_COMPACTION},
  },
  {
    id: 'etcd-empty-wal',
    program: 'etcd 3.7.5',
    kind: 'known',
    text: 'A single member that is killed in its first start, once its WAL exists, has no voters and never serves.',
    upstream: 'etcd 12578 (explained by ptabor)',
    reproduction: {
      command: 'verify crash-points -e etcd@3.7.5',
      shows: /^ +known .*no members after a kill/m,
      isIntermittent: true,
    },
  },
  {
    id: 'etcd-torn-database',
    program: 'etcd 3.7.5',
    kind: 'documented',
    text: 'A member cannot start again if the power fails while bbolt writes the first pages of its database.',
    upstream: "bbolt's README, and etcd 16596",
    reproduction: {command: 'verify crash-points -e etcd@3.7.5', shows: /^ +known .*while it is created/m},
  },
  {
    id: 'etcd-flipped-bit',
    program: 'etcd 3.7.5',
    kind: 'documented',
    text: 'A member serves a flipped bit of its database as a changed value, because bbolt has no checksums for data.',
    reproduction: {
      command: 'verify wal -e etcd@3.7.5 --fail-fast',
      shows: /^FAIL +\d+ +bit flip/m,
      isIntermittent: true,
    },
  },
]
