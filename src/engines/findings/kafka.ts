import {type Control, example, type Finding, type Reproduction} from './finding.ts'

function durability(flags: string, more: Partial<Reproduction> = {}): Reproduction {
  const finds = {outcome: more.exitCode === 0 ? 'lost' : 'fail', check: 'history', losesData: true} as const
  return {command: `verify durability -e kafka@${flags}`, finds, ...more}
}

/** `durability` reruns the incident with its advice. */
function advised(change: string): Control {
  return {text: `\`${change}\``, advice: change}
}

const NEWER_RELEASE: Control = {text: 'The default release', advice: 'kafka@'}

export const KAFKA: readonly Finding[] = [
  {
    id: 'kafka-skipped-segment',
    program: 'Kafka 4.3.1',
    text: 'A replica with a truncated or deleted old segment rejoins the ISR. As leader, it silently skips the missing records.',
    upstream: {state: 'no report found'},
    reproduction: {
      command: example('kafka-skipped-segment', 'kafka@4.3.1'),
      finds: {check: 'history', losesData: true},
    },
  },
  {
    id: 'kafka-lost-truncation',
    program: 'Kafka 4.4.0',
    text: "Where only POSIX is guaranteed, a power loss undoes a follower's truncation. It rejoins the ISR with uncommitted records in place of committed ones.",
    upstream: {
      state: 'no report found',
      sources: 'Like KAFKA-21650 and its pull request 24497, which describe such records but name no lost truncation',
    },
    reproduction: {command: example('kafka-lost-truncation', 'kafka@4.4.0'), finds: {check: 'replicas-agree'}},
    control: {
      text: '`--file-system ext4`',
      command: example('kafka-lost-truncation', 'kafka@4.4.0 --file-system ext4'),
    },
  },
  {
    id: 'kafka-deleted-user',
    program: 'Kafka 4.4.0',
    text: 'One SCRAM user is created and deleted. After a clean restart, the other users of that mechanism can be gone.',
    upstream: {state: 'fixed', sources: 'KAFKA-20774, pull request 22763'},
    reproduction: {command: example('kafka-deleted-user', 'kafka@4.4.0'), finds: {difference: 'users disappears'}},
  },
  {
    id: 'kafka-stale-retention',
    program: 'Kafka 4.4.0',
    text: 'After a restart, a topic has the settings of a deleted topic of the same name. A shorter retention then deletes its records.',
    upstream: {
      state: 'fix proposed',
      sources: 'KAFKA-21617, pull request 24347 (ehddnr301); AutoMQ 3556 (1sonofqiu), fixed in that fork',
    },
    reproduction: {
      command: example('kafka-stale-retention', 'kafka@4.4.0'),
      finds: {difference: 'topics/*/configs/retention.ms changes'},
    },
  },
  {
    id: 'kafka-time-index',
    program: 'Kafka 4.4.0',
    text: 'After a power loss, retention deletes a rolled segment whose records were fsynced, because its time index was not.',
    upstream: {state: 'no report found', sources: 'Like KAFKA-20979'},
    reproduction: {
      command: example('kafka-time-index', 'kafka@4.4.0 --set flush.messages=1'),
      finds: {crash: {fault: 'power-loss', file: 'crash-states-*/*.timeindex'}},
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
    text: 'All records of a partition are deleted, and its replicas are killed soon afterwards. New records can then get offsets that were already acknowledged.',
    upstream: {state: 'no report found'},
    reproduction: {
      command: example(
        'kafka-reused-offsets',
        'kafka@4.4.0 --set broker.session.timeout.ms=20000 --set replica.high.watermark.checkpoint.interval.ms=600000',
      ),
      finds: {check: 'lab-assertion', step: 2, quotes: /^offset \d+$/m},
    },
  },
  {
    id: 'kafka-last-replica',
    program: 'Kafka 3.9.1',
    text: 'The last in-sync replica loses its unsynced records and leads again. The others truncate their intact copies.',
    upstream: {
      state: 'fixed',
      release: '4.0.0',
      sources: 'KIP-966 (Calvin Liu), which new clusters use by default since 4.1.0',
    },
    reproduction: durability('3.9.1 --incidents last-power'),
    control: NEWER_RELEASE,
  },
  {
    id: 'kafka-empty-snapshot',
    program: 'Kafka 3.5.1',
    text: 'A metadata snapshot is renamed before its fsync, and is empty after a power loss.',
    upstream: {state: 'fixed', release: '3.5.2', sources: 'KAFKA-15312 (José Armando García Sancio)'},
    reproduction: durability('3.5.1 --incidents snapshot', {finds: {check: 'lab-assertion', quotes: /\.checkpoint: /}}),
    control: NEWER_RELEASE,
  },
  {
    id: 'kafka-isolated-leader',
    program: 'Kafka 3.5.1',
    text: 'An isolated quorum leader never resigns.',
    upstream: {state: 'fixed', release: '3.7.0', sources: 'KAFKA-15489 (Luke Chen)'},
    reproduction: {
      command: example('kafka-isolated-leader', 'kafka@3.5.1'),
      finds: {check: 'lab-assertion'},
    },
    control: {text: '3.9.1', command: example('kafka-isolated-leader', 'kafka@3.9.1')},
  },
  {
    id: 'kafka-recreated-topic',
    program: 'Kafka 3.6.2',
    text: 'A topic is deleted and recreated while a broker is down, and that broker never creates its replica.',
    upstream: {state: 'fixed', release: '3.7.0', sources: 'KAFKA-14616'},
    search: 'verify metadata -e kafka@3.6.2',
    control: {text: '4.4.0'},
  },
  {
    id: 'kafka-reassignment',
    program: 'Kafka 3.6.2',
    text: 'A reassignment that keeps a dead replica completes with too few in-sync copies.',
    upstream: {state: 'fixed', release: '3.8.0', sources: 'KAFKA-15665'},
    search: 'verify metadata -e kafka@3.6.2',
    control: {text: '4.4.0'},
  },
  {
    id: 'kafka-no-pre-vote',
    program: 'Kafka 3.9.1',
    text: 'Without pre-vote, a returning voter deposes the leader. Raft permits that, so `verify network` reports it and exits 0.',
    upstream: {state: 'fixed', release: '4.0.0', sources: 'KIP-996'},
    reproduction: {command: example('kafka-no-pre-vote', 'kafka@3.9.1'), finds: {check: 'lab-assertion'}},
    control: {text: '4.3.1', command: example('kafka-no-pre-vote', 'kafka@4.3.1')},
  },
  {
    id: 'kafka-late-end-txn',
    program: 'Kafka 4.3.1',
    text: "With the old transaction protocol, a late EndTxn ends the producer's next transaction. The run reports it, and exits 0.",
    upstream: {state: 'reported', sources: 'KAFKA-17754 (Kyle Kingsbury)'},
    reproduction: {
      command: 'verify examples/late-requests.ts -e kafka@4.3.1',
      finds: {outcome: 'not applicable', step: 1},
      exitCode: 0,
    },
    control: {text: 'The protocol of KIP-890', step: 2},
  },
  {
    id: 'kafka-hanging-transaction',
    program: 'Kafka 3.5.1',
    text: 'A write after its abort marker leaves a hanging transaction.',
    upstream: {state: 'fixed', release: '3.6.0', sources: 'KIP-890 (Justine Olshan)'},
    reproduction: {
      command: 'verify examples/late-requests.ts -e kafka@3.5.1',
      finds: {check: 'lab-assertion', step: 3},
    },
    control: {text: '4.3.1', command: 'verify examples/late-requests.ts -e kafka@4.3.1'},
  },
  {
    id: 'kafka-upgrade-markers',
    program: 'Kafka 4.2.0',
    text: 'During a rolling upgrade, a new coordinator sends transaction markers in a version that old brokers reject, and transactions stall.',
    upstream: {state: 'fixed', release: '4.2.1', sources: 'KAFKA-20322 (fixed by rreddy-22)'},
    reproduction: {
      command: 'verify upgrade -e kafka@4.1.1 --to kafka@4.2.0 --fail-fast',
      // The suite moves the coordinators to the new release, unless the restart of n2 has already done so.
      finds: {check: 'lab-assertion'},
    },
    control: {text: '4.2.1', command: 'verify upgrade -e kafka@4.1.1 --to kafka@4.2.1'},
  },
  {
    id: 'kafka-no-fsync',
    program: 'Kafka 4.3.1',
    text: 'Records are acknowledged before any fsync, so a power loss on all nodes loses some.',
    upstream: {state: 'documented'},
    reproduction: durability('4.3.1 --incidents all-power', {exitCode: 0}),
    control: advised('log.flush.interval.messages=1'),
  },
  {
    id: 'kafka-crashed-followers',
    program: 'Kafka 4.3.1',
    text: 'Followers that have crashed are not eligible. A power loss on the leader alone then loses records with `acks=all`.',
    upstream: {state: 'documented', sources: 'KIP-966'},
    reproduction: durability('4.3.1 --incidents crash-power'),
    control: advised('log.flush.interval.messages=1'),
  },
  {
    id: 'kafka-unclean-election',
    program: 'Kafka 4.3.1',
    text: 'With unclean elections, a stale replica is elected.',
    upstream: {state: 'documented', sources: 'KIP-106'},
    reproduction: durability('4.3.1 --incidents last-kill --set unclean.leader.election.enable=true'),
    control: advised('unclean.leader.election.enable=false'),
  },
  {
    id: 'kafka-one-copy',
    program: 'Kafka 4.3.1',
    text: "With Kafka's default `min.insync.replicas`, one copy satisfies `acks=all`.",
    upstream: {state: 'documented'},
    reproduction: durability('4.3.1 --incidents last-power --set min.insync.replicas=1'),
    control: advised('min.insync.replicas=2'),
  },
  {
    id: 'kafka-offsets-on-one-disk',
    program: 'Kafka 4.3.1',
    text: "With Kafka's sample file, a group's offsets are on one disk.",
    upstream: {state: 'documented'},
    reproduction: durability('4.3.1 --incidents coordinator --set offsets.topic.replication.factor=1', {
      finds: {check: 'lab-assertion', step: 1},
    }),
    control: advised('offsets.topic.replication.factor=3'),
  },
  {
    id: 'kafka-acks-1',
    program: 'Kafka 4.3.1',
    text: 'With `acks=1`, an isolated leader acknowledges records that are later truncated.',
    upstream: {state: 'documented'},
    reproduction: durability('4.3.1 --incidents isolate --acks 1', {exitCode: 0}),
    control: advised('acks=all'),
  },
]
