// Each function names a cause only if the evidence shows it, and otherwise returns undefined.
import type {VerdictLine} from '../../checks/verdict.ts'
import {type Account, isAcknowledged, isUndone, missingOn, readsOf, wasSkipped, yieldOn} from './account.ts'
import {type AppEvidence, DONE_ROWS} from './evidence.ts'
import {SHOWN_MAX} from './input-history.ts'
import {adviceOn, type Remedy} from './libraries.ts'
import {isReadBack} from './topics.ts'

interface Cause {
  text: string
  remedy?: Remedy
}

type Why = (account: Account, seen: AppEvidence) => Cause | undefined

/** The distinct causes for the inputs that a verdict lists, each with the change that removes it. */
export function causesOf(accounts: readonly Account[], seen: AppEvidence, why: Why): VerdictLine[] {
  const causes = accounts.slice(0, SHOWN_MAX).flatMap(account => why(account, seen) ?? [])
  return [...new Map(causes.map(c => [c.text, c.remedy]))].flatMap(([text, remedy]) => {
    const advice = remedy && adviceOn(remedy, seen)
    return advice ? [cause(text), {label: 'fix', text: advice}] : [cause(text)]
  })
}

export function cause(text: string): VerdictLine {
  return {label: 'cause', text}
}

export function whyMissing(account: Account, seen: AppEvidence): Cause | undefined {
  const {input, expected, outputs, doneBy} = account
  const topic = missingOn(account) ?? ''
  const mention = outputs.find(o => o.onlyMentions)?.topic
  if (mention !== undefined)
    return {
      text: `${mention} has its id, but neither the input nor the output, so that is no dead letter (see --dead-letters)`,
    }
  const instead = outputs.find(
    o => !o.deadLetter && !expected.some(y => y.topic === o.topic) && !isUsual(o.topic, account, seen),
  )
  if (instead) return {text: `the service wrote it to ${instead.topic} instead of ${topic}`}
  const writes = account.writes.filter(w => w.topic === topic)
  const acknowledged = writes.filter(isAcknowledged)
  if (acknowledged.length > yieldOn(topic, outputs).count)
    return acknowledged.some(w => w.acks === 1)
      ? {text: 'the output is written with acks=1: only the leader had it when it was acknowledged', remedy: 'acks'}
      : {text: 'the brokers lost an acknowledged write: this is not the fault of the service'}
  if (writes.some(w => w.error === undefined && isUndone(w)))
    return {text: 'its output was written in a transaction that was not committed, and not written again'}
  if (writes.some(w => w.acks === 0))
    return {text: 'the output is written with acks=0, so a failed write goes unnoticed', remedy: 'acks'}
  if (seen.source === 'none') return {text: 'a failed write is not retried until it succeeds'}
  const failed = writes.find(w => !isAcknowledged(w))
  if (failed?.error !== undefined && outputs.some(o => isReadBack(o.topic, seen)))
    return {
      text: 'the offset of the input or of its retry is committed although the write has failed',
      remedy: 'errors',
    }
  if (seen.source === 'feed')
    return topic === DONE_ROWS
      ? undefined
      : {text: 'the input is acknowledged before the brokers acknowledge its output'}
  const read = readsOf(input, seen).at(-1)
  if (seen.commits.length === 0 && (!read || wasInterrupted(account, read.instance, read.atMs, seen)))
    return {text: 'the consumer commits no offsets, and did not resume where it had stopped'}
  if (!read || wasSkipped(account, seen))
    return {text: 'the consumer skipped it; check auto.offset.reset and calls to seek', remedy: 'earliest'}
  if (!doneBy) return undefined
  if (failed?.error !== undefined && (failed.answeredAtMs ?? 0) <= doneBy.askedAtMs)
    return {text: 'the offset is committed although the write has failed', remedy: 'errors'}
  if (!failed && !wasInterrupted(account, doneBy.instance, doneBy.askedAtMs, seen)) return undefined
  return {
    text: `offsets are committed before the ${topic === DONE_ROWS ? 'work is stored' : 'output is acknowledged'}`,
    remedy: 'commit',
  }
}

/** Did the first input of this kind, which met no fault, also have a record on that topic? */
function isUsual(topic: string, {input}: Account, {inputs, outputs}: AppEvidence): boolean {
  const first = inputs.find(other => other.kind === input.kind && other.result === 'ok')
  return outputs.some(o => o.number === first?.number && o.topic === topic)
}

/**
 * Did the instance that had it at that time end before it produced an output for a later input with its key? An earlier
 * output on another topic does not count, because a service may write a whole batch to one topic first.
 */
function wasInterrupted(
  account: Account,
  instance: number,
  atMs: number,
  {inputs, lives, writes}: AppEvidence,
): boolean {
  const incarnation = lives.findLast(l => l.instance === instance && l.beganAtMs <= atMs)
  const endedAtMs = incarnation?.endedAtMs
  if (endedAtMs === undefined) return false
  const {input} = account
  const topic = missingOn(account)
  const further = writes.filter(w => topic === DONE_ROWS || w.topic === topic || w.askedAtMs > atMs)
  const isLater = (n: number): boolean => n > input.number && inputs[n]?.key === input.key
  return !further.some(w => w.askedAtMs < endedAtMs && isAcknowledged(w) && w.numbers.some(isLater))
}

export function whyRepeated({input, writes}: Account, seen: AppEvidence): Cause | undefined {
  const reads = readsOf(input, seen)
  // A retry comes from the same instance, before the input is read again. A refused write left no record.
  const retried = writes.find(write => {
    if (write.acks === 0 || isAcknowledged(write) || write.error === 'NOT_ENOUGH_REPLICAS') return false
    const rereadMs = reads.find(r => r.atMs > write.askedAtMs)?.atMs ?? Number.POSITIVE_INFINITY
    return writes.some(w => w.instance === write.instance && w.askedAtMs > write.askedAtMs && w.askedAtMs < rereadMs)
  })
  if (retried && !retried.idempotent)
    return {text: 'an unacknowledged write was retried without idempotence', remedy: 'idempotence'}
  const remedy = writes.every(w => w.transaction) ? undefined : 'transactions'
  if (reads.length > 1) return {text: 'the input was delivered again, and processed again (at least once)', remedy}
  return (
    retried && {
      text: 'an unacknowledged write was sent again as a new record, which idempotence does not cover',
      remedy,
    }
  )
}
