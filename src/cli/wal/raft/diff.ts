import {UsageError} from '../../../base/errors.ts'
import {ComparedLog, diffLogs, type EntryPlace} from '../../../inspect/diff.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {pairsOf, replicasByLog} from '../diff.ts'
import type {Comparison, Inspection, Side, Source} from '../inspector.ts'
import {count, position} from '../text.ts'
import {labelOf, reloadGroup, segmentSources, versionOf, type WalSource} from './sources.ts'

interface Replica {
  source: WalSource
  log: ComparedLog
}

export async function replicaSets(inspection: Inspection): Promise<Array<Source<Comparison[]>>> {
  if (inspection.targets.length === 1)
    throw new UsageError('wal diff needs two nodes or paths, or no argument to compare all nodes.')
  return replicasByLog(segmentSources(inspection, true), source => source.place.group).map(sources => ({
    read: () => pairsOf(sources.map(replicaOf)).map(compare),
    version: () => sources.map(versionOf).join(),
  }))
}

function replicaOf(source: WalSource): Replica {
  return {source, log: new ComparedLog(nodeFiles, reloadGroup(source).place)}
}

function compare([left, right]: [Replica, Replica]): Comparison {
  const {verdict, same, at, a, b, byteA, byteB} = diffLogs(left.log, right.log)
  return {
    log: left.source.place.group,
    unit: 'entries',
    sides: [sideOf(left, a, byteA), sideOf(right, b, byteB)],
    verdict,
    same,
    at,
    json: {leftEntry: a ?? null, rightEntry: b ?? null, leftByte: byteA, rightByte: byteB},
  }
}

function sideOf({source, log}: Replica, entry: EntryPlace | undefined, byte: number | undefined): Side {
  const {first, last, commit} = log
  const [damage] = log.reading.damage
  const firstByte = byte === undefined ? '' : `  first different byte @${byte}`
  return {
    label: labelOf(source),
    // `first` is 0 for a log without entries.
    first: first || last + 1,
    last,
    commit,
    runs: log.runs,
    snapshot: log.reading.snapshot.index || undefined,
    damage: damage && `${position(damage)}: ${damage.why}`,
    differing:
      entry && `term ${entry.term}  ${entry.type}, ${count(entry.dataBytes, 'byte')}  ${position(entry)}${firstByte}`,
    json: {node: source.node, dir: source.place.dir, firstIndex: first, lastIndex: last, commit},
  }
}
