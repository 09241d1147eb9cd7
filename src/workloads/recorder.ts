import type {Offset} from '../base/ids.ts'
import type {Operation} from '../checks/evidence.ts'

type Invocation = Pick<
  Operation,
  | 'process'
  | 'do'
  | 'topic'
  | 'partition'
  | 'value'
  | 'acks'
  | 'idempotent'
  | 'from'
  | 'final'
  | 'group'
  | 'offset'
  | 'transaction'
  | 'uncommitted'
  | 'stable'
  | 'table'
  | 'key'
  | 'node'
  | 'reassigned'
  | 'topicMissing'
  | 'unreadable'
>

/** Builds a client history. An operation is recorded before its request is sent, and completed at most once. */
export class Recorder {
  readonly operations: Operation[] = []
  readonly #now: () => number

  constructor(now: () => number) {
    this.#now = now
  }

  /** Receives each invocation and completion in its stored form. */
  protected store?(line: object): void

  invoke(what: Invocation): Operation {
    const operation: Operation = {number: this.operations.length + 1, ...what, invokedAtMs: this.#now(), result: 'open'}
    this.operations.push(operation)
    const {result: _, invokedAtMs, number, ...rest} = operation
    this.store?.({op: number, at: rounded(invokedAtMs), ...rest})
    return operation
  }

  acknowledged(o: Operation, offset: Offset | undefined): void {
    if (this.#end(o, 'ok', {ok: {offset}})) o.offset = offset
  }

  /** Completes a commit, a deletion, or a request for the start or end of the log. */
  done(o: Operation, ok: Pick<Operation, 'logStart' | 'highWatermark'> = {}): void {
    if (this.#end(o, 'ok', {ok})) Object.assign(o, ok)
  }

  /** `position`: the reader's next position, if offsets have gaps. */
  read(
    o: Operation,
    records: NonNullable<Operation['records']>,
    highWatermark: Offset | undefined,
    position: Pick<Operation, 'next' | 'lastStable'> = {},
  ): void {
    if (
      !this.#end(o, 'ok', {
        ok: {
          highWatermark,
          ...position,
          records: records.map(r => (r.key === undefined ? [r.offset, r.value] : [r.offset, r.value, r.key])),
        },
      })
    )
      return
    o.records = records
    o.highWatermark = highWatermark
    Object.assign(o, position)
  }

  /** For an operation within a transaction. The flag is stored with its completion. */
  commitAsked(o: Operation): void {
    o.commitAskedAtMs = this.#now()
  }

  ended(o: Operation, result: 'fail' | 'info', error: string): void {
    if (this.#end(o, result, {[result]: error})) o.error = error
  }

  /**
   * Stops waiting for reads and writes. Those in flight get an unknown outcome, because a later response would come too
   * late for the final read.
   */
  giveUp(): void {
    for (const o of this.operations)
      if (o.result === 'open' && (o.do === 'send' || o.do === 'read')) this.ended(o, 'info', 'not answered in time')
  }

  /** Returns false if it was already complete. */
  #end(o: Operation, result: Operation['result'], line: Record<string, unknown>): boolean {
    if (o.result !== 'open') return false
    o.endedAtMs = this.#now()
    o.result = result
    const asked = o.commitAskedAtMs === undefined ? {} : {commitAsked: rounded(o.commitAskedAtMs)}
    this.store?.({op: o.number, at: rounded(o.endedAtMs), ...asked, ...line})
    return true
  }
}

function rounded(ms: number): number {
  return Math.round(ms * 1_000) / 1_000
}
