// Faults of the service's instances, and of the network between them and the brokers.
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {accountsOf} from './checks/account.ts'
import {isCommittedEarly} from './checks/checks.ts'
import {DONE_ROWS} from './checks/evidence.ts'
import {joined} from './readiness.ts'
import type {Session} from './session.ts'
import type {CommitMoment} from './traffic-observer.ts'

const MOMENT_MS = 1_500
/** The default `auto.commit.interval.ms`, with a margin. */
const AUTO_COMMIT_MS = 6_000
const TAKEOVER_MS = 15_000
/** The length of a pause if no other instance can take over. */
const PAUSE_MS = 3_000
/** For how long writes are held between two releases. A commit that does not wait for them comes sooner. */
const HOLD_MS = 100

export async function add(session: Session, instance: number): Promise<void> {
  if (session.service.of(instance)) return
  await session.service.start(instance)
  session.recordFault(`instance ${instance} started`, {instance, isEnd: true})
  await joined(session, instance)
}

/**
 * Kills an instance at its next commit. `before` drops the commit, so that finished work is delivered again. `after`
 * holds its writes and lets the commit through, so that work which it commits too early is lost.
 */
export async function crash(session: Session, instance: number, moment: CommitMoment): Promise<void> {
  const {progress, seen, service, spec, observer} = session
  const running = service.of(instance)
  if (!running) return
  const {yields = [], aggregates = [], commitLagMs} = seen.baseline ?? {}
  const topics = yields.flat().map(y => y.topic)
  // If all its work shows in writes with ids, a commit that follows them is known to be harmless.
  const isTransparent = topics.length > 0 && !topics.includes(DONE_ROWS) && aggregates.length === 0
  const [writes, reads] = [seen.writes.length, seen.reads.length]
  const hasWritten = (): boolean => seen.writes.slice(writes).some(w => w.instance === instance)
  const hasRead = (): boolean => seen.reads.slice(reads).some(r => r.instance === instance)
  let heldSinceMs = performance.now()
  let isFrozen = false
  running.proxy.holdsWrites = moment === 'after' && seen.source !== 'none'
  observer.onCommit = (who, now) => {
    if (who !== instance || now !== moment) return
    if (moment === 'after' && isTransparent && !progress.isExposed(instance, heldSinceMs)) return
    // Cut first: the request or response that is being reported must not be delivered.
    running.proxy.cut()
    running.process.freeze()
    isFrozen = true
  }
  const awaited = `instance ${instance} to commit`
  const isDue = (): boolean => isFrozen || (moment === 'after' && progress.isExposed(instance, heldSinceMs))
  await session.waits.whileWorking(awaited, () => isDue() || hasRead() || hasWritten(), TAKEOVER_MS)
  const waitMs = commitWaitMs(session)
  if (moment === 'before' && commitLagMs !== undefined) await session.waits.whileWorking(awaited, isDue, spec.standsMs)
  else await session.waits.until(awaited, isDue, waitMs)
  if (running.proxy.hasHeldWrites) {
    // It is waiting for one of its writes, but may not wait for all. Repeated releases let it reach its commit.
    const moreMs = accountsOf(seen).some(isCommittedEarly) ? TAKEOVER_MS : 0
    for (const timeout = timeoutClock.start(waitMs + moreMs); !isDue() && !timeout.isOver; ) {
      heldSinceMs = performance.now()
      running.proxy.releaseWrites()
      await session.waits.until(awaited, isDue, HOLD_MS)
    }
  }
  observer.onCommit = undefined
  await kill(session, instance)
}

/** How long it may take until the next commit. A service that commits rarely does so on a timer. */
export function commitWaitMs({seen}: Session): number {
  const lagMs = seen.baseline?.commitLagMs
  if (lagMs === undefined) return MOMENT_MS
  const last = seen.commits.at(-1)
  const times = seen.commits
    .filter(c => c.topic === last?.topic && c.partition === last.partition)
    .map(c => c.askedAtMs)
  const gaps = times
    .slice(1)
    .map((atMs, n) => atMs - times[n])
    .sort((a, b) => a - b)
  const usualMs = gaps[gaps.length >> 1] ?? Math.max(lagMs, AUTO_COMMIT_MS)
  return MOMENT_MS + usualMs
}

