import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {type Account, expectedOf, isRecurring, lacksWrites, missingOn, needsCommit} from './checks/account.ts'
import {type Copy, deadLetterKind} from './checks/dead-letters.ts'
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
} from './checks/evidence.ts'
import {isInternal, isReadBack, READ_BACK_MAX} from './checks/topics.ts'
import type {TopicPartition} from './members.ts'
import {Offsets} from './offsets.ts'

/** More records for one input than any fan-out explains. */
const RECORDS_PER_INPUT_MAX = 20_000
/** An input that returns to its own topic this often, each time with another output, will not stop. */
const FEEDBACK_ROUNDS_MAX = 50

/**
 * Collects the evidence, and keeps the indexes that tell how far the service has got. It gives no verdicts. Only work
 * on the inputs counts as progress, so that a service cannot prolong a wait with its own traffic.
 */
export class Progress {
  readonly seen: AppEvidence
  readonly #now: () => number
  readonly #accounts: Account[] = []
  /** Inputs that are in flight, or acknowledged and not processed. */
  readonly #open = new Set<Account>()
  readonly #offsets = new Offsets()
  /** These two are by partition name. */
  readonly #readTo = new Map<string, number>()
  readonly #newestDone = new Map<string, number>()
  /** These two are by topic and input: how many acknowledged writes and how many outputs it has there. */
  readonly #rounds = new Map<string, number>()
  readonly #arrivals = new Map<string, number>()
  /** The topics to which the service has written the id of an input. */
  readonly topicsWithIds = new Set<string>()
  /** A topic on which it writes records for the same input without end. */
  flooded: string | undefined
  /** The last write to each partition, by partition name. */
  readonly written = new Map<string, Write>()
  /** Set during a step in which writes fail for good. */
  acceptsDeadLetters = false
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
    if (offset !== undefined) this.#offsets.expect(input, offset + 1)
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
    for (const {writes} of this.#accountsIn(write)) {
      writes.push(write)
      this.topicsWithIds.add(write.topic)
    }
  }

  /** The write is visible to consumers. */
  appended(write: Write): void {
    const rounds = [...new Set(write.numbers)].map(number => increment(this.#rounds, `${write.topic} ${number}`))
    if (write.end !== undefined && this.#carriesInputs(write, rounds)) this.#offsets.expect(write, write.end)
    if (write.numbers.some(number => this.#isFeedback(number, write.topic))) this.flooded = write.topic
  }

  /** An input that the service took back from a retry topic is pending again. */
  failed(write: Write): void {
    for (const account of this.#accountsIn(write))
      if (account.outputs.some(o => o.deadLetter) && missingOn(account) !== undefined) this.#open.add(account)
  }

  /** False: the output is not recorded. `copy` is needed while dead letters are accepted. */
  output(output: Output, copy: Copy = 'unclear'): boolean {
    const account = this.#accounts[output.number]
    if (!account) return false
    const arrivals = increment(this.#arrivals, `${output.topic} ${output.number}`)
    if (arrivals > RECORDS_PER_INPUT_MAX && this.seen.source !== 'none') this.flooded = output.topic
    if (arrivals > READ_BACK_MAX && isReadBack(output.topic, this.seen)) {
      // It may be a dead letter again.
      this.#review(account)
      return false
    }
    if (arrivals === 1) this.touch()
    else if (this.seen.source === 'none' && isRecurring(account, this.seen)) this.#countProcessed()
    if (this.acceptsDeadLetters) Object.assign(output, deadLetterKind(output.topic, copy, account.expected, this.seen))
    this.seen.outputs.push(output)
    account.outputs.push(output)
    this.#review(account)
    return true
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
    for (const {topic} of assigned) this.#consumes(topic)
    const own = assigned.filter(a => this.seen.inputTopics.includes(a.topic)).map(a => a.partition)
    this.seen.assignments.push({...to, partitions: [...new Set(own)].sort((a, b) => a - b)})
  }

  advances(commit: Commit): boolean {
    return this.#offsets.advances(commit)
  }

  committed(commit: Commit): void {
    // While an input is stuck, records without ids stay due, although they may be only heartbeats.
    const isWork = this.seen.inputTopics.includes(commit.topic) || this.areInputsCommitted
    if (isWork && this.#offsets.isDue(commit)) this.touch()
    this.seen.commits.push(commit)
    this.#offsets.commit(commit)
    this.#consumes(commit.topic)
  }

  learned(baseline: Baseline): void {
    this.seen.baseline = baseline
    for (const account of this.#accounts) account.expected = expectedOf(account.input, this.seen)
  }

  /** Restarts the time for which the service has made no progress. */
  touch(): void {
    this.#movedAtMs = this.#now()
  }

  get movedAtMs(): number {
    return this.#movedAtMs
  }

  hasStalledFor(limitMs: number): boolean {
    return timeoutClock.countedSince(this.#movedAtMs) > limitMs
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

  get areInputsCommitted(): boolean {
    return this.#offsets.areCommitted(this.seen.inputTopics)
  }

  /** Every input is committed, and so are the records made from them on topics that the service reads. */
  get isAllCommitted(): boolean {
    return this.#offsets.areCommitted(this.seen.consumedTopics)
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
    const commit = this.#offsets.slowest(input)
    return commit && input.offset !== undefined && input.offset < commit.offset ? commit : undefined
  }

  #consumes(topic: string): void {
    if (!this.seen.consumedTopics.includes(topic)) this.seen.consumedTopics.push(topic)
  }

  #accountsIn({numbers}: Write): Account[] {
    return numbers.flatMap(number => this.#accounts[number] ?? [])
  }

  /** A record without an id may stem from an input only while something upstream is still uncommitted. */
  #carriesInputs({topic, numbers}: Write, rounds: readonly number[]): boolean {
    const {consumedTopics, inputTopics} = this.seen
    if (isInternal(topic)) return true
    if (numbers.length > 0) return rounds.some(round => round <= READ_BACK_MAX)
    const upstream = this.#offsets.upstreamOf(topic).filter(other => consumedTopics.includes(other))
    return !inputTopics.includes(topic) && !this.#offsets.areCommitted(upstream)
  }

  #isFeedback(number: number, topic: string): boolean {
    const repeatsOn = (name: string): boolean => (this.#rounds.get(`${name} ${number}`) ?? 0) > FEEDBACK_ROUNDS_MAX
    return this.seen.inputTopics.includes(topic) && repeatsOn(topic) && this.seen.outputTopics.some(repeatsOn)
  }

  #countProcessed(): void {
    this.processed++
    this.touch()
  }

  /** An input is processed when it has its outputs or, if none is expected, when it has been read. */
  #review(account: Account): void {
    const {input, expected} = account
    if (input.result === undefined || !this.#open.has(account)) return
    if (input.result === 'ok') {
      const isRead = (input.offset ?? -1) < (this.#readTo.get(partitionName(input)) ?? 0)
      if (expected.length > 0 ? missingOn(account) !== undefined : !isRead) return
      if (expected.length > 0) raise(this.#newestDone, partitionName(input), input.number)
      this.#countProcessed()
    }
    this.#open.delete(account)
  }
}

function raise(map: Map<string, number>, key: string, value: number): void {
  map.set(key, Math.max(map.get(key) ?? 0, value))
}

function increment(map: Map<string, number>, key: string): number {
  const value = (map.get(key) ?? 0) + 1
  map.set(key, value)
  return value
}
