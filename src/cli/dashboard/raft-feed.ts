import {basename} from 'node:path'
import type {ClusterPlace} from '../../cluster/supervisor/registry.ts'
import {walLine} from '../render/wal-row.ts'
import type {Feed} from '../tui/host.ts'
import {type WalSource, walSources} from '../wal/raft/sources.ts'
import {WalTail} from '../wal/raft/wal-tail.ts'
import {kindsOf} from '../wal/selection.ts'

const TAIL_BYTES = 65_536
const FIRST_ROWS = 200
/** The data directories are rescanned once in this many calls. */
const RESCAN_EVERY_CALLS = 8

/** Follows the WAL format of the embedded broker, reading only what was appended. */
export function raftFeed(place: ClusterPlace, group: string): Feed {
  let known: string | undefined
  let tail: WalTail | undefined
  let calls = 0
  return () => {
    let first = false
    // Replicas appear with the first write to a topic, and nodes with the cluster.
    if (calls++ % RESCAN_EVERY_CALLS === 0) {
      const sources = sourcesOf(place, group)
      const now = sources.map(s => s.place.dir).join(' ')
      first = known !== now
      if (first) {
        known = now
        tail = new WalTail(sources, {kinds: kindsOf(undefined, false)})
        tail.skipTo(TAIL_BYTES)
      }
    }
    const rows = [...(tail?.pass() ?? [])].map(({seen, file, source}) => ({
      text: ` ${walLine(seen, `n${source.node}`, basename(file))}`,
      stored:
        seen.seen === 'record' && seen.content.kind === 'HardState' && source.node !== undefined
          ? {node: source.node, term: seen.content.term, vote: seen.content.vote}
          : undefined,
      ...(seen.seen === 'invalid' ? {tone: 'bad' as const} : {}),
    }))
    return first ? rows.slice(-FIRST_ROWS) : rows
  }
}

function sourcesOf({name, dir}: ClusterPlace, group: string): WalSource[] {
  try {
    return walSources([], {cluster: name, dir, group})
  } catch {
    // No node exists yet, or none has a replica of the group.
    return []
  }
}
