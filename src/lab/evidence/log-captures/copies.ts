import {type GroupName, METADATA_GROUP} from '../../../base/ids.ts'
import {appendRun, type TermRun} from '../../../base/term-runs.ts'
import type {DiskReading, EvidenceSet, GroupReading} from '../../../checks/evidence.ts'
import type {Verdict} from '../../../checks/verdict.ts'
import type {GroupLogs, LogKind, StoredLog} from '../../../cluster/replica-logs/model.ts'
import {appendCapture} from './file.ts'
import {groupOf, withMarksOf} from './subject.ts'

/** Writes the captures of `verify from`, which has a copy of each disk from before a restart and one from after it. */
export function captureCopies(
  runDir: string,
  evidence: EvidenceSet,
  {metadata, failure}: {metadata: GroupName; failure?: Verdict & {number: string}},
): void {
  const group = (failure && groupOf(failure, evidence)) ?? metadata
  const kind = metadata === METADATA_GROUP ? 'raft' : 'kafka'
  const before = evidence.disks.filter(disk => disk.after !== '')
  const after = logsIn(evidence.disks.slice(before.length), group, kind)
  appendCapture(runDir, {restarts: before.map(({node}) => node), groups: [logsIn(before, group, kind)]})
  if (after.replicas.length > 0)
    appendCapture(runDir, {check: failure?.number, groups: [failure ? withMarksOf(failure, after, evidence) : after]})
}

function logsIn(disks: readonly DiskReading[], group: GroupName, kind: LogKind): GroupLogs {
  const replicas = disks.flatMap(({node, groups}) =>
    groups.filter(reading => reading.group === group).map(reading => ({name: `n${node}`, ...storedLog(reading)})),
  )
  return {group, kind, replicas}
}

function storedLog({terms, holes, lastIndex, snapshot, hardState, highWatermark, damage}: GroupReading): StoredLog {
  const runs: TermRun[] = []
  const starts = [...terms.map(({from}) => from), ...holes.map(({to}) => to + 1)].sort((a, b) => a - b)
  for (const from of starts) {
    const to = (holes.find(hole => hole.from > from)?.from ?? lastIndex + 1) - 1
    if (from <= to) appendRun(runs, {from, to, term: terms.findLast(run => run.from <= from)?.term ?? 0})
  }
  const commit = highWatermark === undefined ? hardState?.commit : highWatermark - 1
  return {runs, snapshot: snapshot.index > 0 ? snapshot.index : undefined, commit, problem: damage[0]?.why}
}
