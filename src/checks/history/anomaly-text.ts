import {type Lacks, unmetNeed} from '../../base/contracts/capabilities.ts'
import {termsOf} from '../../base/contracts/terms.ts'
import type {Anomaly} from '../history.ts'
import {valueWords} from '../words.ts'

/** The offsets of a store or a queue are chronik's own, and mean nothing to its user. */
export function anomalyText({kind, value, text, lost}: Anomaly, lacks: Lacks | undefined): string {
  if (!unmetNeed(lacks, ['offsets']) || value === undefined) return text
  const [shown, {container}] = [valueWords(value), termsOf(lacks)]
  if (kind === 'phantom-read') return `a read returns ${shown}, which nobody wrote`
  if (kind === 'aborted-read') return `a read returns ${shown}, whose write was rejected`
  if (kind === 'duplicate') return `${shown} is stored twice`
  if (!lost) return kind === 'vanished' ? `${shown} was read, and was gone or changed later` : text
  const before = `${shown} was ${lost.acknowledged ? 'acknowledged' : 'read'}`
  if (lost.topicMissing) return `${before}, and its ${container} no longer exists`
  return `${before}, and ${lost.isUnreadable ? `its ${container} was unreadable` : 'is missing from the final read'}`
}
