// Storage libraries, which were tested through adapters.
import type {Finding} from './finding.ts'

const FOUND: readonly Finding[] = [
  {
    id: 'raft-wal-sealed-tail',
    program: 'hashicorp/raft-wal 0.4.2',
    kind: 'new',
    text: 'After a kill or a `Close` between the append that fills a segment and its rotation, every append fails with "segment is sealed", also after a restart. A kill during a truncation, which seals a segment too, has the same effect.',
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'unavailable', cause: 'not-atomic', file: '*.wal'},
      seen: /segment is sealed/,
    },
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
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'exit', cause: 'not-atomic', file: 'wal/*.wal'},
      seen: /crc mismatch/,
    },
  },
  {
    id: 'etcd-wal-nil',
    program: "etcd 3.7.5's `wal` package",
    kind: 'new',
    text: 'If the fsync of the parent directory fails, `Create` returns neither a WAL nor an error, and skips its cleanup.',
    upstream: 'Like etcd 10688 (joshcc3)',
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'exit', cause: 'error-ignored', file: 'data'},
      seen: /nil pointer dereference/,
    },
  },
  {
    id: 'bbolt-short-first-write',
    program: 'raft-boltdb 2.3.1 with bbolt 1.3.5',
    kind: 'new',
    text: 'A full disk cuts the first write of the database short. Every later `Open` ends the process with SIGBUS.',
    upstream:
      "Like `etcd-torn-database`, which it has too. bbolt's README warns of a power failure at that point, but not of a full disk",
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'exit', cause: 'error-ignored', file: 'raft.db'},
      seen: /fatal error: fault/,
    },
  },
  {
    id: 'tidwall-wal-failed-fsync',
    program: 'tidwall/wal 1.2.1',
    kind: 'new',
    text: 'It acknowledges entries behind one whose fsync has failed. After a power loss, the log does not open.',
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'unavailable', cause: 'fsync-error-ignored'},
      seen: /log corrupt/,
    },
  },
  {
    id: 'pogreb-index',
    program: 'pogreb 0.10.2',
    kind: 'new',
    text: '`Close` removes the lock file, which requests a recovery, without an fsync of the index. After a power loss, synced keys are missing, or the store does not open.',
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'exit', cause: 'not-synced', file: 'index.pmt'},
      seen: /opening index/,
    },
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
    id: 'dragonboat-torn-log',
    program: 'dragonboat v4 at 076c7f64',
    kind: 'new',
    text: 'If a power loss tears the last append to the log store `tan` and keeps its length, every start panics with "crc mismatch".',
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'exit', cause: 'incomplete-write', file: 'tandb/node-*/*.log'},
      seen: /crc mismatch/,
    },
  },
  {
    id: 'dragonboat-flag-file',
    program: 'dragonboat v4 at 076c7f64',
    kind: 'new',
    text: 'A kill just after the creation of `dragonboat.ds` leaves it empty. At every later start, `NewNodeHost` returns neither a host nor an error, and its caller panics.',
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'exit', cause: 'created-in-place', file: 'dragonboat.ds'},
      seen: /nil pointer dereference/,
    },
  },
  {
    id: 'tinydb-overwrite',
    program: 'TinyDB 4.9.0',
    kind: 'known',
    text: 'The database is overwritten in place, and truncated afterwards. After a kill in between, it cannot be parsed.',
    upstream: 'tinydb 301 (soermejo) and 461 (frankhuurman) report the symptom, in older releases',
    programLab: {
      needs: 'python3',
      crash: {fault: 'kill', harm: 'unavailable', cause: 'not-atomic', file: 'db.json'},
      seen: /Extra data/,
    },
  },
  {
    id: 'duckdb-torn-wal',
    program: 'DuckDB 1.1.3',
    kind: 'known',
    text: 'After a kill within a write to the WAL, new transactions are appended behind the torn record. Unless a checkpoint comes first, the next start loses them, or fails.',
    upstream: 'duckdb 14785 (Mytherin), fixed in 1.2.0',
    programLab: {
      needs: 'python3',
      crash: {fault: 'kill', harm: 'exit', cause: 'incomplete-write', file: 'db.wal'},
      seen: /Corrupt WAL file/,
    },
  },
  {
    id: 'raft-wal-truncation',
    program: 'hashicorp/raft-wal 0.4.0',
    kind: 'known',
    text: 'After a truncation of the tail and a clean reopening, the entries before it cannot be read. That needs no fault, so the result is unknown.',
    upstream: 'raft-wal 31 (rledisez), fixed in 0.4.1',
    control: {text: '0.4.2'},
    programLab: {needs: 'go', result: 'unknown', seen: /sealed segment has no index block/},
  },
  {
    id: 'tidwall-wal-tail',
    program: 'tidwall/wal 1.2.1',
    kind: 'known',
    text: 'Entries have no checksums. If a power loss leaves zeros in place of an append, each byte is read as an empty entry.',
    upstream: 'For a torn tail, tidwall/wal 21',
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'wrong-data', cause: 'incomplete-write'},
      seen: /\(empty\)/,
    },
  },
  {
    id: 'dque-torn-item',
    program: 'joncrlsn/dque c2ef48c5',
    kind: 'known',
    text: "After a kill between the writes of an item's length and its data, the queue does not open.",
    upstream: 'dque 33 (baryluk)',
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'exit', cause: 'incomplete-write', file: 'queue/*.dque'},
      seen: /error reading gob data/,
    },
  },
  {
    id: 'dque-empty-segment',
    program: 'joncrlsn/dque c2ef48c5',
    kind: 'known',
    text: 'After a kill before an emptied segment is deleted, or an error in that deletion, the queue seems empty although later segments hold items.',
    upstream: 'dque 40 (nikolaydimitrov)',
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'loss', cause: 'error-ignored', file: 'queue/*.dque'},
      seen: /the queue lacks/,
    },
  },
  {
    id: 'surrealkv-compaction',
    program: 'surrealkv 0.21.2',
    kind: 'known',
    text: 'A compaction does not fsync its table. After a power loss, the store does not open.',
    upstream: 'surrealkv 390 and 391',
  },
]

export const LIBRARIES: readonly Finding[] = FOUND.map(finding =>
  finding.programLab ? finding : {...finding, needsAdapter: true},
)