export async function kill(session: Session, instance: number): Promise<void> {
  session.recordFault(`instance ${instance} killed`, {instance, isKill: true})
  await session.service.kill(instance)
  await session.expel(instance)
}

/** Pauses an instance until its group has given its partitions to the others. Returns the function that resumes it. */
export async function pause(session: Session, instance: number): Promise<() => Promise<void>> {
  const {seen, service, observer} = session
  const running = service.of(instance)
  const hadPartitions = (observer.clients.get(instance)?.members.assigned.length ?? 0) > 0
  running?.process.freeze()
  session.recordFault(`instance ${instance} paused`, {instance, isPause: true})
  const known = seen.assignments.length
  await session.expel(instance)
  if (hadPartitions && service.instances.length > 1)
    await session.waits.until(
      'the group to rebalance',
      () => seen.assignments.slice(known).some(a => a.instance !== instance),
      TAKEOVER_MS,
    )
  else await outage(session, PAUSE_MS)
  return async () => {
    running?.process.thaw()
    session.recordFault(`instance ${instance} resumed`, {instance, isPause: true, isEnd: true})
    await joined(session, instance)
  }
}

/** Waits by the wall clock, as the timeouts of the service's clients do, however busy the machine is. */
async function outage(session: Session, forMs: number): Promise<void> {
  const endMs = performance.now() + forMs
  await session.waits.until(
    'the outage to end',
    () => performance.now() >= endMs || session.service.instances.length === 0,
    forMs,
  )
}

export async function cut(session: Session, forMs: number): Promise<void> {
  for (const proxy of session.service.proxies) proxy.cut()
  session.recordFault('network cut')
  await outage(session, forMs)
  heal(session, 'network restored')
}

/** An instance that meanwhile commits an input whose output was refused is killed, to see whether that loses it. */
export async function failWrites(
  session: Session,
  {error, topic, forMs}: {error: string; topic?: string; forMs: number},
): Promise<void> {
  const {progress, seen, service, spec, waits} = session
  for (const proxy of service.proxies) proxy.fail({api: 'Produce', error, topic})
  const blockedAtMs = performance.now()
  session.recordFault(topic === undefined ? 'writes refused' : `writes to ${topic} refused`)
  const known = seen.writes.length
  const hasWritten = (): boolean => seen.writes.slice(known).some(w => topic === undefined || w.topic === topic)
  // The outage starts with the first write, which a service that buffers may send much later.
  await waits.whileWorking('a write', hasWritten, spec.standsMs)
  await outage(session, forMs)
  const exposed = service.instances.find(instance => progress.isExposed(instance, blockedAtMs))
  if (exposed !== undefined) await kill(session, exposed)
  heal(session, 'writes accepted')
  if (exposed !== undefined) await add(session, exposed)
}

/** Drops the response to one produce request, after the broker has handled it. False: no response came. */
export async function loseResponse(session: Session): Promise<boolean> {
  let isLost = false
  for (const proxy of session.service.proxies)
    proxy.onResponseLost = () => {
      isLost = true
      session.recordFault('network lost a produce response')
    }
  await session.waits.whileWorking('a write', () => isLost, session.spec.standsMs)
  heal(session, 'network restored')
  return isLost
}

export function slow(session: Session, byMs: number): void {
  for (const proxy of session.service.proxies) proxy.slow(byMs)
  session.recordFault(`network delayed by ${byMs} ms`)
}

export function heal(session: Session, text: string): void {
  for (const proxy of session.service.proxies) proxy.heal()
  session.recordFault(text, {isEnd: true})
  session.progress.touch()
}
