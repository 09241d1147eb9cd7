import {isDeadLettered} from './dead-letters.ts'
import {
  type AppEvidence,
  type Commit,
  DONE_ROWS,
  type Input,
  type Output,
  partitionName,
  type Read,
  type Write,
  type Yield,
} from './evidence.ts'
import {isReadBack} from './topics.ts'

/** The outcome of one input. */
export interface Account {
  input: Input
  /** What its kind produces without faults. */
  expected: readonly Yield[]
  outputs: Output[]
  /** A write is listed once for each of its records that carries the input's id. */
  writes: Write[]
  /** The first commit that covers it. */
  commit?: Commit
  /** The commit with which the last of the service's groups covered it. Only one of them may write the output. */
  doneBy?: Commit
}

/** The accounts of all acknowledged inputs, in the order of their numbers. */
export function accountsOf(seen: AppEvidence): Account[] {
  const accounts = new Map<number, Account>()
  for (const input of seen.inputs)
    if (input.result === 'ok')
      accounts.set(input.number, {input, expected: expectedOf(input, seen), outputs: [], writes: []})
  for (const output of seen.outputs) accounts.get(output.number)?.outputs.push(output)
  for (const write of seen.writes) for (const number of write.numbers) accounts.get(number)?.writes.push(write)
  addCommits([...accounts.values()], seen.commits)
  return [...accounts.values()]
}

export function expectedOf({kind, topic}: Input, {baseline, source}: AppEvidence): readonly Yield[] {
  return source === 'none' ? [{topic, count: 1, distinct: 1}] : (baseline?.yields[kind] ?? [])
}

export function yieldOn(topic: string, outputs: readonly Output[]): Yield {
  const digests = outputs.flatMap(o => (o.topic === topic ? [o.digest] : []))
  return {topic, count: digests.length, distinct: new Set(digests).size}
}

/** A topic that has fewer outputs than expected. A duplicate of one record does not make up for another record. */
export function missingOn({expected, outputs, writes}: Account): string | undefined {
  if (isDeadLettered(outputs, writes)) return undefined
  return expected.find(({topic, count, distinct}) => {
    const found = yieldOn(topic, outputs)
    return found.count < count || found.distinct < distinct
  })?.topic
}

/**
 * Were fewer of its records acknowledged by that time than it should produce? Writes to any topic count, and one retry
 * record or dead letter is enough.
 */
export function lacksWrites({expected, outputs, writes}: Account, atMs = Number.POSITIVE_INFINITY): boolean {
  const acknowledged = writes.filter(w => isAcknowledged(w) && (w.answeredAtMs ?? 0) <= atMs)
  const sufficient = [...expected.filter(y => y.isReadBack), ...outputs.filter(o => o.deadLetter)].map(o => o.topic)
  if (acknowledged.some(w => sufficient.includes(w.topic))) return false
  return acknowledged.length < expected.reduce((sum, y) => sum + (y.topic === DONE_ROWS ? 0 : y.count), 0)
}

/** Is it in a retry topic, at an offset that the service has not committed yet? */
export function awaitsRetry({outputs}: Account, seen: AppEvidence): boolean {
  const isCommitted = ({topic, partition, offset}: Output): boolean =>
    offset < (seen.commits.findLast(c => c.topic === topic && c.partition === partition)?.offset ?? 0)
  return outputs.some(o => isReadBack(o.topic, seen) && !isCommitted(o))
}

/** For a service without inputs: has it written this record more often than its restarts explain? */
export function isRecurring({writes}: Account, {lives}: AppEvidence): boolean {
  let times = 0
  return writes.some(w => (w.acks === 0 || isAcknowledged(w)) && ++times > lives.length)
}

/** Returns a test for whether a later input with the same key and output topics has all its outputs. */
export function overtakenAmong(accounts: readonly Account[]): (account: Account) => boolean {
  const keyOf = ({input, expected}: Account): string =>
    `${partitionName(input)} ${expected.map(y => y.topic)} ${input.key}`
  const complete = accounts.filter(a => a.expected.length > 0 && missingOn(a) === undefined)
  const newest = new Map(complete.map(a => [keyOf(a), a.input.number]))
  return account => account.input.number < (newest.get(keyOf(account)) ?? -1)
}

export function readsOf({topic, partition, offset = -1}: Input, {reads}: AppEvidence): Read[] {
  return reads.filter(r => r.partition === partition && r.from <= offset && offset < r.to && r.topic === topic)
}

/** Was it committed by a process that had not fetched it? */
export function wasSkipped({input, doneBy}: Account, seen: AppEvidence): boolean {
  const owner = doneBy && seen.lives.findLast(l => l.instance === doneBy.instance && l.beganAtMs <= doneBy.askedAtMs)
  return (
    owner !== undefined && !readsOf(input, seen).some(r => r.instance === owner.instance && r.atMs >= owner.beganAtMs)
  )
}

/** Without a named output that carries ids, or with an aggregate, only the commit shows that an input is finished. */
export function needsCommit({baseline, outputTopics}: AppEvidence): boolean {
  return baseline?.commitsAll === true && (outputTopics.length === 0 || baseline.aggregates.length > 0)
}

/** A commit covers everything before its offset: each input gets the first of each group that covers it. */
function addCommits(accounts: readonly Account[], commits: readonly Commit[]): void {
  const taken = commits.filter(c => c.answeredAtMs !== undefined && c.error === undefined)
  taken.sort((a, b) => a.askedAtMs - b.askedAtMs)
  for (const partition of new Set(accounts.map(a => partitionName(a.input)))) {
    const own = accounts.filter(a => partitionName(a.input) === partition)
    own.sort((a, b) => (a.input.offset ?? 0) - (b.input.offset ?? 0))
    const here = taken.filter(c => partitionName(c) === partition)
    const groups = [...new Set(here.map(c => c.group))].map(group => firstOfEach(own, here, group))
    for (const [i, account] of own.entries()) {
      const first = groups.flatMap(covering => covering[i] ?? []).sort((a, b) => a.askedAtMs - b.askedAtMs)
      account.commit = first[0]
      if (first.length === groups.length) account.doneBy = first.at(-1)
    }
  }
}

/** For each of these inputs, in the order of their offsets, the first commit of this group that covers it. */
function firstOfEach(inputs: readonly Account[], commits: readonly Commit[], group: string): Commit[] {
  const found: Commit[] = []
  for (const commit of commits)
    if (commit.group === group)
      while (found.length < inputs.length && (inputs[found.length].input.offset ?? 0) < commit.offset)
        found.push(commit)
  return found
}

export function isAcknowledged(write: Write): boolean {
  return write.error === undefined && write.answeredAtMs !== undefined && !isUndone(write)
}

/** Was it written in a transaction that was not committed? */
export function isUndone({transaction}: Write): boolean {
  return transaction === 'open' || transaction === 'aborted'
}
