import {appendRun} from '../../../src/base/term-runs.ts'
import type {GroupLogs, ReplicaLog} from '../../../src/cluster/replica-logs/model.ts'

/** `S9 4x3 | 5 ~ 5`: a snapshot up to index 9, three entries of term 4, the commit index, and the fsynced end. */
export function replicaOf(text: string, name = 'n1'): ReplicaLog {
  const replica: ReplicaLog = {name, runs: [], isCommitCurrent: true}
  let last = 0
  for (const word of text.split(' ').filter(Boolean)) {
    const [term, count = 1] = word.split('x').map(Number)
    if (word === '|') replica.commit = last
    else if (word === '~') replica.synced = last
    else if (/^S\d/.test(word)) replica.snapshot = last = Number(word.slice(1))
    else if (Number.isNaN(term)) replica.status = word
    else {
      appendRun(replica.runs, {from: last + 1, to: last + count, term})
      last += count
    }
  }
  return replica.status === 'LEADER' ? {...replica, leaderTerm: replica.runs.at(-1)?.term} : replica
}

export function logsOf(...replicas: string[]): GroupLogs {
  return {group: 'load/0', kind: 'raft', replicas: replicas.map((text, i) => replicaOf(text, `n${i + 1}`))}
}
