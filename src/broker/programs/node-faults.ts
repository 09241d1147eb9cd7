import type {InsideRequest, InsideResponses} from '../../base/contracts/inside.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {CRASH_POINTS, CrashPoints} from '../../base/io/crash-points.ts'
import type {FaultyDisk} from '../io/faulty-disk.ts'
import type {OffsetClock} from '../io/node/offset-clock.ts'

/** Crashes with SIGKILL, so not even pending continuations run. */
export function crashPoints(log: (line: string) => void): CrashPoints {
  return new CrashPoints(point => {
    log(`dies at ${point}`)
    process.kill(process.pid, 'SIGKILL')
    // Blocks this thread until the signal arrives.
    for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
  })
}

/** Rejects unknown names, so that a caller does not wait for a crash that cannot happen. */
export function armAt(points: CrashPoints, name: string | undefined, times?: number): void {
  if (name !== undefined && !CRASH_POINTS.some(p => p.name === name))
    throw new ChronikError('CHRONIK_NO_POINT', EXIT.usage, `Unknown crash point ${name}.`)
  points.arm(name, times)
}

/** Injects a fault into this node, and measures its effect through the same ports that the broker uses. */
export async function injectFault(
  request: InsideRequest,
  at: {disk: FaultyDisk; clock: OffsetClock; points: CrashPoints},
): Promise<InsideResponses[InsideRequest['call']]> {
  switch (request.call) {
    case 'disk': {
      at.disk.set(request.trouble)
      const freeBytes = await at.disk.freeBytes()
      if (request.trouble.holdsSyncs) return {freeBytes, heldSyncs: at.disk.heldSyncs, trouble: at.disk.trouble}
      if (request.trouble.syncDelayMs === undefined) return {freeBytes, trouble: at.disk.trouble}
      const begun = at.clock.monotonicMs()
      await at.disk.syncDir('.')
      return {freeBytes, syncMs: at.clock.monotonicMs() - begun, trouble: at.disk.trouble}
    }
    case 'clock':
      at.clock.byMs = request.byMs
      return {wallMs: at.clock.wallMs(), monotonicMs: at.clock.monotonicMs()}
    case 'point':
      armAt(at.points, request.name, request.times)
      return {armed: request.name ?? null}
  }
}
