// What stops etcd in `wal.Open` and `ReadAll`, and what `wal.Repair` removes.
import {basename} from 'node:path'
import type {DiskProblem} from '../../api.ts'
import {isFile, numbersOf} from './layout.ts'
import type {Member} from './member.ts'
import {etcdWill, fatal} from './next-start.ts'
import {Replay} from './replay.ts'
import type {Scanned, SegmentDamage} from './segments.ts'

/** The damage at which etcd stops reading. */
export function firstDamage(member: Member): DiskProblem | undefined {
  const {tail, wal} = member
  if (!wal.damage) return undefined
  const problem = damageProblem(member, wal.damage)
  const {file, content} = wal.damage
  if (file !== tail || content.seenAs === 'error') return fatal(problem, problem.why)
  if (!wal.memberId) return member.isWholeWal ? fatal(problem, problem.why) : problem
  const lost = wal.wasDamageSynced ? ', and lose the fsynced records that follow' : ''
  return {...problem, nextStart: etcdWill('truncates', `truncate the WAL here${lost}`)}
}

export function skippedSegments({skipped}: Member): DiskProblem[] {
  const nextStart = etcdWill('repairs', 'skip this segment')
  return skipped.map(file => ({file, at: 0, problem: 'corrupt', why: 'it is empty, or begins with zeros', nextStart}))
}

export function damageProblem({tail, wal}: Member, {content, ...position}: Scanned<SegmentDamage>): DiskProblem {
  // A segment gets its name only after its first records have been fsynced.
  const isTorn = position.file === tail && position.at > 0 && content.seenAs !== 'error' && !wal.wasDamageSynced
  return {...position, problem: isTorn ? 'torn' : 'corrupt', why: content.why}
}

/** Entries or segments that etcd needs after its snapshot. */
export function missingFromWal({segments, wal, startIndex, lastIndex}: Member): DiskProblem | undefined {
  if (!wal.memberId) return fatal(wal.last ?? {file: segments[0]}, 'the WAL has no metadata record')
  const gap = wal.gaps.find(({to}) => to > startIndex)
  if (gap) return fatal({...gap, bytes: 0}, `missing entries: ${Math.max(gap.from, startIndex + 1)} to ${gap.to}`)
  const first = segments.findLastIndex(path => numbersOf(path)[1] <= startIndex)
  if (first < 0) return fatal({file: segments[0]}, `the segment with index ${startIndex} is missing`)
  for (let i = first + 1; i < segments.length; i++) {
    const [[previous], [sequence]] = [numbersOf(segments[i - 1]), numbersOf(segments[i])]
    // `isValidSeq` accepts any number after 0.
    if (previous > 0 && sequence !== previous + 1)
      return fatal({file: segments[i]}, `its sequence number does not follow ${basename(segments[i - 1])}`)
  }
  if (wal.state && wal.state.content.commit > lastIndex)
    return fatal(wal.state, `commit index ${wal.state.content.commit} is beyond the last entry, ${lastIndex}`)
  return undefined
}

/** `wal.Repair` keeps a segment as `*.broken` before it truncates it. A leader would send the entries again. */
export function truncatedEarlier({segments, database}: Member): DiskProblem[] {
  if (database?.names.size !== 1) return []
  const why = 'etcd has truncated this segment before entries that were fsynced; move the file away to accept the loss'
  const nextStart = etcdWill('repairs', 'not read this file')
  return segments
    .map(segment => `${segment}.broken`)
    .filter(file => isFile(file) && new Replay([file]).wasDamageSynced)
    .map(file => ({file, problem: 'warning', loss: 'possible', why, nextStart}))
}

/** This is normal for a member that has just been added. */
export function emptyWal({tail = '', lastIndex, isOtherProgram}: Member): DiskProblem | undefined {
  if (lastIndex > 0 || isOtherProgram) return undefined
  const nextStart = etcdWill('none', 'serve nothing until a leader contacts it')
  return {file: tail, problem: 'warning', why: 'the WAL has no entries, and so no members', nextStart}
}
