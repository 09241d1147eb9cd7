// When a write fails for good, a record with the input's id on another topic replaces the input's outputs.
import type {AppEvidence, Output, Write, Yield} from './evidence.ts'
import {isInternal, isReadBack} from './topics.ts'

/** Clients do not retry it. Unlike MESSAGE_TOO_LARGE, it gives no reason to discard the record. */
export const REJECTION = 'TOPIC_AUTHORIZATION_FAILED'

export function isRejected(write: Write): boolean {
  return write.error === REJECTION
}

/** A topic that also gets such inputs without faults, such as an access log, holds no dead letters. */
export function deadLetterKind(topic: string, expected: readonly Yield[], seen: AppEvidence): Output['deadLetter'] {
  if (expected.some(y => y.topic === topic)) return undefined
  if (isReadBack(topic, seen)) return 'read back'
  return seen.baseline?.irregular?.includes(topic) ? undefined : 'final'
}

/** An input that is read back and then rejected again needs another dead letter. */
export function isDeadLettered(outputs: readonly Output[], writes: readonly Write[]): boolean {
  return outputs.some(({deadLetter, topic}) => {
    if (deadLetter !== 'read back') return deadLetter === 'final'
    return writes.findLastIndex(w => w.topic === topic && w.error === undefined) > writes.findLastIndex(isRejected)
  })
}

/** A topic that was first written after a rejection, and never with an id. It may hold encoded dead letters. */
export function opaqueDeadLetterTopic({writes}: AppEvidence): string | undefined {
  const first = writes.findIndex(isRejected)
  if (first < 0) return undefined
  const known = new Set(writes.filter((w, n) => n <= first || w.numbers.length > 0).map(w => w.topic))
  return writes.find(w => !known.has(w.topic) && !isInternal(w.topic) && w.error === undefined)?.topic
}
