import {relative} from 'node:path'
import {linkedFiles} from '../../../../base/io/node/linked-files.ts'
import type {Comparer, Replica} from '../../../disk/reader.ts'
import {type Comparison, differentTopics, pairsOf, type Side} from '../../../disk/results.ts'
import type {EntryPlace} from '../../../wal/diff.ts'
import {diffReplicas, type Replica as ReadReplica, type ReplicaDiff} from '../diff.ts'
import {type LogDir, readLogDirs} from '../log-dir.ts'
import {relist} from '../volume.ts'
import type {KafkaLog} from './log.ts'

/** The log directories say which topics are compacted, and how far each is committed. */
export async function comparer(all: ReadonlyArray<Replica<KafkaLog>>): Promise<Comparer<KafkaLog>> {
  const folders = all.map(({log}) => log.folder)
  const logDirs = await readLogDirs(linkedFiles, folders)
  async function compare(replicas: ReadonlyArray<Replica<KafkaLog>>): Promise<Comparison[]> {
    const comparisons: Comparison[] = []
    for (const pair of pairsOf(replicas)) {
      const sides = pair.map(({log}) => ({
        folder: relist(linkedFiles, log.folder),
        logDir: logDirs.get(log.owner.dir) as LogDir,
      }))
      comparisons.push(comparisonOf(pair, await diffReplicas(linkedFiles, sides)))
    }
    return comparisons
  }
  return {compare}
}

function comparisonOf([a, b]: Array<Replica<KafkaLog>>, diff: ReplicaDiff): Comparison {
  return {
    log: a.log.folder.name,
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
function sideOf(
  {label, node, path, log}: Replica<KafkaLog>,
  replica: ReadReplica,
  batch: EntryPlace | undefined,
): Side {
  const {
    folder,
    owner: {id: broker},
  } = log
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
    differing: batch && {file: relative(path, batch.file), at: batch.at},
    json: {node, broker, dir: folder.path, topicId, firstIndex: first, lastIndex: last, commit: commit ?? null},
  }
}
