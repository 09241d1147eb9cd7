// Storage libraries, which were tested through adapters.
import type {Finding} from './finding.ts'

export const LIBRARIES: readonly Finding[] = [
  {
    id: 'raft-wal-sealed-tail',
    program: 'hashicorp/raft-wal 0.4.2',
    text: 'After a kill or a `Close` between the append that fills a segment and its rotation, every append fails with "segment is sealed", also after a restart. A kill during a truncation, which seals a segment too, has the same effect.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'unavailable', cause: 'not-atomic', file: '*.wal'},
      quotes: /segment is sealed/,
    },
  },
  {
    id: 'raft-wal-first-segment',
    program: 'hashicorp/raft-wal 0.4.2',
    text: 'An fsync fails in the first `Open`, and the power fails after a second one. The log then no longer opens, because its first segment exists.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'exit', cause: 'fsync-error-ignored', file: 'wal-meta.db'},
      quotes: /\.wal: file exists/,
    },
  },
  {
    id: 'etcd-wal-stale-header',
    program: "etcd 3.7.5's `wal` package",
    text: 'A kill during a rotation leaves a header in `0.tmp`, which the next rotation reuses without truncating it. If its header is shorter, and nothing is appended before the next stop, the WAL fails its CRC check.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'exit', cause: 'not-atomic', file: 'wal/*.wal'},
      quotes: /crc mismatch/,
    },
  },
  {
    id: 'etcd-wal-failed-write',
    program: "etcd 3.7.5's `wal` package",
    text: 'After a failed write, the next write succeeds, and the WAL then fails its CRC check. The server panics on such an error, but another goroutine can write before it has exited.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'exit', cause: 'error-ignored', file: 'wal/*.wal'},
      quotes: /crc mismatch/,
    },
  },
  {
    id: 'etcd-wal-nil',
    program: "etcd 3.7.5's `wal` package",
    text: 'If the fsync of the parent directory fails, `Create` returns neither a WAL nor an error, and skips its cleanup. A server that meets this in its first start panics.',
    upstream: {state: 'no report found', sources: 'Like etcd 10688 (joshcc3)'},
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'exit', cause: 'error-ignored', file: 'data'},
      quotes: /nil pointer dereference/,
    },
  },
  {
    id: 'bbolt-short-first-write',
    program: 'raft-boltdb 2.3.1 with bbolt 1.3.5',
    text: 'A full disk cuts the first write of the database short. Every later `Open` ends the process with SIGBUS.',
    upstream: {state: 'fix proposed', sources: 'bbolt 1364, pull request 1369 (Andrey Petrov), with another symptom'},
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'exit', cause: 'error-ignored', file: 'raft.db'},
      quotes: /fatal error: fault/,
    },
  },
  {
    id: 'bbolt-failed-fsync',
    program: 'bbolt 1.5.1',
    text: 'After a failed fdatasync of the meta page, the next commit reuses pages that the meta page on the disk still needs. After a power loss, `Open` panics. This release also has `bbolt-short-first-write` and `etcd-torn-database`.',
    upstream: {state: 'fix proposed', sources: 'bbolt 1335, pull request 1389 (ychampion)'},
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'exit', cause: 'fsync-error-ignored', file: 'bolt.db'},
      quotes: /panic/,
    },
  },
  {
    id: 'pebble-failed-listing',
    program: 'Pebble of 2023-02-09',
    text: 'If its directory cannot be listed, `Open` panics with a nil pointer, instead of returning the error. No data is lost.',
    upstream: {
      state: 'fixed',
      release: '1.0.0',
      sources: 'pebble commit 7a29c5bb (Radu Berinde), as part of a clean-up of `Open`',
    },
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'exit', cause: 'error-ignored', file: 'data'},
      quotes: /nil pointer dereference/,
    },
  },
  {
    id: 'tidwall-wal-failed-fsync',
    program: 'tidwall/wal 1.2.1',
    text: 'It acknowledges entries behind one whose fsync has failed. After a power loss, the log does not open.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'unavailable', cause: 'fsync-error-ignored'},
      quotes: /log corrupt/,
    },
  },
  {
    id: 'pogreb-index',
    program: 'pogreb 0.10.2',
    text: '`Close` removes the lock file, which requests a recovery, without an fsync of the index. After a power loss, synced keys are missing, or the store does not open.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'exit', cause: 'not-synced', file: 'index.pmt'},
      quotes: /opening index/,
    },
  },
  {
    id: 'surrealkv-rotation',
    program: 'surrealkv 0.21.2',
    text: 'A kill after a memtable rotation loses the acknowledged write that has caused the rotation.',
    upstream: {
      state: 'fixed',
      release: '1.0.0',
      sources: 'surrealkv 428, pull requests 423 (Mees Delzenne) and 424; 528 (Ben Meddeb) proposes the fix for 0.21',
    },
    programLab: {
      needs: 'cargo',
      crash: {fault: 'kill', harm: 'loss', cause: 'not-recovered', file: 'manifest/*.manifest'},
    },
  },
  {
    id: 'rocksdb-torn-manifest',
    program: 'RocksDB 11.8.1',
    text: 'If a power loss tears the last record of the manifest and keeps its length, the store does not open with the default options.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'mvn',
      crash: {fault: 'power-loss', harm: 'exit', cause: 'incomplete-write', file: 'MANIFEST-*'},
      quotes: /MANIFEST-\d+ may be corrupted/,
    },
  },
  {
    id: 'fjall-first-open',
    program: 'fjall 3.1.8',
    text: 'A new store creates its journal before its `version` file. After a kill between them, every later open fails, because the journal exists.',
    upstream: {state: 'fix proposed', sources: 'fjall commit 331bf63e (marvin-j97), on the branch of version 4'},
    programLab: {
      needs: 'cargo',
      crash: {fault: 'kill', harm: 'exit', cause: 'created-in-place', file: '*.jnl'},
      quotes: /AlreadyExists/,
    },
  },
  {
    id: 'dragonboat-torn-log',
    program: 'dragonboat v4 at 076c7f64',
    text: 'If a power loss tears the last append to the log store `tan` and keeps its length, every start panics with "crc mismatch". That store is experimental, and not the default.',
    upstream: {state: 'no report found'},
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'exit', cause: 'incomplete-write', file: 'tandb/node-*/*.log'},
      quotes: /crc mismatch/,
    },
  },
  {
    id: 'dragonboat-flag-file',
    program: 'dragonboat v4 at 076c7f64',
    text: 'A kill just after the creation of `dragonboat.ds` leaves it empty. At every later start, `NewNodeHost` returns neither a host nor an error, and its caller panics.',
    upstream: {
      state: 'fix proposed',
      sources: 'dragonboat pull request 374 (roman.kuzmin), only for the missing error',
    },
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'exit', cause: 'created-in-place', file: 'dragonboat.ds'},
      quotes: /nil pointer dereference/,
    },
  },
  {
    id: 'tinydb-overwrite',
    program: 'TinyDB 4.9.0',
    text: 'The database is overwritten in place, and truncated afterwards. After a kill in between, it cannot be parsed.',
    upstream: {
      state: 'reported',
      sources: 'tinydb 301 (soermejo) and 461 (frankhuurman) report the symptom, in older releases',
    },
    programLab: {
      needs: 'python3',
      crash: {fault: 'kill', harm: 'unavailable', cause: 'not-atomic', file: 'db.json'},
      quotes: /Extra data/,
    },
  },
  {
    id: 'duckdb-torn-wal',
    program: 'DuckDB 1.1.3',
    text: 'After a kill within a write to the WAL, new transactions are appended behind the torn record. Unless a checkpoint comes first, the next start loses them, or fails.',
    upstream: {state: 'fixed', release: '1.2.0', sources: 'duckdb 14785 (Mytherin)'},
    programLab: {
      needs: 'python3',
      crash: {fault: 'kill', harm: 'exit', cause: 'incomplete-write', file: 'db.wal'},
      quotes: /Corrupt WAL file/,
    },
  },
  {
    id: 'raft-wal-truncation',
    program: 'hashicorp/raft-wal 0.4.0',
    text: 'After a truncation of the tail and a clean reopening, the entries before it cannot be read. That needs no fault.',
    upstream: {state: 'fixed', release: '0.4.1', sources: 'raft-wal 31 (rledisez)'},
    control: {text: '0.4.2'},
    programLab: {needs: 'go', quotes: /sealed segment has no index block/},
  },
  {
    id: 'tidwall-wal-tail',
    program: 'tidwall/wal 1.2.1',
    text: 'Entries have no checksums. If a power loss leaves zeros in place of an append, each byte is read as an empty entry.',
    upstream: {state: 'reported', sources: 'For a torn tail, tidwall/wal 21'},
    programLab: {
      needs: 'go',
      crash: {fault: 'power-loss', harm: 'wrong-data', cause: 'incomplete-write'},
      quotes: /\(empty\)/,
    },
  },
  {
    id: 'dque-torn-item',
    program: 'joncrlsn/dque c2ef48c5',
    text: "After a kill between the writes of an item's length and its data, the queue does not open.",
    upstream: {state: 'reported', sources: 'dque 33 (baryluk)'},
    programLab: {
      needs: 'go',
      crash: {fault: 'kill', harm: 'exit', cause: 'incomplete-write', file: 'queue/*.dque'},
      quotes: /error reading gob data/,
    },
  },
  {
    id: 'dque-empty-segment',
    program: 'joncrlsn/dque c2ef48c5',
    text: 'After a kill before an emptied segment is deleted, or an error in that deletion, the queue seems empty although later segments hold items.',
    upstream: {state: 'fixed', sources: 'dque pull request 40 (nikolaydimitrov)'},
    programLab: {
      needs: 'go',
      crash: {fault: 'error', harm: 'loss', cause: 'error-ignored', file: 'queue/*.dque'},
    },
  },
  {
    id: 'fjall-failed-write',
    program: 'fjall 3.1.8',
    text: 'A write to the journal fails within a batch, and later batches are appended behind the incomplete one. The next start discards them, although they were acknowledged.',
    upstream: {state: 'fixed', release: '3.1.9', sources: 'fjall 308 (russfellows)'},
    control: {text: '3.1.13 has the fix'},
    programLab: {
      needs: 'cargo',
      crash: {fault: 'error', harm: 'loss', cause: 'error-ignored', file: '*.jnl'},
    },
  },
  {
    id: 'sled-flush',
    program: 'sled 0.34.7',
    text: '`flush` calls `sync_file_range`, which makes nothing durable. A power loss removes flushed writes.',
    upstream: {state: 'reported', sources: 'sled 1351 (cberner) and 1452 (devrandom)'},
    programLab: {
      needs: 'cargo',
      crash: {fault: 'power-loss', harm: 'loss', cause: 'not-synced', file: 'db'},
    },
  },
]
