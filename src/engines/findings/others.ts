import {example, type Finding} from './finding.ts'

const RECORDED = 'test/fixtures/chronik-server'

export const OTHERS: readonly Finding[] = [
  {
    id: 'rabbitmq-names',
    program: 'RabbitMQ 4.2.5',
    text: 'A quorum queue that was declared just before all nodes are killed loses its confirmed messages, and no longer responds.',
    upstream: {
      state: 'fix proposed',
      sources: 'ra pull request 715 (Zabrane); in part also ra 443 (visciang) and rabbitmq-server 15725 (timur-ND)',
    },
    reproduction: {command: example('rabbitmq-names', 'rabbitmq'), finds: {check: 'history', step: 2}},
    control: {text: 'An older queue of the same run', step: 1},
  },
  {
    id: 'rabbitmq-forgotten-votes',
    program: 'RabbitMQ 4.2.5',
    text: 'After a crash and a power loss soon afterwards, a node has forgotten the terms and votes of its queues.',
    upstream: {state: 'fix proposed', sources: 'ra pull request 732 (Zabrane)'},
    search: 'verify storage -e rabbitmq',
  },
  {
    id: 'rabbitmq-feature-flags',
    program: 'RabbitMQ 4.2.5',
    text: 'The list of feature flags is rewritten in place without an fsync. After a power loss soon after the first start, the node cannot boot.',
    upstream: {state: 'no report found'},
    reproduction: {
      command: example('rabbitmq-feature-flags', 'rabbitmq'),
      // `rabbit_feature_flags` expects one term in that file, and reads none.
      finds: {check: 'no-unexpected-exit', quotes: /\{case_clause,\{ok,\[\]\}\}/},
    },
  },
  {
    id: 'rabbitmq-directories',
    program: 'RabbitMQ 4.2.5',
    text: 'A new node does not fsync the directories that hold its data. Where only POSIX is guaranteed, a power loss can remove them.',
    upstream: {state: 'no report found'},
    reproduction: {
      command: example('rabbitmq-directories', 'rabbitmq --file-system posix'),
      finds: {check: 'history', losesData: true},
    },
  },
  {
    id: 'chronik-server-hard-state',
    program: 'chronik-server 2.5.0 and 2.10.4',
    text: 'A restarted node does not recover its HardState, so it can vote twice in one term. The command reads the recorded files of 2.5.0 in a checkout.',
    upstream: {state: 'no report found', sources: '2.17.0 has a new Raft store, which was not tested'},
    reproduction: {
      command: `verify from ${RECORDED}/before ${RECORDED}/after --node-log 2=${RECORDED}/after/node2/recovery.log`,
      finds: {check: 'hard-state-recovered'},
    },
  },
  {
    id: 'gdbm-failed-msync',
    program: 'GDBM 1.23',
    text: '`gdbmtool -s` exits 0 after a failed msync, and a power loss then removes the record.',
    upstream: {state: 'no report found'},
    reproduction: {
      command: 'verify examples/commands/gdbm.ts',
      needs: 'gdbmtool',
      finds: {crash: {fault: 'error', call: 'msync', file: 'db'}},
    },
  },
  {
    id: 'beanstalkd-binlog',
    program: 'beanstalkd 1.12',
    text: 'A kill between the writes of one record leaves a job of zeros.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'apt-get',
      crash: {fault: 'kill', harm: 'wrong-data', cause: 'incomplete-write', file: 'binlog.*'},
    },
  },
  {
    id: 'beanstalkd-io-errors',
    program: 'beanstalkd 1.12',
    text: 'Jobs are acknowledged after a failed fsync, and no longer logged after a failed write.',
    upstream: {state: 'reported', sources: 'beanstalkd 477 (kr) and 536 (ysmolsky)'},
    programLab: {
      needs: 'apt-get',
      crash: {fault: 'error', harm: 'loss', cause: 'error-ignored', file: 'binlog.*'},
    },
  },
  {
    id: 'lowdb-rename',
    program: 'lowdb 7.0.1',
    text: 'The database is renamed into place without an fsync, so a power loss can leave a file that cannot be parsed.',
    upstream: {
      state: 'reported',
      sources: 'lowdb 352 (anbang) and 549 (super-ax) report the symptom, in older releases',
    },
    control: {text: 'steno with an fsync of the file and its directory'},
    programLab: {
      needs: 'npm',
      crash: {fault: 'power-loss', harm: 'exit', cause: 'renamed-before-fsync', file: 'db.json'},
      quotes: /SyntaxError/,
    },
  },
  {
    id: 'dqlite-first-start',
    program: 'go-dqlite 1.11.5',
    text: 'A new node writes `info.yaml` before `cluster.yaml`. After a kill between them, it refuses every start.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'apt-get',
      crash: {fault: 'kill', harm: 'exit', cause: 'not-atomic'},
      quotes: /inconsistent info\.yaml and cluster\.yaml/,
    },
  },
  {
    id: 'pysyncobj-empty-journal',
    program: 'PySyncObj 0.3.17',
    text: 'A kill just after the creation of the journal leaves it empty. Every later start fails, because an empty file cannot be mapped.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'python3',
      crash: {fault: 'kill', harm: 'exit', cause: 'created-in-place', file: 'journal'},
      quotes: /cannot mmap an empty file/,
    },
  },
  {
    id: 'pysyncobj-snapshot-commit',
    program: 'PySyncObj 0.3.17',
    text: 'A former leader that begins to receive a snapshot commits its own uncommitted entries. It acknowledges writes that the cluster does not have, and serves stale reads.',
    upstream: {state: 'no report found', sources: 'Like PySyncObj 166 (tangruize) and ScyllaDB 9965'},
    programLab: {needs: 'python3', check: 'lab-assertion', quotes: /\bnull\b/},
  },
  {
    id: 'seaweedfs-raft-single-node',
    program: 'seaweedfs/raft 1.2.4',
    text: 'A node without peers commits entries without an fsync, so a power loss removes acknowledged writes.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'loss', cause: 'not-synced', file: 'log'},
    },
  },
  {
    id: 'consul-node-id',
    program: 'Consul 1.7.3',
    text: '`node-id` is created in place, and never fsynced. After a kill or a power loss it can be empty, and the agent no longer starts.',
    upstream: {state: 'fix proposed', sources: 'consul 3489, pull request 24295 (Noah Washington)'},
    programLab: {
      needs: 'micromamba',
      crash: {fault: 'kill', harm: 'exit', cause: 'created-in-place', file: 'node-id'},
      quotes: /Failed to setup node ID/,
    },
  },
  {
    id: 'badger-empty-file',
    program: 'Badger 4.9.6',
    text: 'A memtable file is empty just after its creation, and is truncated before it is deleted. After a kill at either point, the next open fails, and the one after it works.',
    upstream: {state: 'fix proposed', sources: 'badger 2207, pull requests 2331 and 2356'},
    control: {text: "For the deletion, ristretto's `MmapFile.Delete` without its truncation"},
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'exit', cause: 'created-in-place', file: '*.mem'},
      quotes: /while opening memtables/,
    },
  },
  {
    id: 'mercurial-dirstate',
    program: 'Mercurial 7.1.2',
    text: 'Mercurial does not fsync. After a power loss during `hg commit`, the repository can be unreadable, or the commit is gone.',
    upstream: {state: 'reported', sources: 'ALICE (Pillai and others, OSDI 2014)'},
    reproduction: {
      command: 'verify examples/commands/mercurial.ts --fail-fast',
      needs: 'hg',
      finds: {crash: {fault: 'power-loss'}, quotes: /\.hg\//},
    },
  },
  {
    id: 'git-no-fsync',
    program: 'Git 2.56.0',
    text: 'By default, Git fsyncs neither loose objects nor references. A power loss during or after `git commit` can leave empty objects, or undo the commit.',
    upstream: {state: 'documented', sources: '`core.fsync` in git-config'},
    reproduction: {
      command: 'verify examples/commands/git.ts --fail-fast',
      needs: 'git',
      finds: {crash: {fault: 'power-loss'}, quotes: /\.git\//},
    },
  },
  {
    id: 'sqlite-rollback-journal',
    program: 'SQLite 3.53.4',
    text: 'With a rollback journal and `synchronous=FULL`, a power loss can undo the last transaction.',
    upstream: {state: 'documented', sources: '`PRAGMA synchronous` in its manual'},
    reproduction: {
      command: 'verify examples/commands/sqlite.ts --fail-fast',
      env: {JOURNAL_MODE: 'delete'},
      needs: 'sqlite3',
      finds: {crash: {fault: 'power-loss', call: 'unlink', file: 'db-journal'}},
    },
    control: {text: 'WAL mode', command: 'verify examples/commands/sqlite.ts'},
  },
  {
    id: 'postgresql-lock-file',
    program: 'PostgreSQL 15.18',
    text: 'A kill just after the creation of `postmaster.pid` leaves it empty. The server refuses to start until the file is removed, and its hint says so.',
    upstream: {state: 'documented'},
    programLab: {
      needs: 'micromamba',
      crash: {fault: 'kill', harm: 'exit', cause: 'created-in-place', file: 'postmaster.pid'},
      quotes: /"postmaster\.pid" is empty/,
    },
  },
]
