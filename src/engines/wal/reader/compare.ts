import {relative} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import type {Replica} from '../../disk/reader.ts'
import {type Comparison, differentTopics, pairsOf, type Side} from '../../disk/results.ts'
import {damageText} from '../../disk/text.ts'
import {ComparedLog, diffLogs, type EntryPlace, type LogDiff} from '../diff.ts'
import {topicIdOf} from '../topic-file.ts'
import {relisted, type WalLog, type WalSource} from './log.ts'

interface ReadReplica extends Pick<Replica, 'label' | 'node'> {
  source: WalSource
  log: ComparedLog
  topicId?: string
}

export async function compareReplicas(replicas: ReadonlyArray<Replica<WalLog>>): Promise<Comparison[]> {
  return pairsOf(replicas.map(read)).map(compare)
}

function read({label, node, log}: Replica<WalLog>): ReadReplica {
  const source = relisted(log.source)
  const {place} = source
  return {label, node, source, log: new ComparedLog(linkedFiles, place), topicId: topicIdOf(linkedFiles, place)}
}

function compare([left, right]: [ReadReplica, ReadReplica]): Comparison {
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

function sideOf(
  {label, node, source, log, topicId}: ReadReplica,
  entry: EntryPlace | undefined,
  byte: number | undefined,
): Side {
  const {first, last, commit} = log
  const [damage] = log.reading.damage
  const note = byte === undefined ? undefined : `first different byte @${byte}`
  return {
    label,
    // `first` is 0 for a log without entries.
    first: first || last + 1,
    last,
    commit,
    topicId,
    runs: log.runs,
    snapshot: log.reading.snapshot.index || undefined,
    damage: damage && damageText(damage),
    differing: entry && {file: relative(source.root, entry.file), at: entry.at, note},
    json: {node, dir: source.place.dir, firstIndex: first, lastIndex: last, commit},
  }
}
