import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {FileWindow} from '../../../engines/wal/file-window.ts'
import {readGroup} from '../../../engines/wal/group.ts'
import {walk} from '../../../engines/wal/walk.ts'
import type {Inspection, Source, StateRecord, StoredState} from '../inspector.ts'
import {damageText} from '../text.ts'
import {labelOf, reloadGroup, segmentSources, versionOf, type WalSource} from './sources.ts'
import {checkGroups} from './verify.ts'

const JUST_CREATED = {verdict: 'UNKNOWN', why: 'the segment was just created: inspect its directory instead'} as const

export function storedStates(inspection: Inspection): Array<Source<StoredState>> {
  return segmentSources(inspection, false).map(source => ({
    read: () => readState(source),
    // A node's memory can change while its files do not.
    version: () => (source.node === undefined ? versionOf(source) : undefined),
  }))
}

async function readState(source: WalSource): Promise<StoredState> {
  const {group, hardState, ...reading} = readGroup(linkedFiles, reloadGroup(source).place).reading
  // A single segment is damaged only if its own bytes show it.
  const single = source.single ? (await checkGroups([source]))[0].segments[0] : undefined
  const faults = single?.faulty.filter(fault => !fault.torn).map(fault => ({...fault, file: single.path}))
  const damage = (faults ?? reading.damage).map(({file, at, why}) => ({file, at, why}))
  const {term, vote, commit, file, at} = hardState ?? {}
  const stored: StoredState = {
    label: labelOf(source),
    node: source.node,
    group,
    state: hardState,
    reportsAhead: true,
    json: {...(hardState && {disk: {term, vote, commit, file, at}}), ...(damage.length > 0 && {damage})},
  }
  if (damage[0]) return {...stored, problem: {verdict: 'CORRUPT', why: damageText(damage[0])}}
  return single?.verdict === 'UNKNOWN' ? {...stored, problem: JUST_CREATED} : stored
}

export function* stateHistory(inspection: Inspection): Generator<StateRecord> {
  for (const {node, place} of segmentSources(inspection, false))
    for (const {path, bytes} of place.segments)
      for (const seen of walk(new FileWindow(linkedFiles, path, bytes))) {
        if (seen.seen !== 'record' || seen.content.kind !== 'HardState') continue
        const {term, vote, commit} = seen.content
        yield {node, group: place.group, term, vote, commit, file: path, at: seen.at}
      }
}
