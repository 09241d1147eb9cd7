import {example, type Finding} from './finding.ts'

export const ETCD: readonly Finding[] = [
  {
    id: 'etcd-snapshot-rename',
    program: 'etcd 3.7.5',
    text: 'After a power loss just after it has received a snapshot, a member lacks the writes that it had missed, and reports that it is healthy.',
    upstream: {
      state: 'fix proposed',
      sources: 'etcd 22498, pull requests 22499 (goingforstudying-ctrl) and 22518 (charlieanna)',
    },
    reproduction: {
      command: example('etcd-snapshot-rename', 'etcd@3.7.5'),
      finds: {crash: {fault: 'power-loss', cause: 'directory-not-synced', file: 'member/snap/db'}},
    },
    recognition: {
      engine: 'etcd',
      releases: ['3.7.5'],
      signature: {
        cause: 'directory-not-synced',
        call: 'rename',
        file: 'member/snap/db',
        fault: 'power-loss',
        harms: ['loss', 'wrong-data'],
        callPath: 'storage.OpenSnapshotBackend < etcdserver.(*EtcdServer).applySnapshot',
      },
    },
  },
  {
    id: 'etcd-directories',
    program: 'etcd 3.7.5',
    text: 'A new member does not fsync the directories that hold its data. Where only POSIX is guaranteed, a power loss can remove them.',
    upstream: {state: 'no report found', sources: 'Like etcd 6368 (ramanala) and 22340 (gyuho)'},
    reproduction: {
      command: example('etcd-directories', 'etcd@3.7.5 --file-system posix'),
      finds: {check: 'history', losesData: true},
    },
    control: {text: '`--file-system ext4`', command: example('etcd-directories', 'etcd@3.7.5 --file-system ext4')},
  },
  {
    id: 'etcd-early-compaction',
    program: 'etcd 3.5.4 and 3.7.5',
    text: 'A member panics if its start takes longer than the period of its automatic compaction.',
    upstream: {state: 'no report found'},
    reproduction: {
      command: example(
        'etcd-early-compaction',
        'etcd@3.7.5 --set auto-compaction-retention=1s --set feature-gates=InitialCorruptCheck=true',
      ),
      finds: {check: 'no-unexpected-exit', quotes: /nil pointer/},
    },
  },
  {
    id: 'etcd-closed-auth-store',
    program: 'etcd 3.7.5',
    text: 'With authentication, a member panics if a watch is created while it installs a snapshot.',
    upstream: {state: 'fix proposed', sources: 'etcd pull request 23270 (Victor Mendes)'},
    search: 'explore -e etcd@3.7.5 --workloads watch --faults kill,pause --for 30m',
  },
  {
    id: 'etcd-early-response',
    program: 'etcd 3.5.4',
    text: 'A single member acknowledges a write before it is in the WAL, so a crash loses it.',
    upstream: {state: 'fixed', release: '3.5.5', sources: 'etcd 14370 (hasethuraman)'},
    reproduction: {
      command: example('etcd-early-response', 'etcd@3.5.4'),
      finds: {crash: {fault: 'kill', harm: 'loss', cause: 'acknowledged-before-write'}},
    },
    control: {text: '3.7.5', command: example('etcd-early-response', 'etcd@3.7.5')},
  },
  {
    id: 'etcd-consistent-index',
    program: 'etcd 3.5.2',
    text: 'After a kill, one member lacks an acknowledged write that the others have.',
    upstream: {state: 'fixed', release: '3.5.3', sources: 'etcd 13766 (liuycsd)'},
    search: 'explore -e etcd@3.5.2 --workloads kv --faults kill --rate 1000/s --set auto-compaction-retention=100ms',
    control: {text: '3.7.5'},
  },
  {
    id: 'etcd-empty-wal',
    program: 'etcd 3.7.5',
    text:
      'A single member that is killed in its first start, once its WAL exists, has no voters and never serves. ' +
      'Nor do three members that are all killed at that point.',
    upstream: {
      state: 'fix proposed',
      sources: 'etcd 12578 (explained by ptabor) and 22924, pull request 22925 (Harrison Crosse)',
    },
    reproduction: {
      command: example('etcd-empty-wal', 'etcd@3.7.5'),
      finds: {crash: {fault: 'kill', cause: 'not-atomic', file: 'member/wal'}},
    },
    recognition: {
      engine: 'etcd',
      releases: ['3.7.5'],
      signature: {
        cause: 'not-atomic',
        call: 'rename',
        file: 'member/wal',
        fault: 'kill',
        harms: ['unavailable'],
        beforeFirstAcknowledgement: true,
        callPath: 'wal.(*WAL).renameWAL < wal.Create < etcdserver.bootstrapNewWAL',
      },
    },
  },
  {
    id: 'etcd-torn-database',
    program: 'etcd 3.7.5',
    text: 'A member cannot start again if the power fails while bbolt writes the first pages of its database.',
    upstream: {state: 'documented', sources: "bbolt's README, and etcd 16596"},
    reproduction: {
      command: example('etcd-torn-database', 'etcd@3.7.5'),
      finds: {crash: {fault: 'power-loss', cause: 'incomplete-write', file: 'member/snap/db'}},
    },
    recognition: {
      engine: 'etcd',
      releases: ['3.7.5'],
      signature: {
        cause: 'incomplete-write',
        call: 'write',
        file: 'member/snap/db',
        fault: 'power-loss',
        harms: ['exit'],
        beforeFirstAcknowledgement: true,
        callPath: 'bbolt.(*DB).init < bbolt.Open < backend.newBackend',
      },
    },
  },
  {
    id: 'etcd-flipped-bit',
    program: 'etcd 3.7.5',
    text: 'A member serves a flipped bit of its database as a changed value, because bbolt has no checksums for data.',
    upstream: {state: 'documented'},
    reproduction: {
      command: example('etcd-flipped-bit', 'etcd@3.7.5'),
      finds: {check: 'history', quotes: /\bglipped\.\d+/},
    },
  },
]
