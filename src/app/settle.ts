// The waits that end a step or a fault-free run.
import {given} from '../io/node/given-time.ts'
import {type Account, overtakenAmong} from '../judge/app/account.ts'
import type {AppCase, Dropout} from '../judge/app/app-case.ts'
import {diedWithIt} from '../judge/app/writer-checks.ts'
import {dropoutsAmong} from './dropouts.ts'
import type {Session} from './session.ts'

/** Outputs count as complete after this long without a change, once every offset is committed. */
const QUIET_MS = 1_500
/** Without a commit. Longer than the default `auto.commit.interval.ms`. */
const QUIET_UNCOMMITTED_MS = 6_500

/** Waits until the service has finished, when it is not known yet which outputs to expect. False: it has stalled. */
export async function quiesce(session: Session): Promise<boolean> {
  const {inputs, outputs, progress, seen, spec} = session
  progress.touch()
  const isQuiet = (): boolean => {
    if (!inputs.areSettled || progress.open.length > 0) return false
    const isCommitted = progress.isAllCommitted
    // Work may be buffered until the commit, and only ids can show that it is not.
    const mayBuffer = seen.outputs.length === 0 || outputs.aggregates.length > 0
    const willCommit = seen.baseline?.commitsAll ?? true
    if (!isCommitted && mayBuffer && willCommit) return false
    if (outputs.changedAtMs === undefined)
      return progress.stalledMs > (seen.outputTopics.length > 0 ? spec.graceMs : QUIET_MS)
    const quietMs = isCommitted && seen.source === 'topics' ? QUIET_MS : QUIET_UNCOMMITTED_MS
    return Math.min(progress.stalledMs, given.now() - outputs.changedAtMs) > quietMs
  }
  for (;;) {
    const wasQuiet = await session.whileWorking(isQuiet)
    await session.readToEnd()
    if (wasQuiet ? isQuiet() : session.isStalled) return inputs.areSettled && progress.isFinished
  }
}

/** Waits for the outputs of all inputs. If it gives up, it returns how long the service had made no progress. */
export async function drain(session: Session): Promise<number | undefined> {
  const {inputs, progress, seen, spec} = session
  // A killed instance's transaction blocks its successor until it times out, which earns the service a second wait.
  let mayBeBlocked = seen.writes.some(write => write.transaction === 'open')
  const areAllPassed = (): boolean =>
    progress.stalledMs > spec.graceMs &&
    progress.open.length > 0 &&
    progress.open.every(a => seen.commits.length === 0 || progress.committedBy(a.input)) &&
    progress.open.every(overtakenAmong(progress.accounts))
  do {
    await session.whileWorking(() => progress.isFinished || areAllPassed())
    await session.readToEnd()
    if (mayBeBlocked && session.isStalled) {
      mayBeBlocked = false
      progress.touch()
    }
  } while (!progress.isFinished && !areAllPassed() && !session.isStalled)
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
  if (await session.until(() => find().length === 0, spec.standsMs)) return undefined
  return {instances: find(), waitedMs: spec.standsMs}
}

/** For a service without inputs: waits for what it had sent by `untilMs`, and for the given values. */
export async function drainWrites(session: Session, untilMs: number, values: readonly string[]): Promise<void> {
  const {outputs, progress, seen, spec} = session
  const left = (): Account[] => progress.open.filter(a => a.input.sentAtMs <= untilMs && !diedWithIt(a, seen))
  await session.whileWorking(
    () => left().length === 0 && values.every(value => outputs.arrived.has(value)),
    spec.standsMs,
  )
  await session.readToEnd()
  progress.close(left())
}
