// Says whether the nodes of a failure have recovered later in the run.
import {hasCaughtUp} from '../base/contracts/catch-up.ts'
import {hasCommitIndex} from '../base/contracts/reported-indexes.ts'
import type {NodeId} from '../base/ids.ts'
import {formatDuration} from '../base/units.ts'
import type {Evidence} from '../checks/evidence.ts'
import {addressOf} from '../checks/replicas.ts'
import {quoted} from '../cluster/supervisor/processes/node-panics.ts'

/** A node that was observed for less time after a failure has had no chance to recover. */
const OBSERVED_MS_MIN = 2_000

type Observed = Pick<Evidence, 'calls' | 'readings' | 'exits'>

/** Undefined: the evidence after `sinceMs` does not tell. What clients get counts more than what a node reports. */
export function afterwardsOf(node: NodeId, sinceMs: number, evidence: Observed): string | undefined {
  const later = (atMs: number): string => `after ${formatDuration(atMs - sinceMs)}, n${node}`
  const calls = evidence.calls.filter(call => call.node === node && call.invokedAtMs > sinceMs && !call.unsupported)
  const last = calls.at(-1)
  if (
    last?.error !== undefined &&
    last.endedAtMs - sinceMs >= OBSERVED_MS_MIN &&
    !calls.some(({result}) => result === 'ok')
  )
    return `${later(last.endedAtMs)} still fails every request: ${quoted(last.error)}`
  const {caughtUpAtMs, lastSeenMs} = progressOf(node, sinceMs, evidence)
  if (caughtUpAtMs !== undefined) return `${later(caughtUpAtMs)} has all that was committed at the failure`
  if (lastSeenMs - sinceMs >= OBSERVED_MS_MIN) return `${later(lastSeenMs)} has still not caught up`
  const served = calls.find(({result}) => result === 'ok')
  const hasIndex = evidence.readings.some(one => one.node === node && one.live?.groups.some(hasCommitIndex))
  if (served) return `${later(served.endedAtMs)} serves requests${hasIndex ? ', but was not seen catching up' : ''}`
  const exits = evidence.exits.filter(exit => exit.node === node && !exit.asked && (exit.atMs ?? 0) > sinceMs)
  return exits.length > 0 ? `${later(exits[0].atMs ?? sinceMs)} exits again` : undefined
}

/** `lastSeenMs` is that of its last report with an index, or -Infinity. */
function progressOf(node: NodeId, sinceMs: number, {readings}: Observed): {caughtUpAtMs?: number; lastSeenMs: number} {
  const committed = new Map<string, number>()
  let lastSeenMs = -Infinity
  for (const {live, monotonicMs, node: reporter} of readings) {
    const groups = live?.groups.filter(hasCommitIndex) ?? []
    if (monotonicMs <= sinceMs) {
      for (const group of groups)
        committed.set(addressOf(group), Math.max(group.commit, committed.get(addressOf(group)) ?? 0))
    } else if (reporter === node && groups.length > 0) {
      if (groups.every(group => hasCaughtUp(group, committed.get(addressOf(group)) ?? 0)))
        return {caughtUpAtMs: monotonicMs, lastSeenMs: monotonicMs}
      lastSeenMs = monotonicMs
    }
  }
  return {lastSeenMs}
}
