import {formatCount} from '../../base/units.ts'
import {type Judgement, notApplicable, pass, unknown} from '../../checks/verdict.ts'
import {
  type Account,
  awaitsRetry,
  lacksWrites,
  missingOn,
  needsCommit,
  overtakenAmong,
  readsOf,
  wasSkipped,
} from './account.ts'
import {type AppCase, type AppCheck, type AppChecks, accountsOfStep} from './app-case.ts'
import {cause, causesOf, whyMissing, whyRepeated} from './causes.ts'
import {opaqueDeadLetterTopic} from './dead-letters.ts'
import {type AppEvidence, partitionName, timeIn} from './evidence.ts'
import {serviceFails} from './failure.ts'
import {historiesOf, SHOWN_MAX} from './input-history.ts'
import {inOrderForEachKey} from './order.ts'
import {isReadBack} from './topics.ts'

const NO_IDS = 'no observed output carries an id'
export const ALL_ENDED = 'every instance has exited'

/** Inputs that lack outputs. They are lost if the service has moved past them, and otherwise still pending. */
function missingIn({seen, accounts, reported}: AppCase): {lost: Account[]; pending: Account[]} {
  const isOvertaken = overtakenAmong(accounts)
  const isLost = (a: Account): boolean =>
    (a.doneBy !== undefined || (seen.commits.length === 0 && isOvertaken(a)) || seen.source === 'feed') &&
    !awaitsRetry(a, seen)
  const missing = accounts.filter(a => missingOn(a) !== undefined && !reported?.has(a.input.number))
  return {lost: missing.filter(isLost), pending: missing.filter(a => !isLost(a))}
}

function doubtAboutLoss({hadRejection, seen}: AppCase): string | undefined {
  const topic = hadRejection ? opaqueDeadLetterTopic(seen) : undefined
  return topic && `${topic} may hold their dead letters, but its records show no id. Use --key {id}, or decode them`
}

const everyInputHasItsOutput: AppCheck = about => {
  const {seen} = about
  if (!tracksIds(seen)) return notApplicable(NO_IDS)
  const accounts = accountsOfStep(about)
  const expected = `the outputs of the baseline for each of ${formatCount(accounts.length)} inputs`
  const {lost, pending} = missingIn(about)
  const doubt = doubtAboutLoss(about)
  if (lost.length > 0 && doubt)
    return unknown({reason: 'undecided', expected, seen: `${share(lost, about)} missing`, because: doubt})
  if (lost.length > 0) {
    const lines = [...historiesOf(lost, seen), ...causesOf(lost, seen, whyMissing)]
    return serviceFails('output-missing', lost.length, {expected, seen: `${share(lost, about)} missing`, lines})
  }
  if (pending.length > 0)
    return unknown({
      reason: 'not exercised',
      expected,
      seen: `${share(pending, about)} missing`,
      because: 'their offsets are not committed yet',
    })
  const doubtful = accounts.filter(a => missingOn({...a, outputs: a.outputs.filter(o => o.deadLetter !== 'doubtful')}))
  const topic = doubtful.flatMap(a => a.outputs).find(o => o.deadLetter === 'doubtful')?.topic
  if (topic !== undefined) {
    const because = `${topic} has their ids, but perhaps not their content. If those are dead letters, add --dead-letters ${topic}`
    return unknown({reason: 'undecided', expected, seen: `${share(doubtful, about)} missing`, because})
  }
  const occasions = accounts.filter(a => a.expected.length > 0).length
  if (occasions === 0)
    return unknown({
      reason: 'not exercised',
      expected,
      seen: 'no input',
      because: 'no input that has an output was acknowledged',
    })
  return pass({expected, seen: `${formatCount(accounts.flatMap(a => a.outputs).length)} outputs`, occasions})
}

/** All that can be checked per input when no output carries its id. */
const everyInputIsRead: AppCheck = about => {
  const {seen} = about
  const accounts = accountsOfStep(about).filter(a => a.commit)
  const skipped = accounts.filter(a => readsOf(a.input, seen).length === 0)
  const expected = 'every input is read before its offset is committed'
  if (accounts.length === 0)
    return unknown({reason: 'not exercised', expected, seen: 'no commit', because: 'the service committed no offset'})
  if (skipped.length === 0)
    return pass({expected, seen: `${formatCount(accounts.length)} read and committed`, occasions: accounts.length})
  const lines = [...historiesOf(skipped, seen), ...causesOf(skipped, seen, whyMissing)]
  return serviceFails('input-skipped', skipped.length, {expected, seen: `${share(skipped, about)} never read`, lines})
}

