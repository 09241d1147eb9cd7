import type {Lacks} from '../../base/contracts/capabilities.ts'
import {termsOf} from '../../base/contracts/terms.ts'
import type {Operation} from '../evidence.ts'
import {valueWords} from '../words.ts'
import type {Anomaly} from './anomaly.ts'
import {storeKeyAt} from './store-keys.ts'

/** Describes an anomaly for users. The offsets of a store or a queue are chronik's own, and mean nothing to them. */
export function anomalyText(anomaly: Anomaly, history: readonly Operation[], lacks: Lacks | undefined): string {
  const {container} = termsOf(lacks)
  const {value, offset, values = [value]} = {...anomaly, ...anomaly.skipped}
  const shown = values.flatMap(one => (one === undefined ? [] : valueWords(one))).join(' and ')
  if (container === 'topic' || shown === '') return anomaly.text
  const key = container === 'store' && offset !== undefined && storeKeyAt(history, {group: anomaly.key, offset}, values)
  return withoutOffsets(anomaly, key ? `${shown} under the key ${key}` : shown, container) ?? anomaly.text
}

/** Undefined for the anomalies of order, which cannot occur where chronik numbers the values. */
function withoutOffsets({kind, lost}: Anomaly, what: string, container: string): string | undefined {
  if (lost) {
    const before = `${what} was ${lost.acknowledged ? 'acknowledged' : 'read'}`
    if (lost.topicMissing) return `${before}, and its ${container} no longer exists`
    return `${before}, and ${lost.isUnreadable ? `its ${container} was unreadable` : 'is missing from the final read'}`
  }
  const skipped = `a read misses ${what}`
  const texts: Partial<Record<Anomaly['kind'], string>> = {
    'phantom-read': `a read returns ${what}, and nobody wrote that value`,
    'aborted-read': `a read returns ${what}, although its write was rejected`,
    'inconsistent-offsets': `clients saw both ${what}`,
    duplicate: `${what} is stored twice`,
    vanished: `${what} was read, and was gone or changed later`,
    'poll-skip': skipped,
    'int-poll-skip': skipped,
  }
  return texts[kind]
}
