// Judges a run on shared keys, where no call alone says what a key holds. The rules compare what the calls have seen.
import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import type {Anomaly, FaultEffects, Findings} from '../calls/definition.ts'
import {Changes} from './changes.ts'
import {type Subscription, subscriptionsOf} from './deliveries.ts'
import {firstCauses, firstOfEachKind} from './first-cause.ts'
import {inferChanges} from './inference.ts'
import {isWrite, markerOf, type Read, type WatchCall} from './keys.ts'
import {allOrNone, Losses} from './losses.ts'
import {ReadCheck} from './read-rules.ts'
import {reusedRevisions} from './revisions.ts'
import {nextRequest, type Watch} from './subscription.ts'
import {SubscriptionCheck} from './subscription-rules.ts'
import type {Symptom} from './symptom.ts'

export function checkWatches(calls: readonly WatchCall[], _about: unknown, faults: FaultEffects): Findings {
  const watches = calls.filter(call => call.f === 'watch')
  const reads = calls.filter((call): call is Read => call.f === 'read' && call.result === 'ok')
  const changes = new Changes(calls)
  inferChanges(changes, calls, reads)
  const {versions} = changes
  const subscriptions = subscriptionsOf(watches)
  const losses = new Losses(versions, subscriptions, faults)
  const known = {versions, all: versions.all(), losses, compactions: compactionsOf(calls)}
  const symptoms: Symptom[] = [
    ...changes.conflicts.map(({changes: both, ...conflict}) => {
      const loss = both && losses.ofEither(both, conflict.revision)
      return {...conflict, lost: loss && [loss]}
    }),
    ...reusedRevisions(changes, calls, losses),
    ...new ReadCheck(reads, changes, losses).symptoms,
    ...missingLeases(calls, losses),
    ...subscriptions.flatMap(subscription => new SubscriptionCheck(subscription, known).symptoms),
    ...stalled(watches, faults),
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
    unknown: whyUnknown(calls, changes, subscriptions, reads),
    insufficient: !isWritten ? 'no write was acknowledged' : isWatched ? undefined : 'no watcher received an event',
  }
}

function anomalyOf({kind, text, calls, lost = []}: Symptom): Anomaly {
  const shownBy = kind === 'diverged' ? calls.slice(-2) : calls.slice(-1)
  return {kind, text, calls, lost, nodes: [...new Set(shownBy.flatMap(({node}) => node ?? []))]}
}

/** The revisions at which the store was compacted, or may have been. */
function compactionsOf(calls: readonly WatchCall[]): Set<number> {
  return new Set(
    calls.flatMap(({f, request, result, value}) => {
      if (f === 'compact' && result !== 'fail') return request.revision
      return f === 'watch' && value && 'oldest' in value ? value.oldest : []
    }),
  )
}

/** Only an earlier attempt may have revoked a lease. */
function missingLeases(calls: readonly WatchCall[], losses: Losses): Symptom[] {
  const unrevoked = new Map<string, WatchCall>()
  return calls.flatMap((call): Symptom | [] => {
    if (call.f === 'grantLease' && call.value) unrevoked.set(call.value.lease, call)
    if (call.f !== 'revokeLease' || call.result === 'fail') return []
    const grant = unrevoked.get(call.request.lease)
    unrevoked.delete(call.request.lease)
    if (!grant || call.result !== 'ok' || call.value.revision !== undefined) return []
    const text = `lease ${call.request.lease} is gone, although nothing revoked it`
    const lost = allOrNone([grant], one => losses.between(one, call))
    return {kind: 'lost', revision: Infinity, text, calls: [grant, call], lost}
  })
}

function stalled(watches: readonly Watch[], faults: FaultEffects): Symptom[] {
  return watches.flatMap((call): Symptom | [] => {
    const {watcher, after, isOverdue} = call.request
    if (!isOverdue || call.result !== 'ok' || nextRequest(call).after > after) return []
    if (call.node !== undefined && faults.mayStayBehind(call.node, call)) return []
    const text = `${watcher} receives nothing after revision ${after}, on a healed cluster`
    return {kind: 'stalled', revision: Infinity, text, calls: [call]}
  })
}

/** After the marker, the whole history or all keys must have been returned, and no node's reads may stay before it. */
function whyUnknown(
  calls: readonly WatchCall[],
  {deletions}: Changes,
  subscriptions: readonly Subscription[],
  reads: readonly Read[],
): string | undefined {
  const marker = calls.findLast(call => call.final && call.f === 'write')
  if (marker?.f !== 'write' || marker.result !== 'ok') return 'the final write failed'
  const key = markerOf(marker.request.bucket)
  const isReplay = ({opening, after, deliveries}: Subscription): boolean =>
    opening.number > marker.number &&
    opening.request.mirror === undefined &&
    after === 0 &&
    deliveries.some(({event}) => event?.key === key)
  const isCurrent = ({value}: Read): boolean =>
    value.revision >= marker.value.revision || value.entries.some(entry => entry.key === key)
  const finalReads = reads.filter(({number}) => number > marker.number)
  const current = finalReads.filter(isCurrent)
  const isRead = (one: string): boolean => current.some(({request}) => one.startsWith(request.prefix))
  if (!subscriptions.some(isReplay) && !deletions.keysUnder('').every(isRead))
    return 'no node returned the whole history, or all keys'
  const behind = finalReads.findLast(({node}) => !current.some(read => read.node === node))
  return behind && `the reads of n${behind.node} stay at revision ${behind.value.revision}`
}

function summary(calls: readonly WatchCall[], subscriptions: readonly Subscription[]): string {
  const deliveries = subscriptions.flatMap(one => one.deliveries)
  const notices = deliveries.filter(({event}) => !event).length
  const mirrored = deliveries.filter(({event, call}) => event && call.request.mirror !== undefined).length
  const succeeded = (f: WatchCall['f'], noun: string): string[] => {
    const times = calls.filter(call => call.f === f && call.result === 'ok').length
    return times > 0 ? [count(times, noun)] : []
  }
  return [
    count(calls.filter(call => isWrite(call) && call.result === 'ok').length, 'write'),
    ...succeeded('transact', 'transaction'),
    ...succeeded('revokeLease', 'revocation'),
    count(subscriptions.length, 'subscription'),
    count(deliveries.length - notices, 'event'),
    ...(mirrored > 0 ? [`${formatCount(mirrored)} of them from a mirror`] : []),
    ...(notices > 0 ? [count(notices, 'progress notice')] : []),
    ...succeeded('read', 'read'),
    ...succeeded('compact', 'compaction'),
    ...succeeded('defragment', 'defragmentation'),
    ...succeeded('setPermission', 'permission change'),
  ].join(', ')
}
