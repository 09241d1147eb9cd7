// Jepsen's set workload: add unique values, and read them all back. It is the basic workload of an engine without a
// log. The values are numbered here, and those numbers take the place of offsets in the history.
import type {AppendResult, LogAddress, ReadResult} from '../../base/contracts/log-client.ts'
import {type Timeout, timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Operation} from '../../checks/evidence.ts'
import {setNameOf} from '../../checks/history/store-keys.ts'
import {IncompleteResult} from '../clients/guarded-client.ts'
import {rejectionIn} from './results.ts'

/** A read returns what it has after this long, well within its deadline. */
const PAGE_MS = 300

export interface Element {
  value: string
  /** `absent`: a read has passed it unacknowledged. It may still arrive, but later reads leave it out too. */
  state: 'in flight' | 'acknowledged' | 'unacknowledged' | 'absent'
  /** A queue has delivered it. */
  isConsumed?: boolean
  /** Reads miss it, and wait for it until this is over. */
  grace?: GracePeriod
  /** A read has returned without it. */
  isLost?: boolean
}

/** The values below `end` have until `dueAtMs` to become visible. */
interface GracePeriod {
  timeout: Timeout
  end: number
}

/** The values that were sent to one queue or bucket. */
export class ValueSet {
  /** The name of that queue or bucket. */
  readonly name: string
  /** For how long the broker may hide an acknowledged value, as a queue does until it delivers a message again. */
  visibleWithinMs = 0
  readonly #elements: Array<Element | undefined> = []
  readonly #byValue = new Map<string, Element>()
  /** The grace period that a read has already waited for, by the start of its next page. */
  readonly #waited = new Map<number, GracePeriod>()

  constructor(name: string) {
    this.name = name
  }

  clear(): void {
    this.#elements.length = 0
    this.#byValue.clear()
    this.#waited.clear()
  }

  /** Returns its number. */
  include(element: Element, number = this.#elements.length): number {
    this.#byValue.set(element.value, element)
    this.#elements[number] = element
    return number
  }

  async add(value: string, signal: AbortSignal, send: () => Promise<unknown>): Promise<AppendResult> {
    const element: Element = {value, state: 'in flight'}
    const offset = this.include(element)
    const settle = (state: Element['state']): void => {
      if (element.state === 'in flight') element.state = state
    }
    signal.addEventListener('abort', () => settle('unacknowledged'), {once: true})
    try {
      const rejection = rejectionIn(await send())
      if (!rejection) settle('acknowledged')
      return rejection ?? {offset}
    } finally {
      settle('unacknowledged')
    }
  }

  /** Records a delivery. A value that nobody sent joins the set, so that a read reports it. */
  consume(value: string): void {
    const known = this.#byValue.get(value)
    if (known) known.isConsumed = true
    else this.include({value, state: 'unacknowledged', isConsumed: true})
  }

  /**
   * `lookUp` gets up to `batchSize` elements, and returns what the broker has for each, or null. The set ends before
   * the first write in flight.
   */
  async read(
    from: number,
    lookUp: (elements: Element[]) => Promise<Array<string | null>>,
    batchSize = (): number => 1,
  ): Promise<ReadResult> {
    const records: Array<{offset: number; value: string}> = []
    const missing = new Map<number, Element>()
    const [end, untilMs] = [this.#end(), performance.now() + PAGE_MS]
    let next = from
    while (next < end && (next === from || performance.now() <= untilMs)) {
      const size = batchSize()
      const batch = this.#batchFrom(next, end, size)
      next = batch.length < size ? end : batch[size - 1].offset + 1
      const values = batch.length > 0 ? await lookUp(batch.map(({element}) => element)) : []
      for (const [at, {offset, element}] of batch.entries()) {
        const value = values[at]
        if (value !== null) {
          records.push({offset, value})
          element.grace = undefined
        } else if (element.state === 'acknowledged') missing.set(offset, element)
        else element.state = 'absent'
      }
    }
    this.#requireOverdue(missing, from, next)
    return {records, next, end: this.#end()}
  }

  /** The elements that a read of the whole set would look up. */
  readable(): Array<{offset: number; element: Element}> {
    return this.#batchFrom(0, this.#end(), Infinity)
  }

  #batchFrom(from: number, end: number, size: number): Array<{offset: number; element: Element}> {
    const batch = []
    for (let offset = from; offset < end && batch.length < size; offset++) {
      const element = this.#elements[offset]
      if (element && element.state !== 'absent') batch.push({offset, element})
    }
    return batch
  }

  #end(): number {
    const inFlight = this.#elements.findIndex(element => element?.state === 'in flight')
    return inFlight < 0 ? this.#elements.length : inFlight
  }

  /** Fails a page, so that it is repeated, while its values may still become visible. A read waits only once. */
  #requireOverdue(missing: ReadonlyMap<number, Element>, from: number, next: number): void {
    const fresh: GracePeriod = {timeout: timeoutClock.start(this.visibleWithinMs), end: this.#end()}
    const waited = this.#waited.get(from)
    for (const [number, element] of missing) element.grace ??= waited && number < waited.end ? waited : fresh
    const elements = [...missing.values()]
    if (elements.some(({grace = fresh}) => !grace.timeout.isOver))
      throw new IncompleteResult(`${this.name} lacks acknowledged values`)
    // A period that an earlier read waited for says nothing about the lag after a later fault.
    const over = elements.findLast(element => !element.isLost)?.grace ?? waited
    for (const element of elements) element.isLost = true
    this.#waited.delete(from)
    if (over && next < over.end) this.#waited.set(next, over)
  }
}

/** One set for each partition of a topic. All clients of a run share them. */
export class ValueSets {
  readonly #sets = new Map<string, ValueSet>()

  of(log: LogAddress): ValueSet {
    const name = setNameOf(log)
    const set = this.#sets.get(name) ?? new ValueSet(name)
    this.#sets.set(name, set)
    return set
  }

  /** Starts again from these writes, for a cluster whose disks were set to an earlier state. */
  restore(sends: readonly Operation[]): void {
    for (const set of this.#sets.values()) set.clear()
    const numberedFirst = sends.toSorted((a, b) => Number(a.offset === undefined) - Number(b.offset === undefined))
    for (const {value = '', offset, ...log} of numberedFirst)
      this.of(log).include({value, state: offset === undefined ? 'unacknowledged' : 'acknowledged'}, offset)
  }
}
