import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {diffReplicas, type Replica, type ReplicaDiff} from '../../../engines/kafka/disk/diff.ts'
import {type LogDir, logDirPath, readLogDirs} from '../../../engines/kafka/disk/log-dir.ts'
import {currentFiles, relist} from '../../../engines/kafka/disk/volume.ts'
import type {EntryPlace} from '../../../engines/wal/diff.ts'
import {sizesOf} from '../../../engines/wal/reread.ts'
import {differentTopics, pairsOf, replicasByLog} from '../diff.ts'
import type {Comparison, Inspection, Inspector, Side} from '../inspector.ts'
import {distinctNames, position} from '../text.ts'
import {type KafkaSource, kafkaSources} from './sources.ts'

export async function replicaSets(inspection: Inspection): ReturnType<Inspector['replicaSets']> {
  const sources = kafkaSources(inspection, 'all')
  const folders = sources.map(source => source.folder)
  const logDirs = await readLogDirs(linkedFiles, folders)
  const logs = sources.filter(({folder}) => folder.kind === 'partition' || currentFiles(folder, 'segment').length > 0)
  // Two logs that the user named are compared whatever their names.
  const isNamedPair = inspection.targets.length === 2 && sources.length === 2
  const {replicated, single} = replicasByLog(logs, ({folder}) => (isNamedPair ? '' : folder.name))
  const sets = replicated.map(replicas => ({
    async read() {
      const comparisons: Comparison[] = []
      for (const pair of pairsOf(withDistinctLabels(replicas))) {
        const sides = pair.map(({folder}) => ({
          folder: relist(linkedFiles, folder),
          logDir: logDirs.get(logDirPath(folder)) as LogDir,
        }))
        comparisons.push(comparisonOf(pair, await diffReplicas(linkedFiles, sides)))
      }
      return comparisons
    },
    version: () => sizesOf(linkedFiles, ...replicas.map(({folder}) => folder.path)),
  }))
  return {sets, single}
}

function withDistinctLabels(replicas: KafkaSource[]): KafkaSource[] {
  if (new Set(replicas.map(({label}) => label)).size === replicas.length) return replicas
  const paths = replicas.map(({folder}) => (folder.kind === 'files' ? folder.entries[0] : folder).path)
  const nameOf = distinctNames(paths)
  return replicas.map((replica, i) => ({...replica, label: nameOf(paths[i])}))
}

function comparisonOf([a, b]: KafkaSource[], diff: ReplicaDiff): Comparison {
  return {
    log: a.folder.name,
    unit: 'records',
    sides: [sideOf(a, diff.left, diff.a), sideOf(b, diff.right, diff.b)],
    verdict: diff.verdict,
    same: diff.same,
    hasGaps: diff.hasGaps,
    at: diff.at,
    caveat: caveatOf(diff),
    json: {leftEntry: diff.a ?? null, rightEntry: diff.b ?? null, unmatched: diff.unmatched},
  }
}

function caveatOf({left, right, unmatched}: ReplicaDiff): string | undefined {
  if (unmatched === undefined) return differentTopics(left.topicId, right.topicId)
  if (left.damage || right.damage) return `offset ${unmatched} could be read from only one`
  return `only one has offset ${unmatched}, and the topic is not known to be compacted`
}

/** `--json` has the fields of the WAL's diff, with offsets as indexes and leader epochs as terms. */
function sideOf({label, node, broker, folder}: KafkaSource, replica: Replica, batch: EntryPlace | undefined): Side {
  const {topicId, startOffset: first, endOffset, committedBelow, damage} = replica
  const last = endOffset - 1
  const commit = committedBelow ? committedBelow - 1 : undefined
  return {
    label,
    first,
    last,
    commit,
    topicId,
    runs: replica.runs,
    snapshot: first > 0 ? first - 1 : undefined,
    damage,
    differing: batch && `epoch ${batch.term}  ${position(batch)}`,
    json: {node, broker, dir: folder.path, topicId, firstIndex: first, lastIndex: last, commit: commit ?? null},
  }
}
