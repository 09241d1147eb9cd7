// The waits that end a step or a fault-free run.
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {type Account, awaitsRetry, overtakenAmong} from './checks/account.ts'
import type {AppCase, Dropout} from './checks/app-case.ts'
import {diedWithIt} from './checks/writer-checks.ts'
import {dropoutsAmong} from './dropouts.ts'
import type {Session} from './session.ts'

/** Outputs count as complete after this long without a change, once every offset is committed. */
const QUIET_MS = 1_500
/** Without a commit. Longer than the default `auto.commit.interval.ms`. */
const QUIET_UNCOMMITTED_MS = 6_500

/** Waits until the service has finished, when it is not known yet which outputs to expect. False: it has stalled. */
export async function quiesce(session: Session): Promise<boolean> {
  const {inputs, outputs, progress, seen} = session
  progress.touch()
  await settle(session, 'the service to finish', () => isQuiet(session) || session.isStalled)
  const isFinished = inputs.areSettled && progress.isFinished
  const busy = seen.outputTopics.find(
    topic => timeoutClock.countedSince(outputs.changedAtMs.get(topic) ?? -Infinity) < QUIET_MS,
  )
  if (isFinished && busy !== undefined)
    throw session.untestable(
      `${busy} keeps changing although no input is pending. For periodic results, use --aggregate, and --ignore for their timestamps`,
    )
  return isFinished
}

function isQuiet({inputs, outputs, progress, seen, spec}: Session): boolean {
  if (!inputs.areSettled || progress.open.length > 0) return false
  const isCommitted = progress.isAllCommitted
  // Work may be buffered until the commit, and only ids can show that it is not.
  const mayBuffer = seen.outputs.length === 0 || outputs.aggregates.length > 0
  const willCommit = seen.baseline?.commitsAll ?? true
  if (!isCommitted && mayBuffer && willCommit) return false
  if (outputs.changedAtMs.size === 0)
    return progress.hasStalledFor(seen.outputTopics.length > 0 ? spec.graceMs : QUIET_MS)
  const quietMs = isCommitted && seen.source === 'topics' ? QUIET_MS : QUIET_UNCOMMITTED_MS
  if (timeoutClock.countedSince(Math.max(progress.movedAtMs, ...outputs.changedAtMs.values())) <= quietMs) return false
  return isCommitted || !progress.accounts.some(account => awaitsRetry(account, seen))
}

/** Waits until the condition holds both before and after the outputs are read to their end. */
function settle(session: Session, awaited: string, isOver: () => boolean): Promise<void> {
  return session.waits.phase(awaited, async () => {
    if (!isOver()) return false
    await session.readToEnd()
    return isOver()
  })
}

/** Waits until every input has its outputs and, if the service commits them all, its commit. False: it has stalled. */
export async function catchUp(session: Session): Promise<boolean> {
  const {inputs, progress, seen} = session
  const isDone = (): boolean => inputs.areSettled && progress.isFinished
  const isCommitted = (): boolean => progress.areInputsCommitted || !seen.baseline?.commitsAll
  await settle(session, 'the earlier inputs', () => (isDone() && isCommitted()) || session.isStalled)
  return isDone()
}

/** Waits for the outputs of all inputs. If it gives up, it returns how long the service had made no progress. */
export async function drain(session: Session): Promise<number | undefined> {
  const {inputs, progress, seen, spec} = session
  const mayBeBlocked = seen.writes.some(write => write.transaction === 'open')
  const areAllPassed = (): boolean =>
    progress.hasStalledFor(spec.graceMs) &&
    progress.open.length > 0 &&
    progress.open.every(a => seen.commits.length === 0 || progress.committedBy(a.input)) &&
    progress.open.every(overtakenAmong(progress.accounts)) &&
    !progress.open.some(account => awaitsRetry(account, seen))
  const isOver = (): boolean => progress.isFinished || areAllPassed() || session.isStalled
  await settle(session, 'the outputs', isOver)
  // A killed instance's transaction blocks its successor until it times out, which earns the service a second wait.
  if (mayBeBlocked && session.isStalled) {
    progress.touch()
    await settle(session, 'the outputs', isOver)
  }
  const stoodMs = progress.isFinished ? undefined : progress.stalledMs
  inputs.cancel()
  progress.close(progress.open)
  return stoodMs
}

/** Waits until every running instance is back in its consumer groups, and returns those that stay out. */
export async function awaitDropouts(session: Session): Promise<AppCase['dropouts']> {
  const {seen, service, spec, observer} = session
  const find = (): Dropout[] =>
    dropoutsAmong(new Map(service.instances.map(n => [n, observer.clients.get(n)?.members.all ?? []])), seen)
  if (await session.waits.until('every instance to rejoin its group', () => find().length === 0, spec.standsMs))
    return undefined
  return {instances: find(), waitedMs: spec.standsMs}
}

/** For a service without inputs: waits for what it had sent by `untilMs`, and for the given values. */
export async function drainWrites(session: Session, untilMs: number, values: readonly string[]): Promise<void> {
  const {outputs, progress, seen, spec} = session
  const left = (): Account[] => progress.open.filter(a => a.input.sentAtMs <= untilMs && !diedWithIt(a, seen))
  await session.waits.whileWorking(
    'the records to arrive',
    () => left().length === 0 && values.every(value => outputs.arrived.has(value)),
    spec.standsMs,
  )
  await session.readToEnd()
  progress.close(left())
}
