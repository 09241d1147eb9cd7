// Judges a run on shared keys, where no call alone says what a key holds. The rules compare what the calls have seen.
import {count} from '../../../base/plural.ts'
import type {Anomaly, FaultEffects, Findings} from '../../calls/definition.ts'
import {stalled, succeeded} from '../check.ts'
import {markerOf, type WatchCall} from '../keys.ts'
import type {Read} from '../reads.ts'
import {reusedRevisions} from '../revisions.ts'
import {compactionsOf, isWrite} from '../store-history.ts'
import {type Change, Changes} from './changes.ts'
import {type Subscription, subscriptionsOf} from './deliveries.ts'
import {firstCauses, firstOfEachKind} from './first-cause.ts'
import {allOrNone, Losses} from './losses.ts'
import {type Delivered, ReadCheck} from './read-rules.ts'
import {SubscriptionCheck} from './subscription-rules.ts'
import type {Symptom} from './symptom.ts'

export function checkMixed(calls: readonly WatchCall[], _about: unknown, faults: FaultEffects): Findings {
  const watches = calls.filter(call => call.f === 'watch')
  const reads = calls.filter((call): call is Read => call.f === 'read' && call.result === 'ok')
  const changes = new Changes(calls)
  const subscriptions = subscriptionsOf(watches)
  const losses = new Losses(changes.all, lastSeenBy(subscriptions, changes), faults)
  const known = {changes, losses, compactions: compactionsOf(calls)}
  const checked = subscriptions.map(subscription => new SubscriptionCheck(subscription, known))
  // Reads add to the conflicts.
  const ofReads = new ReadCheck(reads, changes, losses, checked.flatMap(deliveredBy)).symptoms
  const symptoms: Symptom[] = [
    ...changes.conflicts.map(({changes: both, ...conflict}) => {
      const loss = both && losses.ofEither(both, conflict.revision)
      return {...conflict, lost: loss && [loss]}
    }),
    ...againstRealTime(changes, calls, losses),
    ...ofReads,
    ...missingLeases(calls, losses),
    ...checked.flatMap(({symptoms}) => symptoms),
    ...stalled(watches, faults).map(({text, calls}): Symptom => ({kind: 'stalled', revision: Infinity, text, calls})),
  ]
  const isExplained = ({lost = []}: Symptom): boolean => lost.length > 0
  const reported = [
    ...firstCauses(symptoms.filter(symptom => !isExplained(symptom))),
    ...firstOfEachKind(symptoms.filter(isExplained)),
  ]
  const isWritten = calls.some(call => isWrite(call) && call.result === 'ok' && !call.final)
  const isWatched = subscriptions.some(({deliveries}) => deliveries.some(({event, call}) => event && !call.final))
  return {
    anomalies: reported.map(anomalyOf),
    seen: summary(calls, subscriptions),
    unknown: whyUnknown(calls, subscriptions, reads),
    insufficient: !isWritten ? 'no write was acknowledged' : isWatched ? undefined : 'no watcher received an event',
  }
}

function anomalyOf({kind, text, calls, lost = []}: Symptom): Anomaly {
  const shownBy = kind === 'diverged' ? calls.slice(-2) : calls.slice(-1)
  return {kind, text, calls, lost, nodes: [...new Set(shownBy.flatMap(({node}) => node ?? []))]}
}

/** Only the final read counts. Before that, a replica may still have a copy that it is going to discard. */
function lastSeenBy(subscriptions: readonly Subscription[], changes: Changes): Map<Change, WatchCall> {
  const openings = new Map<Change, WatchCall>()
  for (const {opening, deliveries} of subscriptions.filter(one => one.opening.final))
    for (const {event} of deliveries) {
      const change = event && changes.of(event)
      if (change) openings.set(change, opening)
    }
  return openings
}

function deliveredBy({advances, symptoms}: SubscriptionCheck): Delivered | [] {
  if (advances.length === 0 || symptoms.length > 0) return []
  const [{call, revision}] = advances
  return {prefix: call.request.prefix, after: revision, before: advances[advances.length - 1].revision}
}

function againstRealTime({all}: Changes, calls: readonly WatchCall[], losses: Losses): Symptom[] {
  const puts = all.flatMap(change =>
    change.value === null ? [] : {by: change.last, call: change.writes[0], proof: change.proof, change},
  )
  return reusedRevisions(puts, calls).map(({step: {by, change, proof}, text, calls}) => {
    const lost = allOrNone([change], one => losses.before(one) ?? losses.between(calls[0], proof))
    return {kind: 'reused', revision: by, text, calls, lost}
  })
}

/** Each lease is revoked at most once. */
function missingLeases(calls: readonly WatchCall[], losses: Losses): Symptom[] {
  const grants = new Map(
    calls.flatMap(call => (call.f === 'grantLease' && call.value ? [[call.value.lease, call]] : [])),
  )
  return calls.flatMap((call): Symptom | [] => {
    if (call.f !== 'revokeLease' || call.result !== 'ok' || call.value.revision !== undefined) return []
    const grant = grants.get(call.request.lease)
    if (!grant) return []
    const text = `lease ${call.request.lease} is gone, although nothing revoked it`
    const lost = allOrNone([grant], one => losses.between(one, call))
    return {kind: 'lost', revision: Infinity, text, calls: [grant, call], lost}
  })
}

/** Each node that took part in the final read must have delivered the marker, and its keys or its whole history. */
function whyUnknown(
  calls: readonly WatchCall[],
  subscriptions: readonly Subscription[],
  reads: readonly Read[],
): string | undefined {
  const marker = calls.findLast(call => call.final && call.f === 'write')
  if (marker?.result !== 'ok') return 'the final write failed'
  const key = markerOf(marker.request.bucket)
  const isReplay = ({opening, after, deliveries}: Subscription): boolean =>
    opening.number > marker.number && after === 0 && deliveries.some(({event}) => event?.key === key)
  const complete = [
    ...subscriptions.filter(isReplay).map(({opening}) => opening),
    ...reads.filter(({number, value}) => number > marker.number && value.entries.some(entry => entry.key === key)),
  ]
  if (complete.length === 0) return 'no node returned the whole history, or all keys'
  const behind = reads.find(({number, node}) => number > marker.number && !complete.some(call => call.node === node))
  return behind && `the reads of n${behind.node} stay at revision ${behind.value.revision}`
}

function summary(calls: readonly WatchCall[], subscriptions: readonly Subscription[]): string {
  const deliveries = subscriptions.flatMap(one => one.deliveries)
  const notices = deliveries.filter(({event}) => !event).length
  return [
    count(calls.filter(call => isWrite(call) && call.result === 'ok').length, 'write'),
    ...succeeded(calls, 'transact', 'transaction'),
    ...succeeded(calls, 'revokeLease', 'revocation'),
    count(subscriptions.length, 'subscription'),
    count(deliveries.length - notices, 'event'),
    ...(notices > 0 ? [count(notices, 'progress notice')] : []),
    ...succeeded(calls, 'read', 'read'),
    ...succeeded(calls, 'compact', 'compaction'),
    ...succeeded(calls, 'defragment', 'defragmentation'),
    ...succeeded(calls, 'setPermission', 'permission change'),
  ].join(', ')
}
