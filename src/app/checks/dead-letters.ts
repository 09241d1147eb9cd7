// When a write fails for good, a copy of the input or its output on another topic replaces the input's outputs.
import type {AppEvidence, Output, Write, Yield} from './evidence.ts'
import {isInternal, isReadBack} from './topics.ts'

/** Clients do not retry it. Unlike MESSAGE_TOO_LARGE, it gives no reason to discard the record. */
export const REJECTION = 'TOPIC_AUTHORIZATION_FAILED'

export function isRejected(write: Write): boolean {
  return write.error === REJECTION
}

/**
 * Does a record contain its input, or the rejected output? `unclear`: the record cannot be read, or they consist of
 * nothing but the id, which a log message would also have.
 */
export type Copy = 'present' | 'unclear' | 'absent'

const USUAL_NAME = /dlq|dlt|dead|park|poison|quarantine/i

/** A topic that also gets such inputs without faults, such as an access log, holds no dead letters. */
export function deadLetterKind(topic: string, copy: Copy, expected: readonly Yield[], seen: AppEvidence): DeadLetter {
  if (expected.some(y => y.topic === topic)) return {}
  if (isReadBack(topic, seen)) return copy === 'absent' ? {} : {deadLetter: 'read back'}
  if (seen.baseline?.irregular?.includes(topic)) return {}
  if (copy === 'present' || (copy === 'unclear' && USUAL_NAME.test(topic))) return {deadLetter: 'final'}
  return copy === 'unclear' || USUAL_NAME.test(topic) ? {deadLetter: 'doubtful'} : {onlyMentions: true}
}

type DeadLetter = Pick<Output, 'deadLetter' | 'onlyMentions'>

/** An input that is read back and then rejected again needs another dead letter. */
export function isDeadLettered(outputs: readonly Output[], writes: readonly Write[]): boolean {
  return outputs.some(({deadLetter, topic}) => {
    if (deadLetter !== 'read back') return deadLetter !== undefined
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
