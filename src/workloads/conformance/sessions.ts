import {KafkaError} from '../../protocol/kafka/errors.ts'

/** The errors for an expired member or producer. */
const EXPIRED: ReadonlySet<unknown> = new Set([
  KafkaError.UNKNOWN_MEMBER_ID,
  KafkaError.FENCED_MEMBER_EPOCH,
  KafkaError.ILLEGAL_GENERATION,
  KafkaError.REBALANCE_IN_PROGRESS,
  KafkaError.PRODUCER_FENCED,
  KafkaError.INVALID_PRODUCER_EPOCH,
  KafkaError.INVALID_TXN_STATE,
])

interface Fields {
  memberId?: string | null
  transactionalId?: string | null
  sessionTimeoutMs?: number
  rebalanceTimeoutMs?: number
  transactionTimeoutMs?: number
  errorCode?: number
  topics?: Array<{partitions?: Array<{errorCode?: number}>}>
}

/**
 * Detects sessions that expire because the client was too slow. The broker's error alone is not enough: the client must
 * also have been silent, in wall time, for the timeout that it requested.
 */
export class Sessions {
  readonly #clients = new Map<string, {timeoutMs: number; sentMs: number}>()
  /** Set when the newest response to a member or producer reported such an expiry. */
  expired: string | undefined

  responded(request: unknown, response: unknown, {sentMs, nowMs}: {sentMs: number; nowMs: number}): void {
    const [asked, told] = [request, response] as Fields[]
    const id = asked.transactionalId || asked.memberId || told.memberId
    this.expired = undefined
    if (!id) return
    const before = this.#clients.get(id)
    const timeouts = [asked.sessionTimeoutMs, asked.rebalanceTimeoutMs, asked.transactionTimeoutMs]
    const given = timeouts.filter((ms): ms is number => ms !== undefined && ms > 0)
    this.#clients.set(id, {timeoutMs: given.length > 0 ? Math.min(...given) : (before?.timeoutMs ?? Infinity), sentMs})
    const error = told.errorCode ?? told.topics?.[0]?.partitions?.[0]?.errorCode
    if (before && EXPIRED.has(error) && nowMs - before.sentMs >= before.timeoutMs)
      this.expired = `the session of ${id} expired: ${Math.round(nowMs - before.sentMs)} ms between its requests`
  }
}
