import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {valueWords} from '../../checks/words.ts'
import type {Anomaly, FaultEffects, Findings} from '../calls/definition.ts'
import {type Message, QueueHistory} from './queue-history.ts'
import {type QueueCall, queuesIn, replacementOf} from './queues.ts'

/** A message that the final read acknowledges this often is not leaving its queue. */
const FINAL_ACKNOWLEDGEMENTS_MAX = 5

export function checkQueues(calls: readonly QueueCall[], _about?: unknown, faults?: FaultEffects): Findings {
  const histories = queuesIn(calls).map(queue => new QueueHistory(queue, calls, faults))
  const messages = histories.flatMap(history => history.messages)
  const howMany = (matches: (message: Message) => unknown): string => formatCount(messages.filter(matches).length)
  const confirmed = messages.filter(({publishes}) => publishes.some(call => call.result === 'ok'))
  const seen = [
    `${count(confirmed.length, 'message')} in ${count(histories.length, 'queue')}`,
    `${howMany(({receives}) => receives.length > 1)} redelivered`,
    `${howMany(redeliveryAfterAcknowledgement)} of them after a confirmed acknowledgement`,
  ].join(', ')
  const anomalies = histories.flatMap(history => [
    ...history.messages.flatMap(message => unexpected(message) ?? purged(message, history) ?? []),
    ...(hasFinalRead(history)
      ? [...history.outstanding().map(message => missing(message, history)), ...undrained(history)]
      : []),
    ...(history.queue.acknowledgementIsFinal ? history.messages : []).flatMap(
      message => redeliveryAfterAcknowledgement(message) ?? [],
    ),
  ])
  const isUsed = calls.some(call => call.f === 'acknowledge' && call.result === 'ok')
  const insufficient = isUsed ? whyUntested(histories) : 'nothing was acknowledged'
  return {anomalies, seen, unknown: whyUnknown(histories, calls), insufficient}
}

/** A purge without a response excuses every loss in its queue, so another has to take its place. */
function whyUntested(histories: readonly QueueHistory[]): string | undefined {
  const used = histories.filter(({calls}) => calls.some(call => call.f === 'publish' && !call.final))
  const untested = histories.find(
    ({purge, queue}) => purge?.result === 'info' && !used.some(other => other.queue.name === replacementOf(queue.name)),
  )
  return untested && `a purge without a response may have removed any message of ${untested.queue.name}`
}

function whyUnknown(histories: readonly QueueHistory[], calls: readonly QueueCall[]): string | undefined {
  const names = new Set(histories.filter(hasFinalRead).map(({queue}) => queue.name))
  const unread = calls.filter(call => call.f === 'create').find(call => !names.has(call.request.queue))
  return unread && `${unread.request.queue} was not drained`
}

/** The final read ends early after a call that does not succeed, other than an acknowledgement. */
function hasFinalRead({calls}: QueueHistory): boolean {
  const last = calls.findLast(call => call.final && call.f !== 'acknowledge' && !call.unsupported)
  return last?.result === 'ok' && (last.f === 'receive' || last.f === 'status')
}

function unexpected({value, publishes, receives}: Message): Anomaly | undefined {
  if (receives.length === 0 || publishes.some(call => call.result !== 'fail')) return undefined
  const text = `${valueWords(value)} was delivered, but ${publishes.length > 0 ? 'its publish was rejected' : 'never published there'}`
  return {kind: 'unexpected', text, calls: [...publishes, ...receives]}
}

function purged({value, publishes, receives}: Message, {purge, queue}: QueueHistory): Anomaly | undefined {
  if (purge?.result !== 'ok' || receives.length === 0) return undefined
  if (!publishes.every(call => call.result === 'ok' && call.number < purge.number)) return undefined
  const lost = [{topic: queue.name, write: purge, missedBy: receives[0]}]
  return {kind: 'purged', text: `${value} was delivered after a purge`, calls: [...publishes, purge, receives[0]], lost}
}

function missing({value, publishes, receives, replies}: Message, history: QueueHistory): Anomaly {
  const calls = [...publishes, ...receives, ...replies]
  const write = publishes.findLast(call => call.result === 'ok') ?? receives[0]
  const missedBy = history.calls[history.calls.length - 1]
  const lost = [{topic: history.queue.name, write, lastSeenBy: receives.at(-1), missedBy}]
  return receives.length === 0
    ? {kind: 'lost', text: `${value} was confirmed, and never delivered`, calls, lost}
    : {kind: 'stuck', text: `${value} was not acknowledged, and not delivered again`, calls, lost}
}

function undrained({calls, messages, queue}: QueueHistory): Anomaly[] {
  const status = calls.filter(call => call.f === 'status').findLast(call => call.final)
  if (status?.value?.backlog) {
    const text = `${queue.name} keeps a backlog of ${count(status.value.backlog, 'message')}`
    return [{kind: 'undrained', text, calls: [status], nodes: status.value.leader ? [status.value.leader] : []}]
  }
  return messages.flatMap(({value, replies}) => {
    const final = replies.filter(call => call.final && call.result === 'ok')
    const text = `${valueWords(value)} keeps returning, although it is acknowledged each time`
    return final.length < FINAL_ACKNOWLEDGEMENTS_MAX ? [] : {kind: 'undrained', text, calls: final}
  })
}

/** A delivery that may have preceded the confirmation does not count, nor does a value that may be stored twice. */
function redeliveryAfterAcknowledgement(message: Message): Anomaly | undefined {
  const {value, publishes, receives, sentAfterMs, replies} = message
  if (publishes.filter(call => call.result !== 'fail').length > 1) return undefined
  const lost = replies.flatMap(write => {
    const isConfirmed = write.f === 'acknowledge' && write.value?.confirmed
    const missedBy = isConfirmed && receives.find((_, at) => sentAfterMs[at] > write.endedAtMs)
    return missedBy ? {of: 'consumer' as const, write, missedBy} : []
  })
  if (lost.length === 0) return undefined
  const text = `${value} was delivered after its acknowledgement had been confirmed`
  return {kind: 'redelivered', text, calls: [...publishes, receives[0], lost[0].write, lost[0].missedBy], lost}
}
