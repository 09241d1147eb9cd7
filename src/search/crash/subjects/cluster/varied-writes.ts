// The script that varies the size and the rhythm of the writes, for the code that uniform ones never reach.
import {setTimeout} from 'node:timers/promises'
import type {ClusterTimeline} from './cluster-timeline.ts'
import {countSites} from './scenario.ts'
import {LOG, type Session} from './session.ts'

/** Just above a page, common buffer sizes, and what a length of 16 bits can hold. */
const LARGE_BYTES = [4_200, 17_000, 33_000, 66_000, 300_000]
const SMALL_WRITES = 30
const BURST = {writes: 120, writers: 8}
const READS = 3
/** It doubles with each round. */
const IDLE_MS = 1_200
const ROUNDS_MAX = 4

/** Repeats its round while new sites appear. A replay has as many rounds as its source. */
export async function varyWrites(session: Session, source?: ClusterTimeline): Promise<void> {
  const {timeline} = session
  for (let sites = countSites(session), isDone = false; !isDone; ) {
    await runRound(session, timeline.rounds++)
    const known = sites
    sites = countSites(session)
    isDone = source ? timeline.rounds >= source.rounds : sites === known || timeline.rounds === ROUNDS_MAX
  }
  // A snapshot may have replaced the earlier ones, and a recovery must also find large records in the log.
  await writeLarge(session)
}

async function runRound(session: Session, round: number): Promise<void> {
  session.phase('small writes')
  for (let left = SMALL_WRITES; left > 0; left--) await session.append({bytes: 1})
  await writeLarge(session)
  session.phase('concurrent writes')
  await session.write(BURST.writes, {writers: BURST.writers})
  if (session.cluster.lab.has('repeatable-reads')) {
    session.phase('reads')
    for (let left = READS; left > 0; left--) await session.client().read(LOG, 0)
  }
  session.phase('an idle period')
  await session.interruptible(setTimeout(IDLE_MS * 2 ** round))
  session.phase('writes after an idle period')
  await session.write(2)
}

/** A program may refuse records beyond some size. */
async function writeLarge(session: Session): Promise<void> {
  session.phase('large writes')
  for (const bytes of LARGE_BYTES) {
    const {result} = await session.append({bytes})
    await session.write(1)
    if (result !== 'ok') return
  }
}
