import {closeSync, openSync, writeSync} from 'node:fs'
import type {Offset} from '../base/ids.ts'
import type {Operation} from '../judge/evidence.ts'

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
  | 'table'
  | 'key'
  | 'reassigned'
  | 'topicMissing'
>

/**
 * `history.jsonl`: two lines an operation, the first before it is sent, so that what a crash of the client leaves
 * behind counts as "may have happened". Times are milliseconds of the lab's monotonic clock.
 */
export class HistoryFile {
  readonly operations: Operation[] = []
  readonly #fd: number
  readonly #now: () => number
  #open = true

  constructor(path: string, now: () => number) {
    this.#fd = openSync(path, 'ax', 0o600)
    this.#now = now
  }

  invoke(what: Invocation): Operation {
    const operation: Operation = {number: this.operations.length + 1, ...what, invokedAtMs: this.#now(), result: 'open'}
    this.operations.push(operation)
    const {result: _, invokedAtMs, number, ...rest} = operation
    this.#line({op: number, at: rounded(invokedAtMs), ...rest})
    return operation
  }

  acknowledged(o: Operation, offset: Offset | undefined): void {
    if (this.#end(o, 'ok', {ok: {offset}})) o.offset = offset
  }

  /** Of a commit: what it wrote was said when it began. */
  done(o: Operation): void {
    this.#end(o, 'ok', {ok: {}})
  }

  /** Of a deletion, or a question for the start of the log. */
  toldLogStart(o: Operation, logStart: Offset): void {
    if (this.#end(o, 'ok', {ok: {logStart}})) o.logStart = logStart
  }

  /** `stands`: where a reader stands afterwards, where not every offset has a record. */
  read(
    o: Operation,
    records: NonNullable<Operation['records']>,
    highWatermark: Offset | undefined,
    stands: Pick<Operation, 'next' | 'lastStable'> = {},
  ): void {
    if (
      !this.#end(o, 'ok', {
        ok: {
          highWatermark,
          ...stands,
          records: records.map(r => (r.key === undefined ? [r.offset, r.value] : [r.offset, r.value, r.key])),
        },
      })
    )
      return
    o.records = records
    o.highWatermark = highWatermark
    Object.assign(o, stands)
  }

  /** Of what is a part of a transaction: it is written down with its end. */
  commitAsked(o: Operation): void {
    o.commitAskedAtMs = this.#now()
  }

  ended(o: Operation, result: 'fail' | 'info', error: string): void {
    if (this.#end(o, result, {[result]: error})) o.error = error
  }

  /**
   * Nobody waits any longer for the clients that read and write: what has no answer yet may have happened, and what is
   * answered later is too late for those who read everything back.
   */
  giveUp(): void {
    for (const o of this.operations)
      if (o.result === 'open' && (o.do === 'send' || o.do === 'read')) this.ended(o, 'info', 'not answered in time')
  }

  close(): void {
    if (this.#open) closeSync(this.#fd)
    this.#open = false
  }

  /** False: it had ended before. */
  #end(o: Operation, result: Operation['result'], line: Record<string, unknown>): boolean {
    if (o.result !== 'open') return false
    o.endedAtMs = this.#now()
    o.result = result
    const asked = o.commitAskedAtMs === undefined ? {} : {commitAsked: rounded(o.commitAskedAtMs)}
    this.#line({op: o.number, at: rounded(o.endedAtMs), ...asked, ...line})
    return true
  }

  #line(value: unknown): void {
    if (this.#open) writeSync(this.#fd, `${JSON.stringify(value)}\n`)
  }
}

function rounded(ms: number): number {
  return Math.round(ms * 1_000) / 1_000
}
