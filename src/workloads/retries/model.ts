import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import type {LostWrite} from '../../checks/promise/lost-write.ts'
import {valueWords} from '../../checks/words.ts'
import type {Anomaly, CallOf, Findings} from '../calls/definition.ts'
import type {RetriesClient} from './client.ts'

type Publish = CallOf<RetriesClient, 'publish'>

export function checkRetries(calls: ReadonlyArray<CallOf<RetriesClient>>): Findings {
  const attempts = new Map<string, Publish[]>()
  for (const call of calls)
    if (call.f === 'publish') attempts.set(call.request.value, [...(attempts.get(call.request.value) ?? []), call])
  const acknowledged = [...attempts.values()].filter(all => all.some(call => call.result === 'ok'))
  const resent = acknowledged.filter(all => all.length > 1)
  const afterError = resent.filter(all => all.some(call => call.result === 'info'))
  const seen = `${count(acknowledged.length, 'message')}, ${formatCount(resent.length)} sent again, ${formatCount(afterError.length)} of them after an unknown outcome`
  const reads = calls.filter(call => call.f === 'read')
  const stored = new Map<string, number[]>()
  for (const topic of new Set(calls.flatMap(({request}) => ('topic' in request ? `${request.topic}` : [])))) {
    const records = recordsIn(reads.filter(read => read.request.topic === topic))
    if (!records) return {anomalies: [], seen, unknown: `${topic} was not read to its end`}
    for (const [offset, value] of records) stored.set(value, [...(stored.get(value) ?? []), offset])
  }
  const confirmations = acknowledged
    .flat()
    .filter(call => call.value?.offset !== undefined)
    .sort((a, b) => a.number - b.number)
  /** A write is gone once its offset or its message is stored anew, or else at the final read. */
  const lossOf = (write: Publish): LostWrite => {
    const {topic, value} = write.request
    const contradicts = (call: Publish): boolean =>
      call.invokedAtMs > write.endedAtMs &&
      call.request.topic === topic &&
      write.value?.offset !== undefined &&
      (call.request.value === value) !== (call.value?.offset === write.value.offset)
    return {topic, write, missedBy: confirmations.find(contradicts) ?? reads[reads.length - 1]}
  }
  const values = new Set([...attempts.keys(), ...stored.keys()])
  const anomalies = [...values].flatMap(
    value => anomalyOf(value, attempts.get(value) ?? [], stored.get(value) ?? [], lossOf) ?? [],
  )
  return {anomalies, seen, insufficient: acknowledged.length === 0 ? 'no message was acknowledged' : undefined}
}

/** The value at each offset in the final read of a topic. Undefined: it is incomplete. */
function recordsIn(reads: ReadonlyArray<CallOf<RetriesClient, 'read'>>): Map<number, string> | undefined {
  const last = reads.at(-1)?.value
  if (!last || ('records' in last && last.records.length > 0)) return undefined
  const records = reads.flatMap(({value}) => (value && 'records' in value && 'records' in last ? value.records : []))
  return new Map(records.map(record => [record.offset, record.value]))
}

function anomalyOf(
  value: string,
  calls: readonly Publish[],
  offsets: readonly number[],
  lossOf: (write: Publish) => LostWrite,
): Anomaly | undefined {
  const acknowledged = calls.filter(call => call.result === 'ok')
  const at = `offset ${offsets.join(' and ')}`
  if (offsets.length === 0)
    return acknowledged.length > 0
      ? {kind: 'lost', text: `${value} was acknowledged, and is not stored`, calls, lost: acknowledged.map(lossOf)}
      : undefined
  if (calls.every(call => call.result === 'fail')) {
    const text = `${valueWords(value)} is stored at ${at}, but was ${calls.length > 0 ? 'rejected' : 'never sent'}`
    return {kind: 'unexpected', text, calls}
  }
  if (offsets.length > 1) return {kind: 'duplicate', text: `${value} is stored at ${at}`, calls}
  const wrong = acknowledged.filter(({value}) => (value.offset ?? offsets[0]) !== offsets[0])
  if (wrong.length === 0) return undefined
  const text = `${value} was acknowledged at ${wrong[0].value.offset}, and is at ${at}`
  // After a loss, only a later attempt can have stored it again.
  const wasSentAgain = calls.findLast(call => call.result !== 'fail') !== wrong.at(-1)
  return {kind: 'moved', text, calls, lost: wasSentAgain ? wrong.map(lossOf) : []}
}
