// The bugs of docs/findings.md that the crash search can meet.
import type {KnownFinding} from '../base/contracts/crash-search.ts'

const ETCD_FILES = 'member/snap/db'
const NATS_FILES = 'jetstream/**'
const KAFKA_FILES = '__cluster_metadata-0/*'
const RABBITMQ_FILES = 'names.dets'
const IN_PLACE = ['created-in-place', 'rewritten-in-place', 'not-synced']

export const KNOWN_FINDINGS: readonly KnownFinding[] = [
  {
    id: 'kafka-time-index',
    title: 'Kafka deletes a segment whose time index was not fsynced',
    programWrites: KAFKA_FILES,
    causes: ['not-synced'],
    file: '*.timeindex',
  },
  {
    id: 'nats-returned-message',
    title: 'NATS returns a message that a limit has removed (nats-server 8505)',
    programWrites: NATS_FILES,
    workload: 'removal',
    // Only a read shows what a limit has removed.
    anomalies: ['returned after read', 'returned after readReplica', 'returned after readLimits'],
  },
  {
    id: 'nats-purge-not-replayed',
    title: 'NATS does not replay a purge that keeps the last messages',
    programWrites: NATS_FILES,
    workload: 'removal',
    anomalies: ['returned after keepLast'],
  },
  {
    id: 'nats-scale-up-loss',
    title: 'NATS elects an empty replica of a stream that was being scaled up',
    programWrites: NATS_FILES,
    workload: 'membership',
    anomalies: ['lost'],
  },
  {
    id: 'etcd-snapshot-rename',
    title: 'etcd does not fsync the rename that installs a received database',
    programWrites: ETCD_FILES,
    causes: ['directory-not-synced'],
    file: '*.snap.db',
  },
  {
    id: 'etcd-empty-wal',
    title: 'etcd has no members after a kill in its first start (etcd 12578)',
    programWrites: ETCD_FILES,
    causes: ['not-atomic'],
    file: 'member/wal.tmp',
  },
  {
    id: 'etcd-wal-nil',
    title: 'etcd goes on without a WAL if an fsync fails while it creates one',
    programWrites: ETCD_FILES,
    causes: ['error-ignored'],
    file: 'member',
    during: 'first start',
  },
  {
    id: 'etcd-torn-database',
    title: "etcd's database can be torn while it is created (etcd 16596)",
    programWrites: ETCD_FILES,
    causes: ['incomplete-write'],
    file: ETCD_FILES,
    during: 'first start',
  },
  {
    id: 'etcd-directories',
    title: 'a new etcd member does not fsync its directories',
    programWrites: ETCD_FILES,
    causes: ['directory-not-synced'],
  },
  {
    id: 'rabbitmq-directories',
    title: 'a new RabbitMQ node does not fsync its directories',
    programWrites: RABBITMQ_FILES,
    causes: ['directory-not-synced'],
  },
  {
    id: 'rabbitmq-feature-flags',
    title: 'RabbitMQ rewrites its feature flags in place',
    programWrites: RABBITMQ_FILES,
    causes: IN_PLACE,
    file: '*feature_flags',
  },
  {
    id: 'rabbitmq-names',
    title: 'RabbitMQ registers a new queue without a sync',
    programWrites: RABBITMQ_FILES,
    causes: ['not-synced'],
    file: 'names.dets',
  },
  {
    id: 'consul-node-id',
    title: 'Consul cannot start with an empty node-id (consul 3489)',
    programWrites: 'serf/local.snapshot',
    causes: IN_PLACE,
    file: 'node-id',
  },
  {
    id: 'badger-empty-file',
    title: 'Badger cannot open an empty memtable file (badger 2207)',
    programWrites: 'KEYREGISTRY',
    causes: ['truncated-before-unlink', 'created-in-place'],
    file: '*.mem',
  },
  {
    id: 'beanstalkd-binlog',
    title: 'beanstalkd does not protect its binlog against crashes',
    programWrites: 'binlog.1',
    causes: ['incomplete-write', 'deleted-too-early'],
    file: 'binlog.*',
  },
  {
    id: 'beanstalkd-io-errors',
    title: 'beanstalkd continues after an I/O error in its binlog (beanstalkd 477, 536)',
    programWrites: 'binlog.1',
    causes: ['fsync-error-ignored', 'error-ignored'],
    file: 'binlog.*',
  },
  {
    id: 'postgresql-lock-file',
    title: 'PostgreSQL refuses an empty lock file, by design, until it is removed',
    programWrites: 'global/pg_control',
    causes: IN_PLACE,
    file: 'postmaster.pid',
  },
  {
    id: 'lowdb-rename',
    title: 'lowdb replaces its file without any fsync (lowdb 352, 549)',
    programWrites: '.*.json.tmp',
    causes: ['renamed-before-fsync', 'directory-not-synced'],
    file: '.*.json.tmp',
  },
]
