import type {Finding} from './finding.ts'

const RABBITMQ = {needs: 'rabbitmq-server'}
const RECORDED = 'test/fixtures/chronik-server'

export const OTHERS: readonly Finding[] = [
  {
    id: 'rabbitmq-names',
    program: 'RabbitMQ 4.2.5',
    kind: 'new',
    text: 'A quorum queue that was declared just before all nodes are killed loses its confirmed messages, and no longer responds.',
    upstream: 'In part: ra 443 (visciang), rabbitmq-server 15725 (timur-ND)',
    reproduction: {...RABBITMQ, command: 'verify recovery -e rabbitmq', shows: /^FAIL +8 /m},
    control: {text: 'The older queues of the same run'},
  },
  {
    id: 'rabbitmq-forgotten-votes',
    program: 'RabbitMQ 4.2.5',
    kind: 'new',
    text: 'After a crash and a power loss soon afterwards, a node has forgotten the terms and votes of its queues.',
    reproduction: {
      ...RABBITMQ,
      command: 'verify storage -e rabbitmq',
      shows: /^FAIL .*(HardState|term)/m,
      isIntermittent: true,
    },
  },
  {
    id: 'rabbitmq-feature-flags',
    program: 'RabbitMQ 4.2.5',
    kind: 'new',
    text: 'The list of feature flags is rewritten in place without an fsync. After a power loss soon after the first start, the node cannot boot.',
    reproduction: {...RABBITMQ, command: 'explore -e rabbitmq', shows: /feature_flags/, isIntermittent: true},
  },
  {
    id: 'rabbitmq-directories',
    program: 'RabbitMQ 4.2.5',
    kind: 'new',
    text: 'A new node does not fsync the directories that hold its data. Where only POSIX is guaranteed, a power loss can remove them.',
    reproduction: {
      ...RABBITMQ,
      command: 'verify crash-points -e rabbitmq -n 1 --file-system posix',
      shows: /^ +known .*does not fsync its directories/m,
    },
  },
  {
    id: 'chronik-server-hard-state',
    program: 'chronik-server 2.5.0 and 2.10.4',
    kind: 'new',
    text: 'A restarted node does not recover its HardState, so it can vote twice in one term. The command reads the recorded files of 2.5.0 in a checkout.',
    reproduction: {
      command: `verify from ${RECORDED}/before ${RECORDED}/after --node-log 2=${RECORDED}/after/node2/recovery.log`,
      shows: /^FAIL .*HardState/m,
    },
  },
  {
    id: 'gdbm-failed-msync',
    program: 'GDBM 1.23',
    kind: 'new',
    text: '`gdbmtool -s` exits 0 after a failed msync, and a power loss then removes the record.',
    reproduction: {command: 'verify examples/commands/gdbm.ts', needs: 'gdbmtool', shows: /^FAIL .*error in msync/m},
  },
  {
    id: 'beanstalkd-binlog',
    program: 'beanstalkd 1.12',
    kind: 'new',
    text: 'A kill between the writes of one record leaves a job of zeros. Compaction deletes a binlog before it has rewritten its last job. Jobs are acknowledged after a failed fsync, and no longer logged after a failed write.',
  },
  {
    id: 'lowdb-rename',
    program: 'lowdb 7.0.1',
    kind: 'new',
    text: 'The database is renamed into place without an fsync, so a power loss can leave a file that cannot be parsed.',
    control: {text: 'steno with an fsync of the file and its directory'},
  },
  {
    id: 'dqlite-first-start',
    program: 'go-dqlite 1.11.5',
    kind: 'new',
    text: 'A new node writes `info.yaml` before `cluster.yaml`. After a kill between them, it refuses every start.',
  },
  {
    id: 'pysyncobj-empty-journal',
    program: 'PySyncObj 0.3.17',
    kind: 'new',
    text: 'A kill just after the creation of the journal leaves it empty. Every later start fails, because an empty file cannot be mapped.',
  },
  {
    id: 'seaweedfs-raft-single-node',
    program: 'seaweedfs/raft 1.2.4',
    kind: 'new',
    text: 'A node without peers commits entries without an fsync, so a power loss removes acknowledged writes.',
  },
  {
    id: 'consul-node-id',
    program: 'Consul 1.7.3',
    kind: 'known',
    text: '`node-id` is created in place, and never fsynced. After a kill or a power loss it can be empty, and the agent no longer starts.',
    upstream: 'consul 3489',
  },
  {
    id: 'badger-empty-file',
    program: 'Badger 4.9.6',
    kind: 'known',
    text: 'A memtable file is empty just after its creation, and is truncated before it is deleted. After a kill at either point, the next open fails, and the one after it works.',
    upstream: 'badger 2207',
    control: {text: "For the deletion, ristretto's `MmapFile.Delete` without its truncation"},
  },
  {
    id: 'mercurial-dirstate',
    program: 'Mercurial 7.1.2',
    kind: 'known',
    text: 'Mercurial does not fsync. After a power loss during `hg commit`, the repository can be unreadable, or the commit is gone.',
    upstream: 'ALICE (Pillai and others, OSDI 2014)',
    reproduction: {
      command: 'verify examples/commands/mercurial.ts --fail-fast',
      needs: 'hg',
      shows: /^ +cause .*\.hg/m,
    },
  },
  {
    id: 'git-no-fsync',
    program: 'Git 2.56.0',
    kind: 'documented',
    text: 'By default, Git fsyncs neither loose objects nor references. A power loss during or after `git commit` can leave empty objects, or undo the commit.',
    upstream: '`core.fsync` in git-config',
    reproduction: {command: 'verify examples/commands/git.ts --fail-fast', needs: 'git', shows: /^ +cause .*\.git/m},
  },
  {
    id: 'sqlite-rollback-journal',
    program: 'SQLite 3.53.4',
    kind: 'documented',
    text: 'With a rollback journal and `synchronous=FULL`, a power loss can undo the last transaction.',
    upstream: '`PRAGMA synchronous` in its manual',
    reproduction: {
      command: 'verify examples/commands/sqlite.ts --fail-fast',
      env: {JOURNAL_MODE: 'delete'},
      needs: 'sqlite3',
      shows: /^FAIL .*unlink of db-journal/m,
    },
    control: {text: 'WAL mode', command: 'verify examples/commands/sqlite.ts'},
  },
  {
    id: 'postgresql-lock-file',
    program: 'PostgreSQL 15.18',
    kind: 'documented',
    text: 'A kill just after the creation of `postmaster.pid` leaves it empty. The server refuses to start until the file is removed, and its hint says so.',
  },
]
