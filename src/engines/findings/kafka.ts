import {type Control, example, type Finding, type Reproduction} from './finding.ts'

const LOSS = /(FAIL|LOST) +[1-9][\d,]* of/

function durability(flags: string, more: Partial<Reproduction> = {}): Reproduction {
  return {command: `verify durability -e kafka@${flags}`, shows: LOSS, ...more}
}

/** `durability` reruns the incident with its advice. */
function advised(change: string): Control {
  return {text: `\`${change}\``, inSameRun: new RegExp(`  ${change.replaceAll('.', '\\.')} \\(rerun: lost 0 of`)}
}

const NEWER_RELEASE: Control = {text: 'The default release', inSameRun: / {2}kafka@[\d.]+ \(rerun: lost 0 of/}

export const KAFKA: readonly Finding[] = [
  {
    id: 'kafka-skipped-segment',
    program: 'Kafka 4.3.1',
    kind: 'new',
    text: 'A replica with a truncated or deleted old segment rejoins the ISR. As leader, it silently skips the missing records.',
    reproduction: {
      command: example('kafka-skipped-segment', 'kafka@4.3.1'),
      shows: /^FAIL .*served unchanged after the damage/m,
    },
  },
  {
    id: 'kafka-lost-truncation',
    program: 'Kafka 4.4.0',
    kind: 'new',
    text: "Where only POSIX is guaranteed, a power loss undoes a follower's truncation. It rejoins the ISR with uncommitted records in place of committed ones.",
    reproduction: {command: example('kafka-lost-truncation', 'kafka@4.4.0'), shows: /^FAIL +\d+ +replicas compared/m},
    control: {
      text: '`--file-system ext4`',
      command: example('kafka-lost-truncation', 'kafka@4.4.0 --file-system ext4'),
    },
  },
  {
    id: 'kafka-deleted-user',
    program: 'Kafka 4.4.0',
    kind: 'new',
    text: 'One SCRAM user is created and deleted. After a clean restart, the other users of that mechanism can be gone.',
    reproduction: {command: example('kafka-deleted-user', 'kafka@4.4.0'), shows: /users: .* before, absent after/},
  },
  {
    id: 'kafka-stale-retention',
    program: 'Kafka 4.4.0',
    kind: 'known',
    text: 'After a restart, a topic has the settings of a deleted topic of the same name. A shorter retention then deletes its records.',
    upstream: 'AutoMQ 3556 (1sonofqiu), fixed only in that fork',
    reproduction: {command: example('kafka-stale-retention', 'kafka@4.4.0'), shows: /configs\/retention\.ms/},
  },
  {
    id: 'kafka-time-index',
    program: 'Kafka 4.4.0',
    kind: 'new',
    text: 'After a power loss, retention deletes a rolled segment whose records were fsynced, because its time index was not.',
    upstream: 'Like KAFKA-20979',
    reproduction: {
      command: example('kafka-time-index', 'kafka@4.4.0 --set flush.messages=1'),
      shows: /^ +cause .*\.timeindex/m,
    },
    recognition: {
      engine: 'kafka',
      releases: ['4.4.0'],
      signature: {
        cause: 'not-synced',
        call: 'write',
        file: 'crash-states-*/*.timeindex',
        fault: 'power-loss',
        harms: ['loss'],
        // The stack of a write through a mapping is that of its mmap.
        callPath: 'AbstractIndex.createMappedBuffer < AbstractIndex.createAndAssignMmap < AbstractIndex.<init>',
      },
    },
  },
  {
    id: 'kafka-reused-offsets',
    program: 'Kafka 4.4.0',
    kind: 'new',
    text: 'All records of a partition are deleted, and its replicas are killed soon afterwards. New records can then get offsets that were already acknowledged.',
    reproduction: {
      command: example(
        'kafka-reused-offsets',
        'kafka@4.4.0 --set broker.session.timeout.ms=20000 --set replica.high.watermark.checkpoint.interval.ms=600000',
      ),
      shows: /^FAIL .*the next record gets a new offset +offset \d+/m,
    },
  },
  {
    id: 'kafka-last-replica',
    program: 'Kafka 3.9.1',
    kind: 'known',
    text: 'The last in-sync replica loses its unsynced records and leads again. The others truncate their intact copies.',
    upstream: 'KIP-966 (Calvin Liu)',
    reproduction: durability('3.9.1 --incidents last-power'),
    control: NEWER_RELEASE,
  },
  {
    id: 'kafka-empty-snapshot',
    program: 'Kafka 3.5.1',
    kind: 'known',
    text: 'A metadata snapshot is renamed before its fsync, and is empty after a power loss.',
    upstream: 'KAFKA-15312 (José Armando García Sancio)',
    reproduction: durability('3.5.1 --incidents snapshot', {shows: /the snapshot is empty/}),
    control: NEWER_RELEASE,
  },
  {
    id: 'kafka-isolated-leader',
    program: 'Kafka 3.5.1',
    kind: 'known',
    text: 'An isolated quorum leader never resigns.',
    upstream: 'KAFKA-15489 (Luke Chen)',
    reproduction: {
      command: example('kafka-isolated-leader', 'kafka@3.5.1'),
      shows: /^FAIL .*the isolated leader steps down/m,
    },
    control: {text: '3.9.1', command: example('kafka-isolated-leader', 'kafka@3.9.1')},
  },
  {
    id: 'kafka-recreated-topic',
    program: 'Kafka 3.6.2',
    kind: 'known',
    text: 'A topic is deleted and recreated while a broker is down, and that broker never creates its replica.',
    upstream: 'KAFKA-14616',
    search: 'verify metadata -e kafka@3.6.2',
    control: {text: '4.4.0'},
  },
  {
    id: 'kafka-reassignment',
    program: 'Kafka 3.6.2',
    kind: 'known',
    text: 'A reassignment that keeps a dead replica completes with too few in-sync copies.',
    upstream: 'KAFKA-15665',
    search: 'verify metadata -e kafka@3.6.2',
    control: {text: '4.4.0'},
  },
  {
    id: 'kafka-no-pre-vote',
    program: 'Kafka 3.9.1',
    kind: 'known',
    text: 'Without pre-vote, a returning voter deposes the leader. Raft permits that, so `verify network` reports it and exits 0.',
    upstream: 'KIP-996',
    reproduction: {command: example('kafka-no-pre-vote', 'kafka@3.9.1'), shows: /^FAIL .*does not raise its term/m},
    control: {text: '4.3.1', command: example('kafka-no-pre-vote', 'kafka@4.3.1')},
  },
  {
    id: 'kafka-late-end-txn',
    program: 'Kafka 4.3.1',
    kind: 'known',
    text: "With the old transaction protocol, a late EndTxn ends the producer's next transaction. The run reports it, and exits 0.",
    upstream: 'KAFKA-17754 (Kyle Kingsbury)',
    reproduction: {
      command: 'verify examples/late-requests.ts -e kafka@4.3.1',
      shows: /hazard of the old protocol: aborted read/,
      exitCode: 0,
    },
    control: {text: 'The protocol of KIP-890', inSameRun: /^PASS +\d+ +late EndTxn, KIP-890/m},
  },
  {
    id: 'kafka-hanging-transaction',
    program: 'Kafka 3.5.1',
    kind: 'known',
    text: 'A write after its abort marker leaves a hanging transaction.',
    upstream: 'KIP-890 (Justine Olshan)',
    reproduction: {command: 'verify examples/late-requests.ts -e kafka@3.5.1', shows: /^FAIL .*hanging transaction/m},
    control: {text: '4.3.1', command: 'verify examples/late-requests.ts -e kafka@4.3.1'},
  },
  {
    id: 'kafka-upgrade-markers',
    program: 'Kafka 4.2.0',
    kind: 'known',
    text: 'During a rolling upgrade, a new coordinator sends transaction markers in a version that old brokers reject, and transactions stall.',
    upstream: 'KAFKA-20322 (fixed by rreddy-22)',
    reproduction: {
      command: 'verify upgrade -e kafka@4.1.1 --to kafka@4.2.0 --fail-fast',
      // The suite moves the coordinators to the new release, unless the restart of n2 has already done so.
      shows: /^FAIL .*transactions are committed (with new coordinators and old leaders|after the upgrade of n2)/m,
    },
    control: {text: '4.2.1', command: 'verify upgrade -e kafka@4.1.1 --to kafka@4.2.1'},
  },
  {
    id: 'kafka-no-fsync',
    program: 'Kafka 4.3.1',
    kind: 'documented',
    text: 'Records are acknowledged before any fsync, so a power loss on all nodes loses some.',
    reproduction: durability('4.3.1 --incidents all-power', {exitCode: 0}),
    control: advised('log.flush.interval.messages=1'),
  },
  {
    id: 'kafka-crashed-followers',
    program: 'Kafka 4.3.1',
    kind: 'documented',
    text: 'Followers that have crashed are not eligible. A power loss on the leader alone then loses records with `acks=all`.',
    upstream: 'KIP-966',
    reproduction: durability('4.3.1 --incidents crash-power'),
    control: advised('log.flush.interval.messages=1'),
  },
  {
    id: 'kafka-unclean-election',
    program: 'Kafka 4.3.1',
    kind: 'documented',
    text: 'With unclean elections, a stale replica is elected.',
    upstream: 'KIP-106',
    reproduction: durability('4.3.1 --incidents last-kill --set unclean.leader.election.enable=true'),
    control: advised('unclean.leader.election.enable=false'),
  },
  {
    id: 'kafka-one-copy',
    program: 'Kafka 4.3.1',
    kind: 'documented',
    text: "With Kafka's default `min.insync.replicas`, one copy satisfies `acks=all`.",
    reproduction: durability('4.3.1 --incidents last-power --set min.insync.replicas=1'),
    control: advised('min.insync.replicas=2'),
  },
  {
    id: 'kafka-offsets-on-one-disk',
    program: 'Kafka 4.3.1',
    kind: 'documented',
    text: "With Kafka's sample file, a group's offsets are on one disk.",
    reproduction: durability('4.3.1 --incidents coordinator --set offsets.topic.replication.factor=1', {
      shows: /1 offset/,
    }),
    control: advised('offsets.topic.replication.factor=3'),
  },
  {
    id: 'kafka-acks-1',
    program: 'Kafka 4.3.1',
    kind: 'documented',
    text: 'With `acks=1`, an isolated leader acknowledges records that are later truncated.',
    reproduction: durability('4.3.1 --incidents isolate --acks 1', {exitCode: 0}),
    control: advised('acks=all'),
  },
]
