import {basename} from 'node:path'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {diffReplicas, type Replica, type ReplicaDiff} from '../../../inspect/kafka/diff.ts'
import {type LogDir, logDirPath, readLogDirs} from '../../../inspect/kafka/log-dir.ts'
import {currentFiles, relist} from '../../../inspect/kafka/volume.ts'
import {readSettled, sizesOf} from '../../../inspect/reread.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {sanitise} from '../../render/sanitise.ts'
import {worstExit} from '../exit-codes.ts'
import type {Inspection} from '../inspector.ts'
import {count, distinctNames} from '../text.ts'
import {type KafkaSource, kafkaSources} from './sources.ts'

type Pair = readonly [KafkaSource, KafkaSource]

export async function diff(inspection: Inspection): Promise<ExitCode> {
  const sources = kafkaSources(inspection, 'all')
  const logDirs = await readLogDirs(
    nodeFiles,
    sources.map(source => source.folder),
  )
  const partitions = replicaSets(sources, inspection.targets.length)
  if (partitions.length === 0)
    throw new UsageError('Nothing to compare: no partition has two replicas in these directories.')
  const codes: ExitCode[] = []
  for (const replicas of partitions) {
    // Every pair, because two replicas can diverge beyond the end of a third.
    const pairs = replicas.flatMap((a, i) => replicas.slice(i + 1).map((b): Pair => [a, b]))
    const diffs = await readSettled<Pair, ReplicaDiff>(pairs, {
      read: pair =>
        diffReplicas(
          nodeFiles,
          pair.map(({folder}) => ({
            folder: relist(nodeFiles, folder),
            logDir: logDirs.get(logDirPath(folder)) as LogDir,
          })),
        ),
      isSuspect: found => exitOf(found) !== EXIT.ok,
      version: pair => sizesOf(nodeFiles, ...pair.map(({folder}) => folder.path)),
    })
    codes.push(...diffs.map(exitOf))
    if (inspection.asJson) for (const [i, pair] of pairs.entries()) inspection.json(diffJson(pair, diffs[i]))
    else {
      inspection.out(sanitise(replicas[0].folder.name))
      for (const [i, {label}] of replicas.entries())
        inspection.out(`  ${label}  ${replicaText(i === 0 ? diffs[0].left : diffs[i - 1].right)}`)
      for (const [i, pair] of pairs.entries()) inspection.out(pairLines(pair, diffs[i]).join('\n'))
    }
  }
  return worstExit(codes)
}

/** Groups logs by directory name. Logs that the user named one by one are compared whatever their names. */
function replicaSets(sources: readonly KafkaSource[], targets: number): KafkaSource[][] {
  const logs = sources.filter(({folder}) => folder.kind === 'partition' || currentFiles(folder, 'segment').length > 0)
  const byName = new Map<string, KafkaSource[]>()
  for (const log of logs) byName.set(log.folder.name, [...(byName.get(log.folder.name) ?? []), log])
  const isNamedPair = targets === 2 && sources.length === 2
  return (isNamedPair ? [logs] : [...byName.values()]).filter(set => set.length > 1).map(withDistinctLabels)
}

function withDistinctLabels(replicas: KafkaSource[]): KafkaSource[] {
  if (new Set(replicas.map(({label}) => label)).size === replicas.length) return replicas
  const paths = replicas.map(({folder}) => (folder.kind === 'files' ? folder.entries[0] : folder).path)
  const nameOf = distinctNames(paths)
  return replicas.map((replica, i) => ({...replica, label: sanitise(nameOf(paths[i]))}))
}

/** Logs that could not be compared in full are not known to be equal. */
function exitOf({word, left, right, unmatched}: ReplicaDiff): ExitCode {
  if (word === 'DIVERGED') return EXIT.failed
  return word === 'apart' || left.damage || right.damage || unmatched !== undefined ? EXIT.unknown : EXIT.ok
}

function replicaText({startOffset, endOffset, committedBelow, damage}: Replica): string {
  const range = endOffset > startOffset ? `offsets ${startOffset} to ${endOffset - 1}` : 'no records'
  const committed = committedBelow ? `, committed below ${committedBelow}` : ''
  return range + committed + (damage ? `  DAMAGED ${sanitise(damage)}` : '')
}

function pairLines([a, b]: Pair, found: ReplicaDiff): string[] {
  const {same, unmatched, at} = found
  const parts = [
    same && `identical from ${same.from} to ${same.to}`,
    unmatched !== undefined && `but only one has offset ${unmatched}, and the topic is not known to be compacted`,
    verdictText([a, b], found),
  ]
  const batches = [found.a, found.b].flatMap((batch, i) =>
    batch
      ? `    ${[a, b][i].label}  offset ${at}  epoch ${batch.term}  ${sanitise(basename(batch.file))}@${batch.at}`
      : [],
  )
  return [`  ${a.label} and ${b.label}: ${parts.filter(Boolean).join('; ') || 'no records to compare'}`, ...batches]
}

function verdictText([a, b]: Pair, {word, at, left, right}: ReplicaDiff): string {
  switch (word) {
    case 'same':
      return ''
    case 'behind':
      return `${(left.endOffset < right.endOffset ? a : b).label} is ${count(Math.abs(left.endOffset - right.endOffset), 'offset')} behind`
    case 'tail':
      return `different from offset ${at}, which is not known to be committed on both; the follower will truncate there`
    case 'DIVERGED':
      return `DIVERGED at offset ${at}`
    case 'apart':
      return left.topicId && right.topicId && left.topicId !== right.topicId
        ? `different topics, with IDs ${left.topicId} and ${right.topicId}`
        : 'no offset in common'
  }
}

/** The fields of the WAL diff, with offsets as indexes and leader epochs as terms. */
function diffJson([a, b]: Pair, found: ReplicaDiff): object {
  const side = ({node, broker, folder}: KafkaSource, replica: Replica): object => ({
    node,
    broker,
    dir: folder.path,
    topicId: replica.topicId,
    firstIndex: replica.startOffset,
    lastIndex: replica.endOffset - 1,
    commit: replica.committedBelow ? replica.committedBelow - 1 : null,
    damaged: replica.damage !== undefined,
  })
  return {
    group: a.folder.name,
    verdict: found.word,
    left: side(a, found.left),
    right: side(b, found.right),
    same: found.same ?? null,
    at: found.at ?? null,
    leftEntry: found.a ?? null,
    rightEntry: found.b ?? null,
    unmatched: found.unmatched,
  }
}
