// Compares a read with the state that each group had at its revision.
import type {CallOf} from '../calls/definition.ts'
import {changeWords, type LossCondition, type WatchAnomaly} from './anomaly.ts'
import type {KeyChange, WatchClient} from './client.ts'
import {type Group, idOf, type Step} from './group.ts'
import {groupOf, markerOf} from './keys.ts'
import type {StoreHistory} from './store-history.ts'

export type Read = CallOf<WatchClient, 'read'> & {result: 'ok'}

/** What the read shows of a write with an unknown outcome is noted in its step, so later reads have to agree. */
export function checkRead(history: StoreHistory, read: Read): WatchAnomaly[] {
  const {bucket, prefix, at} = read.request
  const {entries, revision} = read.value
  if (at !== undefined && at !== revision)
    return [{kind: 'wrong', text: `a read at revision ${at} returned revision ${revision}`, calls: [read]}]
  const anomalies: WatchAnomaly[] = []
  const found = new Map(history.groupsUnder(prefix).map(group => [group.prefix, new Set<string>()]))
  for (const entry of entries.filter(({key}) => key !== markerOf(bucket))) {
    const ids = history.stepOf.has(idOf(entry)) ? found.get(groupOf(entry.key)) : undefined
    if (ids) ids.add(idOf(entry))
    else anomalies.push(unexpected(entry, read))
  }
  for (const group of history.groupsUnder(prefix))
    anomalies.push(...checkGroup(group, found.get(group.prefix) ?? new Set(), read))
  return anomalies
}

function unexpected(entry: KeyChange, read: Read): WatchAnomaly {
  const text = `a read returned ${changeWords(entry)}, which no accepted call wrote to its keys`
  return {kind: 'unexpected', text, calls: [read]}
}

function checkGroup(group: Group, found: ReadonlySet<string>, read: Read): WatchAnomaly[] {
  const {steps, prefix} = group
  const {revision} = read.value
  const matches = (count: number): boolean => {
    const state = group.stateAfter(count)
    return state.size === found.size && [...state].every(id => found.has(id))
  }
  const applied = steps.findLastIndex(step => step.by <= revision) + 1
  const open = steps[applied]?.after < revision ? steps[applied] : undefined
  if (matches(applied)) {
    if (open && !matches(applied + 1)) open.after = revision
    return []
  }
  if (open && matches(applied + 1)) {
    Object.assign(open, {by: revision, proof: read})
    return []
  }
  const conditions = lossConditions(group, found, revision)
  const kept = steps.slice(0, applied).findLastIndex((_, count) => matches(count))
  if (kept >= 0) {
    const {call, proof = call, changes, by} = steps[kept]
    const text = `at revision ${revision}, ${prefix} lacks ${changeWords(changes[0])} of revision ${by}`
    return [{kind: 'lost', text, calls: [call, proof, read], conditions}]
  }
  const text = `at revision ${revision}, the keys of ${prefix} are not the result of its writes up to there`
  return [{kind: 'wrong', text, calls: [...steps.slice(0, applied + 1).map(({call}) => call), read], conditions}]
}

/** What must have been lost for a read to find this: each change of a key after the version that it has. */
function lossConditions(group: Group, found: ReadonlySet<string>, revision: number): LossCondition[] {
  const isFound = (change: KeyChange): boolean => found.has(idOf(change))
  const isVisible = (step: Step): boolean => step.changes.some(isFound)
  const keys = new Set(group.steps.flatMap(step => step.changes.map(({key}) => key)))
  const missing = [...keys].flatMap(key => {
    const versions = group
      .versionsOf(key)
      .filter(({step}) => step.by <= revision || step.by === Infinity || isVisible(step))
    const held = versions.findIndex(({change}) => isFound(change))
    const later = versions.slice((held >= 0 ? held : versions.findLastIndex(({change}) => change.value === null)) + 1)
    // A write is lost as a whole.
    return later.flatMap(({step, change}): LossCondition | [] => {
      if (isVisible(step)) return {}
      return step.by === Infinity ? [] : {lost: [{call: step.call, change}], renumbered: step}
    })
  })
  // A write with an unknown outcome is presumed to follow the one before it, which holds only if that was not lost.
  const early = group.steps.flatMap((step, at): LossCondition | [] => {
    if (!isVisible(step) || step.after < revision) return []
    return step.proof || at === 0 ? {} : {lost: [{call: group.steps[at - 1].call}]}
  })
  return [...missing, ...early]
}
