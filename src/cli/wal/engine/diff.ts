import type {GroupName} from '../../../base/ids.ts'
import type {DecodedLog} from '../../../engines/disk-reader.ts'
import {differentTopics, pairsOf, replicasByLog} from '../diff.ts'
import type {Comparison, Inspector, Side} from '../inspector.ts'
import {damageText} from '../text.ts'
import {compareDecoded, DecodedReplica, LISTS, type List, type Result} from './compare.ts'
import type {Disk} from './sources.ts'

interface Replica {
  disk: Disk
  log: DecodedReplica
  id: string | undefined
  lifetime: DecodedLog['lifetime']
}

export function replicaSets(
  disks: readonly Disk[],
  only: GroupName | undefined,
): Awaited<ReturnType<Inspector['replicaSets']>> {
  const {replicated, single} = replicasByLog(
    disks.flatMap(disk => disk.logs(only).map(log => log.group)),
    group => group,
  )
  const version = (): string | undefined => (disks.some(disk => disk.node !== undefined) ? undefined : '')
  return {sets: replicated.map(([group]) => ({read: () => compareAll(disks, group), version})), single}
}

function compareAll(disks: readonly Disk[], group: GroupName): Comparison[] {
  const replicas = disks.flatMap(disk =>
    disk.logs(group).map(log => ({disk, id: log.id, lifetime: log.lifetime, log: new DecodedReplica(log)})),
  )
  const lists = LISTS.filter(list =>
    replicas.some(({log}) => log[list].size > 0 || (list === 'entries' && log.snapshot > 0)),
  )
  if (lists.length === 0 && replicas.some(({log}) => log.problem)) lists.push('records')
  return lists.flatMap(list => pairsOf(replicas).map(pair => compare(group, list, pair)))
}

function compare(group: GroupName, list: List, pair: Replica[]): Comparison {
  const compared = compareDecoded(list, pair[0].log, pair[1].log)
  const recreated =
    differentTopics(pair[0].id, pair[1].id) ?? (compared.at === undefined ? undefined : successive(pair))
  const {unmatched, withoutContent, ...result}: Result = recreated ? {verdict: 'apart'} : compared
  const numbering = list === 'records' && pair.some(({log}) => log.hasSequences) ? 'sequence' : undefined
  // The records show the effect of entries that have been compacted.
  const needsOverlap = list === 'records' || pair.some(({log}) => log.records.size === 0)
  const place = (at: number): string => `${list === 'entries' ? 'index' : (numbering ?? 'offset')} ${at}`
  const caveats = [
    recreated,
    unmatched !== undefined && `only one has ${place(unmatched)}, which may have expired`,
    withoutContent !== undefined &&
      `contents not compared: the engine's \`disk\` function gives no \`content\` for ${place(withoutContent)}`,
    needsOverlap &&
      result.sameWithoutContents &&
      withoutContent === undefined &&
      'contents not compared: that entry is in a snapshot',
  ]
  return {
    ...result,
    numbering,
    log: group,
    unit: list,
    sides: pair.map(replica => sideOf(replica, list, result.at)),
    caveat: caveats.filter(Boolean).join('; ') || undefined,
    needsOverlap,
    json: {list, unmatched},
  }
}

/** Explains a difference between replicas that never existed at the same time. */
function successive(pair: Replica[]): string | undefined {
  if (pair.every(({id}) => id !== undefined)) return undefined
  const later = pair.find((one, n) => (one.lifetime?.createdMs ?? 0) > (pair[1 - n].lifetime?.lastWriteMs ?? Infinity))
  return later && `the log of ${later.disk.name} was created after the other's last write, so it may be another topic`
}

function sideOf({disk, log, id}: Replica, list: List, at: number | undefined): Side {
  const isOnlySnapshot = list === 'entries' && log.entries.size === 0 && log.snapshot > 0
  const {first, last} = isOnlySnapshot ? {first: log.snapshot + 1, last: log.snapshot} : log.range(list)
  const {problem} = log
  const item = at === undefined ? undefined : log[list].get(at)
  return {
    label: disk.name,
    first,
    last,
    topicId: id,
    commit: list === 'entries' && log.commit > 0 ? log.commit : undefined,
    ...(list === 'entries' && {runs: log.runs, snapshot: log.snapshot || undefined}),
    damage: problem && damageText({...problem, file: disk.nameOf(problem.file)}),
    differing: item ? `${disk.nameOf(item.file)}@${item.at}` : undefined,
    json: {node: disk.node, dir: disk.pathOf('.'), topicId: id, ...(last >= first && {first, last})},
  }
}
