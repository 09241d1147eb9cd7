// The storage of a Raft node: a log without gaps, and the term with its vote.
import {
  type Anomaly,
  acknowledgedText,
  BATCH,
  type Choices,
  endsBuffer,
  type Intent,
  isOk,
  type Model,
  wrongValue,
} from './model.ts'
import {type Call, type Request, shortWord, valueIn} from './protocol.ts'
import {Register} from './register.ts'
import {commitsWrites, type Store} from './store.ts'

const TRUNCATED_MAX = 5
/** With `churn`, a log of more entries is compacted. */
const CHURNED = {max: 24, kept: 8}
/** A snapshot is so many entries ahead of the log. */
const SNAPSHOT_DISTANCE = 10
const NO_NODE = '0'

/** It also stands for the log that ends with it. */
interface Entry {
  index: number
  /** The index of the snapshot that its log follows. A log without entries consists of that snapshot. */
  snapshot: number
  /** These are absent in a snapshot. */
  value?: string
  call?: Call
  previous?: Entry
}

const EMPTY_LOG: Entry = {index: 0, snapshot: 0}

export class LogModel implements Model {
  readonly #store: Store
  readonly #vote = new Register('the vote')
  /** The logs that a crash may leave. The first is the last one that the store must keep. */
  #possible = [EMPTY_LOG]
  /** What the last read has shown, or what the last write leaves if it succeeds. */
  #last = EMPTY_LOG
  /** The open store is known to hold `#last`. */
  #isKnown = false
  /** What the next sync makes durable. */
  #awaitsSync: Entry | undefined
  /** Not even a power loss can remove the entries up to this index. */
  #durableIndex = 0
  /** The entries before it may be gone. */
  #compactedTo = 1
  /** The index of the last snapshot that was sent. */
  #snapshot = 0
  /** The term of the last vote that was sent, if that named no node. */
  #termWithoutVote: string | undefined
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
    if (name === 'snapshot') this.#install(call, Number(index))
    if (name === 'compact') this.#compactedTo = Math.max(this.#compactedTo, Number(index))
    if (name === 'vote') {
      this.#vote.write(call, `${index} ${values[0]}`, commitsWrites(this.#store, call))
      this.#termWithoutVote = values[0] === NO_NODE ? index : undefined
    }
    if (endsBuffer(call)) this.#endBuffer(call)
    if (name === 'open' || !isOk(call)) this.#isKnown = false
    return undefined
  }

  reads(): Request[] {
    return this.#store.supports.has('vote') ? [['read'], ['voted']] : [['read']]
  }

  write(intent: Intent, choices: Choices): Request | undefined {
    if (!this.#isKnown) return undefined
    const {value, reach, concurrent = []} = choices
    // A Raft leader sends its snapshot again unless the follower is known to have it.
    if (this.#last.snapshot < this.#snapshot) return concurrent.length === 0 ? this.#nextSnapshot() : undefined
    if (concurrent.some(([name]) => name === 'truncate' || name === 'snapshot')) return undefined
    const special = this.#otherThanAppend(intent, choices)
    if (special && !concurrent.some(([name]) => name === special[0])) return special
    const appended = concurrent.flatMap(([name, , ...values]) => (name === 'append' ? values : []))
    const values = Array.from({length: intent === 'batch' ? (reach ?? BATCH) : 1}, value)
    return ['append', `${this.#last.index + appended.length + 1}`, ...values]
  }

  #otherThanAppend(intent: Intent, choices: Choices): Request | undefined {
    const isAlone = !choices.concurrent?.length
    switch (intent) {
      case 'remove':
      case 'remove all':
      case 'churn':
        return this.#compaction(intent, choices)
      case 'replace':
      case 'replace all':
        return isAlone ? this.#truncation(intent, choices) : undefined
      case 'other':
      case 'new term':
        return this.#nextVote(intent, choices)
      case 'snapshot':
        return isAlone && this.#store.supports.has('snapshot') ? this.#nextSnapshot() : undefined
      default:
        return undefined
    }
  }

  #compaction(intent: Intent, {reach}: Choices): Request | undefined {
    const {supports} = this.#store
    const first = this.#firstIndexOf(this.#last)
    const length = this.#last.index - first + 1
    if (!supports.has('compact') || (intent === 'churn' && length <= CHURNED.max)) return undefined
    const wanted = intent === 'churn' ? length - CHURNED.kept - 1 : (reach ?? Math.floor(length / 3))
    const removesAll = intent === 'remove all' && supports.has('compaction of the whole log')
    // A crash must not take an entry that is compacted, or the one behind those.
    const index = removesAll ? this.#durableIndex + 1 : Math.min(first + wanted, this.#durableIndex)
    return index > first ? ['compact', `${index}`] : undefined
  }

  #truncation(intent: Intent, {random, value, reach}: Choices): Request | undefined {
    const {supports} = this.#store
    const length = this.#last.index - this.#firstIndexOf(this.#last) + 1
    const removesAll = intent === 'replace all' && supports.has('truncation of the whole log')
    const most = removesAll ? length : length - 1
    if (!supports.has('truncate') || most < 1) return undefined
    const removed = removesAll ? most : reach ? Math.min(reach, most) : 1 + random.below(Math.min(TRUNCATED_MAX, most))
    return ['truncate', `${this.#last.index - removed + 1}`, value()]
  }

  /** A node votes once in a term, which it may have learned earlier. */
  #nextVote(intent: Intent, {random}: Choices): Request | undefined {
    const {supports} = this.#store
    const newTerm = `${10 + this.#vote.writes}`
    if (!supports.has('vote')) return undefined
    if (intent === 'new term' && supports.has('a term without a vote')) return ['vote', newTerm, NO_NODE]
    return ['vote', this.#termWithoutVote ?? newTerm, `${1 + random.below(5)}`]
  }

  #nextSnapshot(): Request {
    return ['snapshot', `${Math.max(...this.#possible.map(({index}) => index)) + SNAPSHOT_DISTANCE}`]
  }

  /** The first entry that this log must still have. */
  #firstIndexOf({snapshot}: Entry): number {
    return Math.max(this.#compactedTo, snapshot + 1)
  }

  /** Neither the removal nor the append has to be atomic. */
  #replace(call: Call, from: number, values: readonly string[]): void {
    let last = this.#last
    while (last.previous && last.index >= from) {
      last = last.previous
      this.#possible.push(last)
    }
    this.#durableIndex = Math.min(this.#durableIndex, last.index)
    for (const [nth, value] of values.entries()) {
      last = {index: from + nth, snapshot: last.snapshot, value, call, previous: last}
      this.#possible.push(last)
      this.#values.push(value)
    }
    this.#written(call, last)
  }

  #install(call: Call, index: number): void {
    const snapshot = {index, snapshot: index}
    this.#snapshot = index
    this.#possible.push(snapshot)
    this.#written(call, snapshot)
  }

  #written(call: Call, last: Entry): void {
    this.#last = last
    if (!isOk(call)) return
    this.#isKnown = true
    this.#awaitsSync = last
    this.#commit(call)
  }

  #commit(call: Call): void {
    const last = this.#awaitsSync
    if (!last || !isOk(call) || !commitsWrites(this.#store, call)) return
    this.#possible = this.#possible.slice(this.#possible.indexOf(last))
    if (!commitsWrites(this.#store, {...call, precedesPowerLoss: true})) return
    this.#durableIndex = last.index
    this.#awaitsSync = undefined
  }

  #endBuffer(call: Call): void {
    this.#vote.endBuffer(isOk(call) && commitsWrites(this.#store, call))
    this.#commit(call)
    this.#awaitsSync = undefined
  }

  #read([start = '', ...rest]: readonly string[]): Anomaly | undefined {
    // An empty log may have a space after its index. Other empty words are entries, as zeros may give them.
    const values = rest.length === 1 && rest[0] === '' ? [] : rest
    const first = Number(start)
    if (values.length > 0 && (!Number.isSafeInteger(first) || first < 1))
      return {harm: 'wrong-data', message: `the log begins at the index ${shortWord(start)}`}
    // Only a store with snapshots has to know where its empty log continues.
    const nextIndex = this.#store.supports.has('snapshot') && first > 0 ? first : undefined
    const last = this.#possible.find(one =>
      values.length > 0 ? this.#mayShow(one, first, values) : this.#mayBeEmpty(one, nextIndex),
    )
    if (last) {
      this.#last = last
      this.#isKnown = true
      return undefined
    }
    const loss = this.#lossIn(values.length > 0 ? first : 1, values)
    if (loss) return loss
    const whyNotEmpty = `the empty log continues at the index ${first}, and not at ${this.#possible[0].index + 1}`
    return {harm: 'wrong-data', message: values.length > 0 ? this.#whyImpossible(first, values) : whyNotEmpty}
  }

  #mayShow(last: Entry, first: number, values: readonly string[]): boolean {
    const isWhole = first <= this.#firstIndexOf(last) && first + values.length - 1 === last.index
    if (first <= last.snapshot || !(isWhole || this.#needsNoEntry(last))) return false
    const entries = entriesOf(last, first)
    return values.every((value, nth) => value === entries[nth]?.value)
  }

  #mayBeEmpty(last: Entry, nextIndex: number | undefined): boolean {
    if (nextIndex === undefined) return this.#needsNoEntry(last)
    return nextIndex === last.index + 1 && last.index < this.#firstIndexOf(last)
  }

  /** All its entries are compacted, or a snapshot may be replacing them. */
  #needsNoEntry(last: Entry): boolean {
    return last.index < this.#firstIndexOf(last) || last.snapshot < this.#snapshot
  }

  #lossIn(first: number, values: readonly string[]): Anomaly | undefined {
    const [durable] = this.#possible
    const isInEveryLog = (entry: Entry): boolean =>
      this.#possible.every(last => last.snapshot > entry.snapshot || entriesOf(last, entry.index)[0] === entry)
    const lost = entriesOf(durable, this.#compactedTo)
      .filter(entry => values[entry.index - first] !== entry.value)
      .find(isInEveryLog)
    const seen = lost && values[lost.index - first]
    if (!lost?.call || (seen !== undefined && !this.#values.includes(seen))) return undefined
    const range = rangeText(first, first + values.length - 1)
    const what = seen === undefined ? `is missing (${range})` : `has the value ${shortWord(seen)}`
    // An entry whose own append has failed must stay once a later append has been acknowledged.
    const call = entriesOf(durable, lost.index).find(entry => entry.call && isOk(entry.call))?.call ?? lost.call
    const message = `entry ${lost.index} ${what}, although ${acknowledgedText(call)}`
    return {harm: 'loss', message, lost: [`${call.number}`]}
  }

  #whyImpossible(first: number, values: readonly string[]): string {
    const range = rangeText(first, first + values.length - 1)
    const {snapshot} = this.#possible[0]
    const wanted = this.#firstIndexOf(this.#last)
    if (first <= snapshot) return `${range}, although a snapshot has replaced those up to ${snapshot}`
    if (first > wanted) return `entry ${wanted} was not compacted, but ${range}`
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
function entriesOf(last: Entry, from: number): Entry[] {
  const entries: Entry[] = []
  for (let entry = last; entry.previous && entry.index >= from; entry = entry.previous) entries.push(entry)
  return entries.reverse()
}

function rangeText(first: number, last: number): string {
  return last < first ? 'the log is empty' : `the log has the entries ${first} to ${last}`
}
