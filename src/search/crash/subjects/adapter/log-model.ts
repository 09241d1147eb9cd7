// The storage of a Raft node: a log without gaps, and the term with its vote.
import {type Anomaly, BATCH, type Choices, type Intent, isOk, type Model, wrongValue} from './model.ts'
import {type Call, callText, type Request, type Store, shortWord, valueIn} from './protocol.ts'
import {Register} from './register.ts'

const TRUNCATED_MAX = 5
/** With `churn`, a log of more entries is compacted. */
const CHURNED = {max: 24, kept: 8}

/** It also stands for the log that ends with it. Undefined is the empty log. */
interface Entry {
  index: number
  value: string
  call: Call
  previous: Entry | undefined
}

export class LogModel implements Model {
  readonly #store: Store
  readonly #vote = new Register('the vote')
  /** The logs that a crash may leave. The first is the last durable one. */
  #possible: Array<Entry | undefined> = [undefined]
  /** What the open store holds. Absent: that is not known until it is read. */
  #current: {last: Entry | undefined} | undefined
  /** What the next sync makes durable. */
  #awaitsSync: Entry | undefined
  /** The entries before it may be gone. */
  #compactedTo = 1
  readonly #values: string[] = []

  constructor(store: Store) {
    this.#store = store
  }

  apply(call: Call): Anomaly | undefined {
    const [name, index, ...values] = call.request
    const words = call.response?.words ?? []
    if (name === 'read') return isOk(call) ? this.#read(words) : undefined
    if (name === 'voted') {
      const vote = valueIn(call)
      return isOk(call) ? this.#vote.judge(vote === '0 0' ? undefined : vote) : undefined
    }
    if (name === 'append' || name === 'truncate') this.#replace(call, Number(index), values)
    if (name === 'compact') this.#compactedTo = Math.max(this.#compactedTo, Number(index))
    if (name === 'vote') this.#vote.write(call, `${index} ${values[0]}`, this.#store.isBuffered)
    if (name === 'open' || name === 'sync') this.#endBuffer(name === 'sync' && isOk(call))
    if (name === 'open' || !isOk(call)) this.#current = undefined
    return undefined
  }

  reads(): Request[] {
    return this.#store.supports.has('vote') ? [['read'], ['voted']] : [['read']]
  }

  write(intent: Intent, {random, value, reach}: Choices): Request | undefined {
    if (!this.#current) return undefined
    const last = this.#current.last?.index ?? 0
    const {supports} = this.#store
    const kept = last - this.#compactedTo + 1
    // A crash must not take the entries behind the compacted ones, so those are durable.
    const durable = Math.min(...this.#possible.map(one => one?.index ?? 0))
    const keptByRemoval = reach === undefined ? Math.ceil((2 * kept) / 3) : 1
    const wanted = intent === 'remove' ? last - keptByRemoval + 1 : last - CHURNED.kept
    const compactTo = Math.min(wanted, durable)
    const compacts = intent === 'remove' || (intent === 'churn' && kept > CHURNED.max)
    if (compacts && supports.has('compact') && compactTo > this.#compactedTo) return ['compact', `${compactTo}`]
    if (intent === 'replace' && supports.has('truncate') && kept > 1) {
      const removed = reach ? Math.min(reach, kept - 1) : 1 + random.below(Math.min(TRUNCATED_MAX, kept - 1))
      return ['truncate', `${last - removed + 1}`, value()]
    }
    if (intent === 'other' && supports.has('vote')) return ['vote', `${this.#nextTerm}`, `${1 + random.below(5)}`]
    return ['append', `${last + 1}`, ...Array.from({length: intent === 'batch' ? (reach ?? BATCH) : 1}, value)]
  }

  get #nextTerm(): number {
    return 10 + this.#vote.writes
  }

  /** Neither the removal nor the append has to be atomic. */
  #replace(call: Call, from: number, values: readonly string[]): void {
    let last = this.#current?.last
    while (last && last.index >= from) {
      last = last.previous
      this.#possible.push(last)
    }
    for (const [nth, value] of values.entries()) {
      last = {index: from + nth, value, call, previous: last}
      this.#possible.push(last)
      this.#values.push(value)
    }
    if (!isOk(call)) return
    this.#current = {last}
    this.#awaitsSync = last
    if (!this.#store.isBuffered) this.#endBuffer(true)
  }

  #endBuffer(isSynced: boolean): void {
    this.#vote.endBuffer(isSynced)
    if (isSynced && this.#awaitsSync) this.#possible = this.#possible.slice(this.#possible.indexOf(this.#awaitsSync))
    this.#awaitsSync = undefined
  }

  #read([start = '1', ...rest]: readonly string[]): Anomaly | undefined {
    // An empty log may say any index, with a space after it. Other empty words are entries, as zeros may give them.
    const values = rest.length === 1 && rest[0] === '' ? [] : rest
    const first = values.length > 0 ? Number(start) : 1
    if (!Number.isSafeInteger(first) || first < 1)
      return {harm: 'wrong-data', message: `the log begins at the index ${shortWord(start)}`}
    const end = first + values.length - 1
    const differs = (entry: Entry): boolean => values[entry.index - first] !== entry.value
    const at = this.#possible.findIndex(last => (last?.index ?? 0) === end && !entriesOf(last, first).some(differs))
    if (at >= 0 && first <= this.#compactedTo) {
      this.#current = {last: this.#possible[at]}
      return undefined
    }
    const lost = entriesOf(this.#possible[0], this.#compactedTo)
      .filter(entry => this.#possible.every(last => entriesOf(last, entry.index)[0] === entry))
      .find(differs)
    const seen = lost && values[lost.index - first]
    if (lost && (seen === undefined || this.#values.includes(seen))) {
      const what = seen === undefined ? `is missing (${rangeText(first, end)})` : `has the value ${shortWord(seen)}`
      const message = `entry ${lost.index} ${what}, although ${callText(lost.call)} was acknowledged as durable`
      return {harm: 'loss', message, lost: [`${lost.call.number}`]}
    }
    return {harm: 'wrong-data', message: this.#whyImpossible(first, values)}
  }

  #whyImpossible(first: number, values: readonly string[]): string {
    const range = rangeText(first, first + values.length - 1)
    if (first > this.#compactedTo) return `entry ${this.#compactedTo} was not compacted, but ${range}`
    const matching = this.#possible.map(last => {
      const entries = entriesOf(last, first)
      const at = values.findIndex((value, nth) => value !== entries[nth]?.value)
      return at < 0 ? values.length : at
    })
    const at = Math.max(...matching)
    if (at === values.length) return `${range}, which it never had alone`
    return this.#values.includes(values[at])
      ? `entry ${first + at} has the value ${shortWord(values[at])}, which was replaced or belongs elsewhere`
      : `entry ${first + at} has ${wrongValue(values[at], this.#values)}`
  }
}

/** In order, from this index on. */
function entriesOf(last: Entry | undefined, from: number): Entry[] {
  const entries: Entry[] = []
  for (let entry = last; entry && entry.index >= from; entry = entry.previous) entries.push(entry)
  return entries.reverse()
}

function rangeText(first: number, last: number): string {
  return last < first ? 'the log is empty' : `the log has the entries ${first} to ${last}`
}
