import {messageOf} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import type {Source, StoredState} from '../inspector.ts'
import {type Disk, holding, storedText} from './sources.ts'

export function storedStates(disks: readonly Disk[], group: GroupName | undefined): Array<Source<StoredState>> {
  return holding(disks, group).map(disk => ({read: () => readState(disk, group), version: () => undefined}))
}

function readState(disk: Disk, wanted: GroupName | undefined): StoredState {
  const owner = {label: disk.name, node: disk.node}
  try {
    const logs = disk.selected(wanted)
    const {group, hardState} = logs.find(log => log.hardState) ?? logs[0]
    if (!hardState) return {...owner, group, json: {}}
    const state = {...hardState, file: disk.pathOf(hardState.file)}
    const json = {disk: {...state, commit: state.commit ?? null}}
    return {...owner, group, state, text: {state: storedText(hardState)}, json}
  } catch (error) {
    const why = messageOf(error)
    return {...owner, group: wanted, problem: {verdict: 'UNKNOWN', why}, json: {error: why}}
  }
}