/** Inputs that, in this step, got more outputs than in the baseline. A fault may cause any number of retries. */
function surplusIn({seen, accounts, fromMs}: AppCase): Account[] {
  const topics = [...new Set([...seen.outputTopics, ...(seen.baseline?.yields.flat().map(y => y.topic) ?? [])])].filter(
    topic => !isReadBack(topic, seen),
  )
  return accounts.filter(account =>
    topics.some(topic => {
      const due = account.expected.find(y => y.topic === topic)?.count ?? 0
      // An input that went to another topic instead is reported as missing.
      if (due === 0 && missingOn(account) !== undefined) return false
      const own = account.outputs.filter(o => o.topic === topic && !o.deadLetter)
      return own.length > due && own.some(o => o.atMs >= fromMs)
    }),
  )
}

const noneTwice: AppCheck = about => {
  const {seen, duplicatesAllowed} = about
  if (!tracksIds(seen)) return notApplicable(NO_IDS)
  const twice = surplusIn(about).filter(a => a.expected.length > 0)
  const expected = 'no more outputs than in the baseline'
  const words = `${share(twice, about)} duplicated`
  const processed = about.accounts.filter(a => a.expected.length > 0 && a.outputs.some(o => o.atMs >= about.fromMs))
  if (twice.length === 0)
    return pass({expected, seen: 'no duplicate', occasions: duplicatesAllowed ? 0 : processed.length})
  if (duplicatesAllowed) return notApplicable(`duplicates are allowed: ${words}`)
  const see = {label: 'see', text: '--duplicates allowed, if at-least-once delivery is intended'}
  return serviceFails('output-duplicated', twice.length, {
    expected,
    seen: words,
    lines: [...historiesOf(twice, seen), ...causesOf(twice, seen, whyRepeated), see],
  })
}

const filteredStayOut: AppCheck = about => {
  const {seen} = about
  const leaked = surplusIn(about).filter(a => a.expected.length === 0)
  const expected = 'no output for an input that had none in the baseline'
  const filtered = accountsOfStep(about).filter(a => a.expected.length === 0)
  if (leaked.length === 0) return pass({expected, seen: 'none', occasions: filtered.length})
  return serviceFails('output-unexpected', leaked.length, {
    expected,
    seen: `${share(leaked, about)} with an output`,
    lines: historiesOf(leaked, seen),
  })
}

export function isCommittedEarly(account: Account): boolean {
  return account.doneBy !== undefined && lacksWrites(account, account.doneBy.askedAtMs)
}

/** An early commit alone does not fail: the service may have stored the work durably elsewhere. */
const committedAfterDone: AppCheck = about => {
  const expected = 'outputs are acknowledged before the offset of their input is committed'
  const accounts = accountsOfStep(about).filter(a => a.doneBy && lacksWrites(a, Number.NEGATIVE_INFINITY))
  if (accounts.length === 0) return notApplicable('no offset of an input with an output record was committed')
  const early = accounts.filter(a => isCommittedEarly(a) && !wasSkipped(a, about.seen))
  if (early.length === 0)
    return pass({
      expected,
      seen: `${formatCount(accounts.length)} committed after their outputs`,
      occasions: accounts.length,
    })
  const lost = early.filter(a => missingOn(a) !== undefined)
  const words = `${share(early, about)} committed early`
  if (lost.length === 0) return notApplicable(`${words}, and none of them was lost`)
  const doubt = doubtAboutLoss(about)
  if (doubt) return unknown({reason: 'undecided', expected, seen: words, because: doubt})
  return serviceFails('committed-early', lost.length, {
    expected,
    seen: `${words}, ${formatCount(lost.length)} lost`,
    lines: historiesOf(lost, about.seen),
  })
}

/** After a fault the service resumes by itself, until no input is pending. */
const resumes: AppCheck = about => {
  const {seen, fromMs, stoodMs, rejected} = about
  const expected = 'the service resumes and processes every input'
  if (rejected !== undefined) {
    const found = {expected, seen: 'inputs are not acknowledged since the fault', because: rejected}
    return seen.source === 'feed'
      ? serviceFails('service-stalled', undefined, {...found, lines: [{label: 'feed', text: rejected}]})
      : unknown({reason: 'undecided', ...found})
  }
  if (about.dropouts) return droppedOut(about.dropouts, seen)
  const waiting = stoodMs === undefined ? [] : pendingIn(about)
  if (waiting.length === 0)
    return pass({expected, seen: 'no input is pending', occasions: accountsOfStep(about).length})
  const lines = historiesOf(waiting, seen)
  const wait = `${formatCount(waiting.length)} inputs are pending`
  if (allEnded(seen))
    return serviceFails('instance-exit', undefined, {
      expected,
      seen: `${wait}, and no instance runs`,
      lines: [...lines, cause(ALL_ENDED)],
    })
  const last = lastMovedMs(seen, new Set(waiting.map(a => partitionName(a.input))))
  if (last > 0) lines.push({label: 'last', text: `output or commit for their partitions at ${timeIn(last)}`})
  const assigned = seen.assignments.find(a => a.atMs >= fromMs && a.atMs > last - IN_FLIGHT_MS)
  if (assigned) lines.push({label: 'group', text: `rebalanced at ${timeIn(assigned.atMs)}`})
  if (assigned && assigned.atMs < last + REBALANCE_MS)
    lines.push(cause('it has not resumed since its group was rebalanced'))
  return serviceFails('service-stalled', waiting.length, {
    expected,
    seen: `${wait}, with no progress for ${Math.round((stoodMs ?? 0) / 1_000)} s`,
    lines,
  })
}

