// Makes etcd's database lag behind its WAL, and tells whether a start has replayed the difference.
import type {Replay} from '../../api.ts'
import type {Session} from './session.ts'

export const REPLAY: Replay<Pick<Session, 'host' | 'port'>> = {
  // The metric counts the puts that this process has applied. Entries that the database has already are skipped, and
  // no call has been made since the start.
  async hasHappened({host, port}, {signal}) {
    const response = await fetch(`http://${host}:${port}/metrics`, {signal})
    const puts = /^etcd_mvcc_put_total (\S+)$/m.exec(await response.text())
    return Number(puts?.[1]) > 0
  },
  // A timer, a number of writes, a snapshot and a compaction each commit the database.
  settings: {
    'backend-batch-interval': '1h',
    'backend-batch-limit': '10000',
    'snapshot.interval.entries': '100000',
    'auto-compaction-retention': '0',
  },
}
