import type {Requester} from '../../base/contracts/action.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {formatDuration} from '../../base/units.ts'
import {lastHeard, startingNodes} from './last-heard.ts'
import type {ClusterPlace} from './registry.ts'

/** A broker whose new three-node cluster is not up by then is stuck. */
export const FIRST_START_MS = 90_000

/** The time limit for the start of a suite's temporary cluster. Undefined: the user has set one for the whole run. */
export function startLimitMs(o: {nodes: number; typedMs?: number}): number | undefined {
  if (o.typedMs !== undefined) return undefined
  return FIRST_START_MS * Math.ceil(o.nodes / 3)
}

/** Ends a start that takes longer than `withinMs`, if that is given, and says what each node printed last. */
export async function withStartLimit<T>(
  {place, signal, withinMs}: {place: ClusterPlace; signal?: AbortSignal; withinMs?: number},
  who: Requester,
  start: (signal: AbortSignal | undefined) => Promise<T>,
): Promise<T> {
  if (withinMs === undefined) return start(signal)
  const late = new AbortController()
  const giveUp = async (): Promise<void> => {
    const heard = (await startingNodes(place.dir, who)).map(node => `\n  ${lastHeard(node)}`)
    const message = `${place.name} did not start within ${formatDuration(withinMs)}: nothing was left running.`
    late.abort(new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, `${message}${heard.join('')}`))
  }
  const forget = timeoutClock.after(withinMs, () => void giveUp())
  try {
    return await start(signal ? AbortSignal.any([signal, late.signal]) : late.signal)
  } catch (error) {
    throw late.signal.aborted ? late.signal.reason : error
  } finally {
    forget()
  }
}
