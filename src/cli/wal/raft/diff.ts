import {UsageError} from '../../../base/errors.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {countWithCommas} from '../../../base/plural.ts'
import {ComparedLog, diffLogs, type EntryPlace, type LogDiff} from '../../../engines/wal/diff.ts'
import {topicIdOf} from '../../../engines/wal/topic-file.ts'
import {differentTopics, pairsOf, replicasByLog} from '../diff.ts'
import type {Comparison, Inspection, Inspector, Side} from '../inspector.ts'
import {damageText, position} from '../text.ts'
import {labelOf, reloadGroup, segmentSources, versionOf, type WalSource} from './sources.ts'

interface Replica {
  source: WalSource
  log: ComparedLog
  topicId?: string
}

export async function replicaSets(inspection: Inspection): ReturnType<Inspector['replicaSets']> {
  if (inspection.targets.length === 1 && !inspection.absent?.length)
    throw new UsageError('wal diff needs two nodes or paths, or no argument to compare all nodes.')
  const {replicated, single} = replicasByLog(segmentSources(inspection, true), source => source.place.group)
  const sets = replicated.map(sources => ({
    read: () => pairsOf(sources.map(replicaOf)).map(compare),
    version: () => sources.map(versionOf).join(),
  }))
  return {sets, single}
}

function replicaOf(source: WalSource): Replica {
  const {place} = reloadGroup(source)
  return {source, log: new ComparedLog(linkedFiles, place), topicId: topicIdOf(linkedFiles, place)}
}

function compare([left, right]: [Replica, Replica]): Comparison {
  const caveat = differentTopics(left.topicId, right.topicId)
  const {verdict, same, at, a, b, byteA, byteB}: LogDiff = caveat ? {verdict: 'apart'} : diffLogs(left.log, right.log)
  return {
    log: left.source.place.group,
    unit: 'entries',
    sides: [sideOf(left, a, byteA), sideOf(right, b, byteB)],
    verdict,
    same,
    at,
    caveat,
    json: {leftEntry: a ?? null, rightEntry: b ?? null, leftByte: byteA, rightByte: byteB},
  }
}

function sideOf({source, log, topicId}: Replica, entry: EntryPlace | undefined, byte: number | undefined): Side {
  const {first, last, commit} = log
  const [damage] = log.reading.damage
  const firstByte = byte === undefined ? '' : `  first different byte @${byte}`
  return {
    label: labelOf(source),
    // `first` is 0 for a log without entries.
    first: first || last + 1,
    last,
    commit,
    topicId,
    runs: log.runs,
    snapshot: log.reading.snapshot.index || undefined,
    damage: damage && damageText(damage),
    differing:
      entry &&
      `term ${entry.term}  ${entry.type}, ${countWithCommas(entry.dataBytes, 'byte')}  ${position(entry)}${firstByte}`,
    json: {node: source.node, dir: source.place.dir, firstIndex: first, lastIndex: last, commit},
  }
}
