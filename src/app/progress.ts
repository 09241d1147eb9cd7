import {type Account, expectedOf, lacksWrites, missingOn, needsCommit} from '../judge/app/account.ts'
import {
  type AppEvidence,
  type Assignment,
  type Baseline,
  type Commit,
  type Input,
  type Output,
  partitionName,
  type Read,
  type Write,
} from '../judge/app/evidence.ts'
import type {TopicPartition} from './members.ts'

/** Collects the evidence, and keeps the indexes that tell how far the service has got. It gives no verdicts. */
export class Progress {
  readonly seen: AppEvidence
  readonly #now: () => number
  readonly #accounts: Account[] = []
  /** Inputs that are in flight, or acknowledged and not processed. */
  readonly #open = new Set<Account>()
  /** These four are by partition name. The last commit of each group. */
  readonly #commits = new Map<string, Map<string, Commit>>()
  readonly #readTo = new Map<string, number>()
  readonly #ends = new Map<string, number>()
  readonly #newestDone = new Map<string, number>()
  /** The topics that the service's groups were assigned. */
  readonly subscribed = new Set<string>()
  /** The last write to each partition, by partition name. */
  readonly written = new Map<string, Write>()
  processed = 0
  #movedAtMs: number

  constructor(seen: AppEvidence, now: () => number) {
    this.seen = seen
    this.#now = now
    this.#movedAtMs = now()
  }

  sent(input: Input): void {
    const account: Account = {input, expected: expectedOf(input, this.seen), outputs: [], writes: []}
    this.seen.inputs.push(input)
    this.#accounts.push(account)
    this.#open.add(account)
  }

  settled(input: Input, result: NonNullable<Input['result']>, offset?: number): void {
    Object.assign(input, {result, offset})
    if (offset !== undefined) raise(this.#ends, partitionName(input), offset + 1)
    this.#review(this.#accounts[input.number])
  }

  read(read: Read): void {
    this.seen.reads.push(read)
    raise(this.#readTo, partitionName(read), read.to)
    for (const account of this.#open) if (account.expected.length === 0) this.#review(account)
  }

  wrote(write: Write): void {
    this.seen.writes.push(write)
    this.written.set(partitionName(write), write)
    for (const number of write.numbers) this.#accounts[number]?.writes.push(write)
  }

  /** The write is visible to consumers. */
  appended(write: Write): void {
    if (write.end !== undefined) raise(this.#ends, partitionName(write), write.end)
  }

  output(output: Output): void {
    const account = this.#accounts[output.number]
    if (!account) return
    if (account.outputs.length === 0) this.touch()
    this.seen.outputs.push(output)
    account.outputs.push(output)
    this.#review(account)
  }

  /** Rows that `--done` no longer prints. Their inputs are pending again. */
  retract(gone: ReadonlySet<Output>): void {
    if (gone.size === 0) return
    this.seen.outputs = this.seen.outputs.filter(o => !gone.has(o))
    for (const {number} of gone) {
      const account = this.#accounts[number]
      if (!account) continue
      account.outputs = account.outputs.filter(o => !gone.has(o))
      if (account.input.result === 'ok' && missingOn(account) !== undefined) this.#open.add(account)
    }
  }

  assigned(to: Omit<Assignment, 'partitions'>, assigned: readonly TopicPartition[]): void {
    for (const {topic} of assigned) this.subscribed.add(topic)
    const own = assigned.filter(a => this.seen.inputTopics.includes(a.topic)).map(a => a.partition)
    this.seen.assignments.push({...to, partitions: [...new Set(own)].sort((a, b) => a - b)})
  }

  advances(commit: Commit): boolean {
    return commit.offset > (this.#commits.get(partitionName(commit))?.get(commit.group)?.offset ?? 0)
  }

  committed(commit: Commit): void {
    const name = partitionName(commit)
    this.seen.commits.push(commit)
    this.#commits.set(name, (this.#commits.get(name) ?? new Map()).set(commit.group, commit))
    this.touch()
  }

  learned(baseline: Baseline): void {
    this.seen.baseline = baseline
    for (const account of this.#accounts) account.expected = expectedOf(account.input, this.seen)
  }

  /** Restarts the time for which the service has made no progress. */
  touch(): void {
    this.#movedAtMs = this.#now()
  }

  get stalledMs(): number {
    return this.#now() - this.#movedAtMs
  }

  get accounts(): readonly Account[] {
    return this.#accounts
  }

  get open(): Account[] {
    return [...this.#open]
  }

  /** Stops waiting for inputs that have been judged. */
  close(accounts: readonly Account[]): void {
    for (const account of accounts) this.#open.delete(account)
  }

  /** The number of inputs that the service has not reached yet. */
  get backlog(): number {
    const isAhead = ({input}: Account): boolean => input.number > (this.#newestDone.get(partitionName(input)) ?? -1)
    return this.open.filter(a => isAhead(a) && !this.committedBy(a.input)).length
  }

  /** Every input is committed, and so is every record on topics that the service both writes and reads. */
  get isAllCommitted(): boolean {
    return [...this.#ends].every(([name, end]) => {
      const topic = name.slice(0, name.lastIndexOf('/'))
      const isRead = this.seen.inputTopics.includes(topic) || this.subscribed.has(topic)
      return !isRead || (this.#slowest(name)?.offset ?? 0) >= end
    })
  }

  get isFinished(): boolean {
    return this.#open.size === 0 && (!needsCommit(this.seen) || this.isAllCommitted)
  }

  /**
   * Has the instance committed or acknowledged an input whose outputs the brokers cannot have? A write without a
   * response may still arrive if it was sent before `blockedAtMs`.
   */
  isExposed(instance: number, blockedAtMs: number): boolean {
    const ownerOf = (input: Input): number | undefined => input.instance ?? this.committedBy(input)?.instance
    const mayArrive = (write: Write): boolean => write.answeredAtMs === undefined && write.askedAtMs < blockedAtMs
    return this.open.some(
      a => a.input.result === 'ok' && ownerOf(a.input) === instance && lacksWrites(a) && !a.writes.some(mayArrive),
    )
  }

  /** The last commit of the slowest group, if it covers the input. */
  committedBy(input: Input): Commit | undefined {
    const commit = this.#slowest(partitionName(input))
    return commit && input.offset !== undefined && input.offset < commit.offset ? commit : undefined
  }

  #slowest(name: string): Commit | undefined {
    return [...(this.#commits.get(name)?.values() ?? [])].sort((a, b) => a.offset - b.offset)[0]
  }

  /** An input is processed when it has its outputs or, if none is expected, when it has been read. */
  #review(account: Account): void {
    const {input, expected} = account
    if (input.result === undefined || !this.#open.has(account)) return
    if (input.result === 'ok') {
      const isRead = (input.offset ?? -1) < (this.#readTo.get(partitionName(input)) ?? 0)
      if (expected.length > 0 ? missingOn(account) !== undefined : !isRead) return
      if (expected.length > 0) raise(this.#newestDone, partitionName(input), input.number)
      this.processed++
      this.touch()
    }
    this.#open.delete(account)
  }
}

function raise(map: Map<string, number>, key: string, value: number): void {
  map.set(key, Math.max(map.get(key) ?? 0, value))
}
