import {messageOf} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import type {Source, StateRecord, StoredState} from '../inspector.ts'
import {damageText} from '../text.ts'
import {type Disk, holding, notAvailable, storedText} from './sources.ts'

export function storedStates(disks: readonly Disk[], group: GroupName | undefined): Array<Source<StoredState>> {
  return holding(disks, group).map(disk => ({read: () => readState(disk, group), version: () => undefined}))
}

export function* stateHistory(disks: readonly Disk[], wanted: GroupName | undefined): Generator<StateRecord> {
  let hasHistory = false
  for (const disk of holding(disks, wanted))
    for (const {group, items} of disk.selected(wanted))
      for (const item of items) {
        if (item.kind !== 'HardState') continue
        const {term, vote, voteId, commit, file, at} = item
        hasHistory = true
        yield {node: disk.node, group, term, vote, voteId, commit, file: disk.pathOf(file), at}
      }
  if (!hasHistory) throw notAvailable('history')
}

function readState(disk: Disk, wanted: GroupName | undefined): StoredState {
  const owner = {label: disk.name, node: disk.node}
  try {
    const logs = disk.selected(wanted)
    const {group, hardState, hardStateProblem} = logs.find(log => log.hardState) ?? logs[0]
    const damage = hardStateProblem && {...hardStateProblem, file: disk.pathOf(hardStateProblem.file)}
    const problem: StoredState['problem'] = damage && {
      verdict: damage.problem === 'corrupt' ? 'CORRUPT' : 'UNKNOWN',
      why: damageText(damage),
    }
    const found = {damage: damage && [damage]}
    if (!hardState) return {...owner, group, problem, json: found}
    const state = {...hardState, file: disk.pathOf(hardState.file)}
    const json = {disk: {...state, commit: state.commit ?? null}, ...found}
    return {...owner, group, state, problem, text: {state: storedText(hardState)}, json}
  } catch (error) {
    const why = messageOf(error)
    return {...owner, group: wanted, problem: {verdict: 'UNKNOWN', why}, json: {error: why}}
  }
}
