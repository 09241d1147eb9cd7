import {formatCount} from '../../base/units.ts'
import {type Account, accountsOf, isAcknowledged, isRecurring, lacksWrites, missingOn} from './account.ts'
import {judgedTopics} from './baseline.ts'
import {isCommittedEarly} from './checks.ts'
import {isRejected} from './dead-letters.ts'
import {type AppEvidence, type AppFault, DONE_ROWS, type Write} from './evidence.ts'
import {adviceOn, type Remedy} from './libraries.ts'

/** Risks that the service's requests show, whether or not a fault turned them into harm. */
export function risksOf(seen: AppEvidence): string[] {
  const written = (isRisky: (write: Write) => boolean, how: string): string | undefined => {
    const topics = new Set(seen.writes.filter(isRisky).map(w => w.topic))
    return topics.size > 0 ? `the service writes to ${[...topics].join(', ')} ${how}` : undefined
  }
  const risks: Array<[Remedy, string | undefined]> = [
    ['acks', written(w => w.acks === 0, 'with acks=0, so it cannot notice a failed write')],
    [
      'acks',
      written(w => w.acks === 1, 'with acks=1, so a leader change can lose acknowledged records (step isolate)'),
    ],
    [
      'idempotence',
      written(w => w.acks !== 0 && !w.idempotent, 'without idempotence, so a retry can duplicate records (step retry)'),
    ],
    ['earliest', startAtEnd(seen)],
    ['commit', earlyCommits(seen)],
  ]
  return risks.flatMap(([remedy, text]) => {
    const advice = adviceOn(remedy, seen)
    return text === undefined ? [] : `Risk: ${text}.${advice ? ` Fix: ${advice}.` : ''}`
  })
}

function startAtEnd({commits, consumedTopics, startsAtEnd}: AppEvidence): string | undefined {
  const topics = startsAtEnd.filter(topic => consumedTopics.includes(topic))
  if (topics.length === 0) return undefined
  const reads = `the service reads ${topics.join(', ')} with auto.offset.reset=latest`
  return commits.length > 0
    ? `${reads}, so it skips records on a partition without a committed offset (step first)`
    : `${reads} and commits no offsets, so every restart skips records (step crash). It also needs a consumer group that commits`
}

function earlyCommits(seen: AppEvidence): string | undefined {
  const early = accountsOf(seen).filter(isCommittedEarly)
  if (early.length === 0 || early.some(a => missingOn(a) !== undefined)) return undefined
  const kills = seen.faults.filter(f => f.isKill)
  const outcome =
    kills.length === 0
      ? 'The step crash tests whether that loses them'
      : kills.some(kill => early.some(account => isBeforeOutput(kill, account)))
        ? 'Killing an instance at that moment lost none of them'
        : 'No kill hit that moment, so a crash may still lose them'
  return `${formatCount(early.length)} inputs were committed before their outputs were acknowledged. ${outcome}`
}

/** Was the instance killed between its commit of this input and the acknowledgement of the output? */
function isBeforeOutput({atMs, instance}: AppFault, account: Account): boolean {
  const commit = account.doneBy
  return commit !== undefined && commit.instance === instance && commit.askedAtMs <= atMs && lacksWrites(account, atMs)
}

/** What the run could not observe, and a PASS therefore does not cover. */
export function blindSpotsOf(
  seen: AppEvidence,
  o: {discovered: readonly string[]; withoutIds: readonly string[]; ignored?: readonly string[]; hasSent: boolean},
): string[] {
  const {baseline, outputTopics, source} = seen
  const spots = (o.ignored ?? []).map(topic => `${topic} (--ignore-topic)`)
  if (source === 'none' && !o.hasSent)
    spots.push('records that the service dropped before they reached a broker (use --sent or --feed)')
  if (source === 'none' && accountsOf(seen).some(a => isRecurring(a, seen)))
    spots.push('the loss of a record that equals an earlier one')
  if (baseline) {
    const judged = judgedTopics(baseline)
    if (outputTopics.length === 0)
      spots.push(
        'what the service does with its inputs, so loss and duplicates cannot be seen without --done or --output',
      )
    else if (!outputTopics.includes(DONE_ROWS)) spots.push('effects outside Kafka (use --done)')
    for (const topic of new Set([...outputTopics, ...o.discovered]))
      if (baseline.aggregates.includes(topic)) spots.push(`intermediate values of ${topic}`)
      else if (!judged.has(topic)) spots.push(`${topic}, which got no repeatable output with an id in the baseline`)
      else if (topic !== DONE_ROWS && o.withoutIds.includes(topic)) spots.push(`records without an id on ${topic}`)
  }
  spots.push(...untriedFailures(seen))
  return spots.length > 0 ? [`Not checked: ${spots.join('; ')}.`] : []
}

/** A write that is retried until it succeeds does not show what the service does when it gives up. */
function untriedFailures(seen: AppEvidence): string[] {
  if (!seen.writes.some(isRejected))
    return seen.writes.some(w => w.error === 'NOT_ENOUGH_REPLICAS')
      ? ['writes that fail for good (step reject, or a longer --outage)']
      : []
  const wasRetried = ({writes}: Account): boolean => {
    const failed = writes.find(isRejected)
    const retry =
      failed && writes.find(w => w.topic === failed.topic && w.askedAtMs > failed.askedAtMs && isAcknowledged(w))
    return !!retry && !seen.lives.some(({endedAtMs = 0}) => endedAtMs > failed.askedAtMs && endedAtMs < retry.askedAtMs)
  }
  return accountsOf(seen).some(wasRetried)
    ? ["writes that fail for longer than the service's retries (raise --outage)"]
    : []
}
