// Storage libraries, which were tested through adapters.
import type {Finding} from './finding.ts'

const FOUND: readonly Finding[] = [
  {
    id: 'raft-wal-sealed-tail',
    program: 'hashicorp/raft-wal 0.4.2',
    kind: 'new',
    text: 'After a kill or a `Close` between the append that fills a segment and its rotation, every append fails with "segment is sealed", also after a restart.',
  },
  {
    id: 'raft-wal-first-segment',
    program: 'hashicorp/raft-wal 0.4.2',
    kind: 'new',
    text: 'An fsync fails in the first `Open`, and the power fails during a second one. The empty log then no longer opens, because its first segment exists.',
  },
  {
    id: 'etcd-wal-stale-header',
    program: "etcd 3.7.5's `wal` package",
    kind: 'new',
    text: 'A kill during a rotation leaves a header in `0.tmp`, which the next rotation reuses without truncating it. If its header is shorter, and nothing is appended before the next stop, the WAL fails its CRC check.',
  },
  {
    id: 'etcd-wal-nil',
    program: "etcd 3.7.5's `wal` package",
    kind: 'new',
    text: 'If the fsync of the parent directory fails, `Create` returns neither a WAL nor an error, and skips its cleanup.',
    upstream: 'Like etcd 10688 (joshcc3)',
  },
  {
    id: 'bbolt-short-first-write',
    program: 'raft-boltdb 2.3.1 with bbolt 1.3.5',
    kind: 'new',
    text: 'A full disk cuts the first write of the database short. Every later `Open` ends the process with SIGBUS.',
    upstream:
      "Like `etcd-torn-database`, which it has too. bbolt's README warns of a power failure at that point, but not of a full disk",
  },
  {
    id: 'tidwall-wal-failed-fsync',
    program: 'tidwall/wal 1.2.1',
    kind: 'new',
    text: 'It acknowledges entries behind one whose fsync has failed. After a power loss, the log does not open.',
  },
  {
    id: 'pogreb-index',
    program: 'pogreb 0.10.2',
    kind: 'new',
    text: '`Close` removes the lock file, which requests a recovery, without an fsync of the index. After a power loss, synced keys are missing, or the store does not open.',
  },
  {
    id: 'surrealkv-rotation',
    program: 'surrealkv 0.21.2',
    kind: 'new',
    text: 'A kill after a memtable rotation loses the acknowledged write that has caused the rotation.',
  },
  {
    id: 'rocksdb-torn-manifest',
    program: 'RocksDB 11.8.1',
    kind: 'new',
    text: 'If a power loss tears the last record of the manifest and keeps its length, the store does not open with the default options.',
  },
  {
    id: 'raft-wal-truncation',
    program: 'hashicorp/raft-wal 0.4.0',
    kind: 'known',
    text: 'After a truncation of the tail and a clean reopening, the entries before it cannot be read. That needs no fault, so the result is unknown.',
    upstream: 'raft-wal 31 (rledisez), fixed in 0.4.1',
    control: {text: '0.4.2'},
  },
  {
    id: 'tidwall-wal-tail',
    program: 'tidwall/wal 1.2.1',
    kind: 'known',
    text: 'Entries have no checksums. If a power loss leaves zeros in place of an append, each byte is read as an empty entry.',
    upstream: 'For a torn tail, tidwall/wal 21',
  },
  {
    id: 'dque-torn-item',
    program: 'joncrlsn/dque c2ef48c5',
    kind: 'known',
    text: "After a kill between the writes of an item's length and its data, the queue does not open.",
    upstream: 'dque 33 (baryluk)',
  },
  {
    id: 'dque-empty-segment',
    program: 'joncrlsn/dque c2ef48c5',
    kind: 'known',
    text: 'After a kill before an emptied segment is deleted, or an error in that deletion, the queue seems empty although later segments hold items.',
    upstream: 'dque 40 (nikolaydimitrov)',
  },
  {
    id: 'surrealkv-compaction',
    program: 'surrealkv 0.21.2',
    kind: 'known',
    text: 'A compaction does not fsync its table. After a power loss, the store does not open.',
    upstream: 'surrealkv 390 and 391',
  },
]

export const LIBRARIES: readonly Finding[] = FOUND.map(finding => ({...finding, needsAdapter: true}))
