// `wal diff` for a reader without a comparison of its own.
import {basename} from 'node:path'
import type {GroupName} from '../../base/ids.ts'
import type {DecodedLog, Replica} from '../../engines/disk/reader.ts'
import {type Comparison, differentTopics, pairsOf, type Side} from '../../engines/disk/results.ts'
import {damageText} from '../../engines/disk/text.ts'
import {compareDecoded, DecodedReplica, LISTS, type List, type Result} from './compare-items.ts'

interface ReadReplica extends Omit<Replica, 'log'> {
  log: DecodedReplica
  id: string | undefined
  lifetime: DecodedLog['lifetime']
}

/** `isTermEnough`: replicas without a common entry agree if they have the same term at the index of a snapshot. */
export async function compareLogs(given: readonly Replica[], {isTermEnough = false} = {}): Promise<Comparison[]> {
  const replicas = given.map(({log, ...place}) => ({
    ...place,
    id: log.id,
    lifetime: log.lifetime,
    log: new DecodedReplica(log),
  }))
  const group = given.at(0)?.log.group ?? ''
  const lists = LISTS.filter(list =>
    replicas.some(({log}) => log[list].size > 0 || (list === 'entries' && log.snapshot > 0)),
  )
  if (lists.length === 0 && replicas.some(({log}) => log.problem)) lists.push('records')
  return lists.flatMap(list => pairsOf(replicas).map(pair => compare(group, list, pair, isTermEnough)))
}

function compare(group: GroupName, list: List, pair: ReadReplica[], isTermEnough: boolean): Comparison {
  const compared = compareDecoded(list, pair[0].log, pair[1].log)
  const recreated =
    differentTopics(pair[0].id, pair[1].id) ?? (compared.at === undefined ? undefined : successive(pair))
  const {unmatched, withoutContent, ...result}: Result = recreated ? {verdict: 'apart'} : compared
  const numbering = list === 'records' && pair.some(({log}) => log.hasSequences) ? 'sequence' : undefined
  const meetsAtSnapshot = result.sameWithoutContents !== undefined && withoutContent === undefined
  // The records show the effect of entries that have been compacted.
  const needsOverlap =
    (list === 'records' || pair.some(({log}) => log.records.size === 0)) && !(isTermEnough && meetsAtSnapshot)
  const place = (at: number): string => `${list === 'entries' ? 'index' : (numbering ?? 'offset')} ${at}`
  const caveats = [
    recreated,
    unmatched !== undefined && `only one has ${place(unmatched)}, which may have expired`,
    withoutContent !== undefined &&
      `contents not compared: the engine's \`disk\` function gives no \`content\` for ${place(withoutContent)}`,
    needsOverlap && meetsAtSnapshot && 'contents not compared: that entry is in a snapshot',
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
function successive(pair: ReadReplica[]): string | undefined {
  if (pair.every(({id}) => id !== undefined)) return undefined
  const later = pair.find((one, n) => (one.lifetime?.createdMs ?? 0) > (pair[1 - n].lifetime?.lastWriteMs ?? Infinity))
  return later && `the log of ${later.label} was created after the other's last write, so it may be another topic`
}

function sideOf({label, node, path, log, id}: ReadReplica, list: List, at: number | undefined): Side {
  const isOnlySnapshot = list === 'entries' && log.entries.size === 0 && log.snapshot > 0
  const {first, last} = isOnlySnapshot ? {first: log.snapshot + 1, last: log.snapshot} : log.range(list)
  const {problem} = log
  const item = at === undefined ? undefined : log[list].get(at)
  return {
    label,
    first,
    last,
    topicId: id,
    commit: list === 'entries' && log.commit > 0 ? log.commit : undefined,
    ...(list === 'entries' && {runs: log.runs, snapshot: log.snapshot || undefined}),
    damage: problem && damageText({...problem, file: problem.file || basename(path)}),
    differing: item ? {file: item.file, at: item.at} : undefined,
    json: {node, dir: path, topicId: id, ...(last >= first && {first, last})},
  }
}
