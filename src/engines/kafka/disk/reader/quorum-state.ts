// KRaft keeps the epoch and the vote in `quorum-state`. It does not store the high watermark.
import {relative} from 'node:path'
import {messageOf} from '../../../../base/errors.ts'
import {linkedFiles} from '../../../../base/io/node/linked-files.ts'
import type {DecodedLog} from '../../../disk/reader.ts'
import {type QuorumState, readQuorumState} from '../files.ts'
import type {Entry} from '../volume.ts'

interface StoredState {
  hardState?: DecodedLog['hardState']
  problem?: DecodedLog['hardStateProblem']
  json: object
  note?: string
}

/** `root`: the path that was read. `broker` and `group` name the file's owner in `--json`. */
export function quorumStateOf(
  entry: Entry,
  {root, ...owner}: {root: string; broker?: number; group: string},
): StoredState {
  const position = {file: relative(root, entry.path), at: 0, bytes: entry.bytes}
  const place = {file: entry.path, at: 0}
  const failed = (why: string, isUnreadable: boolean): StoredState => ({
    problem: {...position, problem: isUnreadable ? 'undecoded' : 'corrupt', why, isUnreadable},
    json: {...owner, damage: [{...place, why}]},
  })
  let stored: QuorumState | string
  try {
    stored = readQuorumState(linkedFiles, entry.path)
  } catch (error) {
    return failed(entry.error ?? messageOf(error), true)
  }
  if (typeof stored === 'string') return failed(stored, false)
  const {leaderEpoch: term, leaderId, votedId} = stored
  // `vote` and `leader` use 0 for "none", as for every engine. In Kafka, 0 is a node ID like any other.
  const vote = Math.max(0, votedId)
  return {
    hardState: {...position, term, vote, voteId: votedId === 0 ? 0 : undefined},
    json: {...owner, disk: {term, vote, ...place, commit: null, leader: Math.max(0, leaderId), votedId, leaderId}},
    note: `leader ${leaderId < 0 ? 'none' : leaderId}`,
  }
}