function droppedOut({instances, waitedMs}: NonNullable<AppCase['dropouts']>, seen: AppEvidence): Judgement {
  const lines = instances.map(({instance, group}) => {
    const read = seen.reads.findLast(r => r.instance === instance)
    const last = read ? `last read an input at ${timeIn(read.atMs)}` : 'never read an input'
    const text = `${last}. Others took over in group ${group}, and it did not rejoin within ${Math.round(waitedMs / 1_000)} s (--within)`
    return {label: `instance ${instance}`, text}
  })
  const found = new Set(instances.map(({instance}) => `instance ${instance} is running but has stopped consuming`))
  return serviceFails('service-stalled', instances.length, {
    expected: 'every running instance rejoins its group',
    seen: [...found].join('; '),
    lines,
  })
}

function pendingIn(about: AppCase): Account[] {
  const {seen} = about
  const isUnread = (a: Account): boolean => a.expected.length === 0 && readsOf(a.input, seen).length === 0
  const others = accountsOfStep(about).filter(
    a => seen.source === 'topics' && !a.doneBy && (needsCommit(seen) || isUnread(a)),
  )
  return [...new Set([...missingIn(about).pending, ...others])]
}

/** Work that was in flight during a rebalance may be seen this much later. */
const IN_FLIGHT_MS = 1_000
/** Work that stopped longer than this before a new assignment did not stop for that rebalance. */
const REBALANCE_MS = 10_000

/** The time of the last output or commit for these input partitions; 0 if there was none. */
function lastMovedMs({commits, inputs, outputs}: AppEvidence, partitions: ReadonlySet<string>): number {
  let last = 0
  for (const {atMs, number} of outputs) if (atMs > last && partitions.has(partitionName(inputs[number]))) last = atMs
  for (const commit of commits)
    if (commit.askedAtMs > last && partitions.has(partitionName(commit))) last = commit.askedAtMs
  return last
}

export function allEnded({lives}: AppEvidence): boolean {
  return lives.every(l => l.endedAtMs !== undefined)
}

export const staysUp: AppCheck = ({seen, fromMs, hadRejection}) => {
  if (hadRejection) return notApplicable('an instance may stop when a write fails for good')
  const expected = 'no instance ends by itself'
  const ended = seen.lives.filter(l => l.alone && (l.endedAtMs ?? 0) >= fromMs)
  const running = seen.lives.filter(l => (l.endedAtMs ?? Infinity) >= fromMs)
  if (ended.length === 0) return pass({expected, seen: 'none did', occasions: running.length})
  const lines = ended
    .slice(0, SHOWN_MAX)
    .flatMap(({instance, endedAtMs = 0, alone}) => [
      {label: `instance ${instance}`, text: `ended with ${alone?.how} at ${timeIn(endedAtMs)}`},
      ...(alone?.lastLines ?? []).map(text => ({label: '', text})),
    ])
  return serviceFails('instance-exit', ended.length, {expected, seen: `${ended.length} ended`, lines})
}

function tracksIds({baseline}: AppEvidence): boolean {
  return baseline?.yields.some(own => own.length > 0) ?? false
}

/** `3 of 401`: of the step's inputs, or of the whole run if earlier inputs are affected. */
function share(some: readonly Account[], about: AppCase): string {
  const all = some.some(a => a.input.number < about.first) ? about.accounts : accountsOfStep(about)
  return `${formatCount(some.length)} of ${formatCount(all.length)}`
}

/** The checks for a service with inputs. Their titles identify them in reports. */
export function appChecks(seen: AppEvidence): AppChecks {
  const filters = tracksIds(seen) && seen.baseline?.yields.some(own => own.length === 0)
  return [
    {title: 'no instance ends by itself', check: staysUp},
    {title: 'every input has its output', check: everyInputHasItsOutput},
    {title: 'no input has two outputs', check: noneTwice},
    {title: 'outputs in order for each key', check: inOrderForEachKey},
    {title: 'offsets committed after the output', check: committedAfterDone},
    {title: 'the program goes on', check: resumes},
    ...(filters ? [{title: 'filtered inputs have no output', check: filteredStayOut}] : []),
    ...(needsCommit(seen) ? [{title: 'every input is read', check: everyInputIsRead}] : []),
  ]
}
