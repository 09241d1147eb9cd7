// Counts what Raft's rules have been applied to.
import type {Evidence} from '../evidence.ts'
import {RaftHistory} from './history.ts'
import type {LogRecording} from './recording.ts'
import {commitsIn} from './rules/commits.ts'

export interface Examined {
  /** The terms that had a leader. */
  elections: number
  /** The stored votes that name a node. */
  votes: number
  /** The writes that have added entries, and those that have removed some. */
  appends: number
  truncations: number
  /** The commit indexes that leaders have reported, and the acknowledged writes whose entries were found. */
  commits: number
  acknowledgements: number
}

/** A recording never changes. */
const known = new WeakMap<LogRecording, Examined>()

export function examinedIn({changes, recordings}: Pick<Evidence, 'changes' | 'recordings'>): Examined {
  const total: Examined = {elections: 0, votes: 0, appends: 0, truncations: 0, commits: 0, acknowledgements: 0}
  for (const recording of recordings) {
    const examined = known.get(recording) ?? countIn(new RaftHistory(recording, changes))
    known.set(recording, examined)
    for (const key of Object.keys(total) as Array<keyof Examined>) total[key] += examined[key]
  }
  return total
}

export function occasionsOf({appends, commits, truncations, votes}: Examined): number {
  return votes + appends + truncations + commits
}

function countIn(history: RaftHistory): Examined {
  const {elections, recording} = history
  const commits = commitsIn(history)
  return {
    elections: elections.filter(({firstSign}) => firstSign).length,
    votes: elections.flatMap(({votes}) => votes).filter(({vote}) => vote > 0).length,
    appends: recording.writes.filter(({adds}) => adds).length,
    truncations: recording.writes.filter(({removesFrom}) => removesFrom !== undefined).length,
    commits: new Set(commits.map(({entry}) => `${entry.index} ${entry.term}`)).size,
    acknowledgements: commits.filter(({acknowledgement}) => acknowledgement).length,
  }
}
