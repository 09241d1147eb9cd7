import {createHash} from 'node:crypto'
import type {ReadOnlyFiles} from '../../../../src/base/io/ports.ts'
import {type GroupPlace, readGroup} from '../../../../src/engines/wal/group.ts'
import {eachLiveEntry, type ReadLog} from '../../../../src/engines/wal/live-entries.ts'
import {segmentFiles} from '../../../../src/engines/wal/segments.ts'
import type {Outcome} from './image.ts'

/** What the independent reader makes of a group's directory. */
export function byInspect(
  files: ReadOnlyFiles,
  dir: string,
  logId: Uint8Array | undefined,
  group = {topic: '__raft_metadata', partition: 0},
): Outcome {
  const place: GroupPlace = {
    ...group,
    group: `${group.topic}/${group.partition}`,
    dir,
    snapshotDir: `${dir}/snapshots`,
    segments: segmentFiles(files, dir, group.partition),
    listing: logId ? {listed: logId} : 'unlisted',
  }
  const {
    recreated: begunAnew,
    confState,
    installed,
    interruptedRotation,
    marked,
    reading,
  } = readGroup(files, place, path => path.replace(`${dir}/`, ''))
  if (!marked) return {verdict: 'refused', why: "files of another writer in a group's directory"}
  if (reading.damage.length > 0) return {verdict: 'refused', ...reading.damage[0]}
  const {commit, term, vote} = reading.hardState ?? {term: 0, vote: 0, commit: 0}
  const entries: Array<{index: number; term: number; type: number; dataSha256: string}> = []
  const read: ReadLog = listener => readGroup(files, place, undefined, listener)
  eachLiveEntry(read, {from: 0, to: Number.POSITIVE_INFINITY}, () => {
    entries.length = 0
    return ({dataAt, dataBytes, index, term, type}, file) => {
      const data = new Uint8Array(dataBytes)
      files.readAt(file, dataAt, data)
      entries.push({index, term, type, dataSha256: createHash('sha256').update(data).digest('hex')})
    }
  })
  return {
    verdict: 'ok',
    state: {
      firstIndex: reading.firstIndex,
      lastIndex: reading.lastIndex,
      term,
      vote,
      commit: commit ?? 0,
      marker: {index: reading.snapshot.index, term: reading.snapshot.term, installed},
      confState: confState ? {voters: confState.voters, learners: confState.learners} : null,
      entries,
    },
    // What an interrupted birth left is no cut: the files go.
    cut: begunAnew ? [] : reading.torn.map(({at, file}) => ({file, at})),
    completesRotation: interruptedRotation,
    begunAnew,
  }
}
