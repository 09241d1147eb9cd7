import type {Finding} from './finding.ts'

export const NATS: readonly Finding[] = [
  {
    id: 'nats-purge-not-replayed',
    program: 'NATS 2.15.3',
    kind: 'new',
    text: 'With `sync_interval=always`, messages that a purge with `keep` has removed return on a replica after a kill. The replicas then differ.',
    upstream: 'Like nats-server 4213 (Maurice van Veen)',
    reproduction: {
      command: 'verify crash-points -e nats@2.15.3 --set sync_interval=always',
      shows: /^ +known .*does not replay a purge/m,
      isIntermittent: true,
    },
  },
  {
    id: 'nats-scale-up-loss',
    program: 'NATS 2.12.15',
    kind: 'new',
    text: 'All nodes are killed while a stream grows from one replica to three. The new replicas stay empty, and one of them can be elected.',
    upstream: 'Like nats-server 7509 (Maurice van Veen)',
    reproduction: {
      command: 'verify crash-points -e nats@2.12.15',
      shows: /^ +known .*elects an empty replica/m,
      isIntermittent: true,
    },
  },
  {
    id: 'nats-moved-replica',
    program: 'NATS 2.12.15',
    kind: 'new',
    text: 'After a restart while its only replica moves to another server, a stream has no leader.',
    reproduction: {
      command: 'verify crash-points -e nats@2.12.15',
      shows: /^FAIL .*membership/m,
      isIntermittent: true,
    },
  },
  {
    id: 'nats-lost-stream',
    program: 'NATS 2.10.22',
    kind: 'known',
    text: 'A stream that was created just before all nodes are killed no longer exists.',
    upstream: 'nats-server 6888 (Kyle Kingsbury)',
    reproduction: {command: 'verify recovery -e nats@2.10.22', shows: /its topic no longer exists/},
    control: {
      text: '2.10.23',
      command: 'verify recovery -e nats@2.10.23',
      mayFail: /^FAIL .*(rejoins and catches up|nodes are caught up)/,
    },
  },
  {
    id: 'nats-flipped-bit',
    program: 'NATS 2.12.1 and 2.15.3',
    kind: 'known',
    text: 'After one flipped bit, a node leads and skips a message that two replicas have.',
    upstream: 'nats-server 7549 (Kyle Kingsbury)',
    reproduction: {command: 'verify storage -e nats@2.12.1', shows: /^FAIL +4\.\d+ .*LOST \d/m},
  },
  {
    id: 'nats-lost-retry',
    program: 'NATS 2.10.29',
    kind: 'known',
    text: 'A retry with `Nats-Msg-Id` across a leader change is acknowledged, but never stored.',
    upstream: 'nats-server 6415, 6486',
    reproduction: {
      command: 'verify network -e nats@2.10.29',
      shows: /^FAIL .*sent again with its id is stored once/m,
      isIntermittent: true,
    },
    control: {text: '2.15.3', command: 'verify network -e nats@2.15.3'},
  },
  {
    id: 'nats-returned-purge',
    program: 'NATS 2.11.1',
    kind: 'known',
    text: 'Messages that a partial purge or a rollup has removed return after a kill.',
    upstream: 'nats-server 6685',
    reproduction: {
      command: 'verify compaction -e nats@2.11.1',
      shows: /is present, although (keepLast|purge|rollup)/,
    },
    // It has nats-returned-message.
    control: {
      text: '2.15.3',
      command: 'verify compaction -e nats@2.15.3',
      mayFail: /^FAIL .*removed records stay removed/,
    },
  },
  {
    id: 'nats-lost-consumers',
    program: 'NATS 2.12.5',
    kind: 'known',
    text: 'A stream that was updated loses its consumers when nodes restart from a metadata snapshot.',
    upstream: 'nats-server 7939, fixed in 2.12.6',
    reproduction: {
      command: 'verify metadata -e nats@2.12.5',
      shows: /^FAIL .*acknowledged topics, consumers and settings/m,
      isIntermittent: true,
    },
  },
  {
    id: 'nats-returned-message',
    program: 'NATS 2.15.3',
    kind: 'known',
    text: 'A message that `max_msgs_per_subject` has removed returns after a kill, if its successor was deleted, purged or rolled up.',
    upstream: 'nats-server 8505, 8506 (Maurice van Veen)',
    reproduction: {
      command: 'verify examples/returned-message.ts -e nats@2.15.3',
      shows: /^FAIL .*removed records stay removed/m,
      isIntermittent: true,
    },
  },
  {
    id: 'nats-late-fsync',
    program: 'NATS 2.12.1',
    kind: 'documented',
    text: 'Acknowledged messages are fsynced only every two minutes.',
    upstream: 'nats-server 7564 (Kyle Kingsbury)',
    reproduction: {
      command: 'verify power-loss -e nats@2.12.1',
      shows: /^LOST +\d+ +power loss on all nodes/m,
      exitCode: 0,
    },
    control: {text: '`sync_interval=always`', command: 'verify power-loss -e nats@2.12.1 --set sync_interval=always'},
  },
]
