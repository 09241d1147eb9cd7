// Writes that fail with an error that clients do not retry. The service may retry, stop, or write dead letters.
import {type Account, awaitsRetry, isAcknowledged} from './checks/account.ts'
import {isRejected, REJECTION} from './checks/dead-letters.ts'
import type {Write} from './checks/evidence.ts'
import {add, commitWaitMs, failWrites, kill} from './faults.ts'
import type {Session} from './session.ts'
import {KEYS} from './templates.ts'

/** Why the step does not apply to this service. */
export function whyNoRejection(session: Session): string | undefined {
  if (session.seen.source === 'none') return 'the service has no inputs'
  return rejectableTopics(session).length === 0 ? 'no write carries an id and waits for a response' : undefined
}

/** Rejects the writes to one topic at a time, so that dead letters can be written. Returns the topics that got none. */
export async function rejectWrites(session: Session, forMs: number): Promise<string[]> {
  const {progress, seen, service} = session
  const {instances} = service
  const untried: string[] = []
  progress.acceptsDeadLetters = true
  for (const topic of rejectableTopics(session)) {
    const known = seen.writes.length
    await failWrites(session, {error: REJECTION, topic, forMs})
    const rejected = seen.writes.slice(known).filter(isRejected)
    if (rejected.length === 0) untried.push(topic)
    await restartStopped(session, instances, rejected)
  }
  return untried
}

function rejectableTopics({progress, seen}: Session): string[] {
  const written = [...progress.written.values()].filter(w => w.acks !== 0)
  const topics = new Set(seen.baseline?.yields.flat().map(y => y.topic))
  return [...topics].filter(topic => written.some(w => w.topic === topic))
}

/**
 * Restarts the instances that have stopped, with or without exiting. Each first gets the time for another commit:
 * an earlier restart would deliver a skipped input again, and hide its loss.
 */
async function restartStopped(session: Session, instances: readonly number[], rejected: Write[]): Promise<void> {
  const {progress, service, spec, waits} = session
  const healedAtMs = performance.now()
  const startAll = (): Promise<unknown> => Promise.all(instances.map(instance => add(session, instance)))
  const stopped = (): number[] => stoppedInstances(session, rejected, healedAtMs)
  await startAll()
  // An idempotent producer may fail only at its next write to each partition.
  const goal = progress.processed + KEYS
  const hasResumed = (): boolean => progress.processed >= goal && stopped().length === 0
  await waits.until(
    'the service to resume',
    () => hasResumed() || service.instances.length === 0,
    spec.graceMs + commitWaitMs(session),
  )
  await Promise.all(stopped().map(instance => kill(session, instance)))
  await startAll()
  progress.touch()
}

/** The running instances that have not written to the topic again, or have left a rejected input pending. */
function stoppedInstances({progress, seen}: Session, rejected: readonly Write[], healedAtMs: number): number[] {
  const isPending = (account: Account): boolean => !progress.committedBy(account.input) || awaitsRetry(account, seen)
  const pending = new Set(progress.open.filter(isPending).map(account => account.input.number))
  const later = seen.writes.filter(w => w.askedAtMs > healedAtMs && w.topic === rejected[0]?.topic)
  const resumed = new Set(later.filter(isAcknowledged).map(w => w.instance))
  const unresolved = rejected.filter(w => !resumed.has(w.instance) || w.numbers.some(number => pending.has(number)))
  return seen.lives
    .filter(
      l => l.endedAtMs === undefined && unresolved.some(w => w.instance === l.instance && w.askedAtMs >= l.beganAtMs),
    )
    .map(l => l.instance)
}
