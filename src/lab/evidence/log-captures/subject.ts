// Finds the log that a verdict concerns, and the entries in it.
import {type GroupName, groupName} from '../../../base/ids.ts'
import type {IndexRange} from '../../../base/term-runs.ts'
import {formatCount} from '../../../base/units.ts'
import type {EvidenceSet} from '../../../checks/evidence.ts'
import {type Anomaly, eachAnomaly} from '../../../checks/history.ts'
import type {Verdict} from '../../../checks/verdict.ts'
import type {GroupLogs, Mark} from '../../../cluster/replica-logs/model.ts'

type Sources = Pick<EvidenceSet, 'history' | 'disks'>

/** Undefined if the verdict names no log. */
export function groupOf({entries, cites}: Verdict, {history}: Sources): GroupName | undefined {
  const [operation] = cites.flatMap(cite => (cite.kind === 'operation' ? (history[cite.operation - 1] ?? []) : []))
  return entries?.[0]?.group ?? (operation && groupName(operation.topic, operation.partition))
}

/** A Raft index is known only for the records that a disk copy holds. */
export function withMarksOf(verdict: Verdict, logs: GroupLogs, evidence: Sources): GroupLogs {
  const isKafka = logs.kind === 'kafka'
  const stored = evidence.disks.flatMap(disk => disk.records.filter(record => record.group === logs.group))
  const byValue = new Map(stored.map(({value, index}) => [value, index]))
  const byOffset = new Map(stored.map(({offset, index}) => [Number(offset), index]))
  const lost = verdict.loss ? lostIn(logs.group, evidence) : []
  const lostAt = lost.flatMap(({offset, value = ''}) => (isKafka ? offset : byValue.get(value)) ?? [])
  const note = `${formatCount(new Set(lost.map(({value}) => value)).size)} lost`
  const named = (name: string): Mark[] =>
    (verdict.entries ?? []).flatMap(({group, node, indexes, offset, note = ''}) => {
      if (group !== logs.group || `n${node}` !== name) return []
      const index = offset === undefined || isKafka ? offset : byOffset.get(offset)
      const range = index === undefined ? indexes : {from: index, to: index}
      return range ? [{...range, note}] : []
    })
  const everywhere = rangesOf(lostAt).map(range => ({...range, note}))
  const replicas = logs.replicas.map(one => ({
    ...one,
    marks: [...named(one.name), ...everywhere, ...(one.marks ?? [])],
  }))
  return {...logs, replicas}
}

function lostIn(group: GroupName, {history}: Sources): Anomaly[] {
  const lost: Anomaly[] = []
  eachAnomaly(history, ['lost-write', 'unseen', 'vanished'], anomaly => {
    if (anomaly.lost && anomaly.key === group) lost.push(anomaly)
  })
  return lost
}

function rangesOf(indexes: readonly number[]): IndexRange[] {
  const ranges: IndexRange[] = []
  for (const index of indexes.toSorted((a, b) => a - b)) {
    const last = ranges.at(-1)
    if (last && index <= last.to + 1) last.to = index
    else ranges.push({from: index, to: index})
  }
  return ranges
}
