import {anomaly, describeAnomaly, type KnownAnomaly} from './anomalies/index.ts'
import {fail, type Judgement, notApplicable, pass} from './verdict.ts'

/** `KIP-890`: each transaction has its own producer epoch (`transaction.version` 2). */
export type TransactionProtocol = 'old' | 'KIP-890'

export interface ScriptedTransaction {
  writes: Array<{value: string; acknowledged: boolean}>
  /** What the producer requested; undefined while the transaction is open. */
  end?: {commit: boolean; acknowledged: boolean}
}

/** The transactions of one producer, one of whose requests was delivered late. */
export interface LateRequestHistory {
  protocol: TransactionProtocol
  transactions: ScriptedTransaction[]
  late: {
    /** Undefined: the broker accepted it. */
    error?: string
    /**
     * If it arrived inside the producer's next transaction, the values that it decides when taken as a part of that:
     * the writes so far for an EndTxn, and its own for a Produce.
     */
    decides: string[]
  }
  /** What a `read_committed` consumer got in the end. */
  visible: string[]
  /** Partitions whose last stable offset stayed behind after the coordinator had ended every transaction. */
  hanging: Array<{partition: string; stable: number; end: number}>
  /** The requests and their results, in order. */
  log: string[]
}

const WRONG_OUTCOMES: readonly string[] = ['aborted-record-read', 'committed-record-lost']

/**
 * In the old protocol, consecutive transactions share an epoch, so no broker can tell a late request from one of the
 * open transaction (KIP-890, "Motivation"). What follows from that alone is a `hazard`. Any other anomaly fails.
 */
export function judgeLateRequest(history: LateRequestHistory): {judgement: Judgement; hazard?: string} {
  const {protocol, late, log, visible} = history
  const expected = 'each transaction ends as its producer requested'
  const anomalies = anomaliesIn(history)
  const lines = [
    ...log.map((text, at) => ({label: `${at + 1}`, text})),
    {label: 'read', text: `read_committed returns ${visible.join(', ') || 'nothing'}`},
  ]
  if (anomalies.length === 0) return {judgement: pass({expected, seen: late.error ?? 'no effect', lines, occasions: 1})}
  const seen = anomalies.map(describeAnomaly).join('; ')
  const isInherent = ({kind, facts}: KnownAnomaly): boolean =>
    WRONG_OUTCOMES.includes(kind) && late.decides.some(value => value === facts.value)
  if (protocol === 'old' && late.error === undefined && anomalies.every(isInherent))
    return {judgement: {...notApplicable(`hazard of the old protocol: ${seen}`), lines}, hazard: seen}
  if (history.hanging.length > 0 && late.error === undefined && late.decides.length === 0)
    lines.push({
      label: 'cause',
      text: 'the leader accepted a transactional write outside a transaction. Kafka rejects it from 3.6 on, with transaction.partition.verification.enable=true (KIP-890)',
    })
  return {judgement: fail({expected, anomalies, seen, lines})}
}

function anomaliesIn({transactions, visible, hanging}: LateRequestHistory): KnownAnomaly[] {
  const found: KnownAnomaly[] = hanging.map(facts => anomaly('hanging-transaction', {}, facts))
  for (const {writes, end} of transactions) {
    // A commit that got an error may have happened, but then completely.
    const isCommitted = end?.commit && (end.acknowledged || writes.some(({value}) => visible.includes(value)))
    for (const {value, acknowledged} of writes) {
      const copies = visible.filter(one => one === value).length
      if (copies > 1) found.push(anomaly('duplicate-record', {}, {value, copies}))
      if (copies > 0 && !end?.commit) found.push(anomaly('aborted-record-read', {}, {value}))
      if (copies === 0 && isCommitted && acknowledged && hanging.length === 0)
        found.push(anomaly('committed-record-lost', {}, {value}))
    }
  }
  return found
}
