// The log of one group in the WAL.
import {basename, relative} from 'node:path'
import type {GroupReading, Place} from '../../../base/contracts/disk-reading.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {once} from '../../../base/once.ts'
import type {DiskProblem} from '../../api.ts'
import type {DecodedLog, Position} from '../../disk/reader.ts'
import {sizesOf} from '../../disk/reread.ts'
import {segmentedLog} from '../../disk/segmented-log.ts'
import {type GroupPlace, readGroup} from '../group.ts'
import {groupPlaces} from '../node.ts'
import {segmentFiles} from '../segments.ts'
import {isSnapshotName} from '../snapshot.ts'
import {topicIdOf} from '../topic-file.ts'
import {verifyGroup} from '../verify.ts'
import {WAL_SEGMENTS} from './items.ts'
import {snapshotItem} from './snapshot-item.ts'

/** Where the files of a group are. */
export interface WalSource {
  /** The data directory, folder or file that was read. */
  root: string
  place: GroupPlace
  /** That path is a single file, so the rules for whole groups do not apply. */
  single: boolean
}

export interface WalLog extends DecodedLog {
  source: WalSource
}

const JUST_CREATED = 'the segment was just created: inspect its directory instead'

export function walLog(source: WalSource): WalLog {
  const {root, place, single} = source
  const common = {source, group: place.group, version: () => versionOf(source), reopen: () => walLog(relisted(source))}
  if (single && isSnapshotName(basename(root))) {
    const whyNoHardState = `${root} is a snapshot. Name a segment or a directory.`
    const items = {[Symbol.iterator]: () => [snapshotItem(root)].values()}
    return {...common, items, snapshots: items, hasChecksums: true, isAuxiliary: true, whyNoHardState}
  }
  const reading = once(() => readGroup(linkedFiles, place).reading)
  const state = once(() => stateOf(source, reading()))
  const below = <Found extends {file: string}>(found: Found): Found => ({...found, file: relative(root, found.file)})
  return {
    ...common,
    ...segmentedLog(root, place.segments, WAL_SEGMENTS),
    showsNeighbours: true,
    get id() {
      return topicIdOf(linkedFiles, place)
    },
    get hardState() {
      const {hardState} = reading()
      return hardState && below(hardState)
    },
    get hardStateProblem() {
      const {problem} = state()
      return problem && below(problem)
    },
    describeHardState: state,
    judgeDamage: single ? undefined : () => problemsOf(reading()).map(below),
  }
}

/** A single segment is damaged only if its own bytes show it. */
function stateOf({place, single}: WalSource, reading: GroupReading): {json: object; problem?: Position & DiskProblem} {
  const alone = single ? verifyGroup(linkedFiles, place, true).segments[0] : undefined
  const faults = alone?.faulty.filter(({torn}) => !torn).map(fault => ({...fault, file: alone.path})) ?? reading.damage
  const {term, vote, commit, file, at} = reading.hardState ?? {}
  const json = {
    ...(reading.hardState && {disk: {term, vote, commit, file, at}}),
    ...(faults.length > 0 && {damage: faults.map(({file, at, why}) => ({file, at, why}))}),
  }
  if (faults.length > 0) return {json, problem: problemOf('corrupt', faults[0])}
  if (alone?.verdict !== 'UNKNOWN') return {json}
  return {json, problem: {problem: 'undecoded', file: alone.path, at: 0, bytes: 0, why: JUST_CREATED}}
}

function problemsOf({damage, torn}: GroupReading): Array<Position & DiskProblem> {
  return [...damage.map(one => problemOf('corrupt', one)), ...torn.map(one => problemOf('torn', one))]
}

function problemOf(
  problem: DiskProblem['problem'],
  {file, at, bytes, why}: Place & {why: string},
): Position & DiskProblem {
  return {problem, file, at, bytes, why}
}

/** A version for `readSettled`. */
export function versionOf({place, root, single}: WalSource): string {
  return single ? sizesOf(linkedFiles, root) : sizesOf(linkedFiles, place.dir, place.snapshotDir, `${root}/groups.log`)
}

/**
 * Lists the group's segments again, because a running node creates and deletes them. Unchanged if the group is gone.
 */
export function relisted(source: WalSource): WalSource {
  const {dir, group, segments} = source.place
  if (source.single) {
    const [segment] = segments
    const bytes = linkedFiles.stat(segment.path)?.size ?? 0
    return {...source, place: {...source.place, segments: [{...segment, bytes}]}}
  }
  // Listing the whole data directory for each of its groups would be quadratic.
  const now = segmentFiles(linkedFiles, dir, source.place.partition)
  if (now.length > 0 && source.place.listing !== 'unlisted') return {...source, place: {...source.place, segments: now}}
  const place = groupPlaces(linkedFiles, source.root).find(p => p.group === group && p.dir === dir)
  return place ? {...source, place} : source
}
