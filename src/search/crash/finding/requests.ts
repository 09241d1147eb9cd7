// The requests that have led to a crash state, with the faults between them.

import {describeOperation} from '../../../disk/tracer/sites.ts'
import {injectedStep} from '../diagnosis/error.ts'
import type {CrashState, SentRequest} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'

const LINES_MAX = {untilCrash: 12, ofCheck: 8}

/** Returns no line unless chronik has sent the requests. */
export function requestLines({state, violation, isOfErrorRun}: Finding): string[] {
  if (!state.timeline.requestsBy) return []
  if (state.timeline.failure) return [...lastOf(violation.requests ?? [], LINES_MAX.untilCrash + LINES_MAX.ofCheck)]
  const lines = linesUntil(state)
  const ofCheck = violation.requests ?? []
  // The run with the error has shown the harm before it ended, so its end is left out.
  const untilCrash = isOfErrorRun ? lines.slice(0, -1).filter(line => line !== ofCheck[0]) : lines
  return [...lastOf(untilCrash, LINES_MAX.untilCrash), ...lastOf(ofCheck, LINES_MAX.ofCheck)]
}

function lastOf(lines: readonly string[], most: number): readonly string[] {
  if (lines.length <= most) return lines
  return [`… ${lines.length - most + 1} more, which history.txt has`, ...lines.slice(1 - most)]
}

/** The number of requests before the first crash, besides the first `open`. */
export function requestCount({timeline, atMs}: CrashState): number | undefined {
  if (timeline.origin) return requestCount(timeline.origin)
  const requests = timeline.requestsBy?.(atMs)
  return requests && Math.max(0, requests.length - 1)
}

function linesUntil(state: CrashState): string[] {
  const {timeline, atMs, losses} = state
  const failed = injectedStep(state)?.operation
  const lineOf = ({request, response, concurrentWith, beganMs, endedMs}: SentRequest): string => {
    const hasError = failed && beganMs < failed.endedMs && failed.endedMs <= endedMs
    const text = `${request} -> ${response ?? 'no response'}${concurrentWith ? `   (concurrent with ${concurrentWith})` : ''}`
    return hasError ? `${text}   <- ${describeOperation(failed)}` : text
  }
  const ending = losses.size > 0 ? 'power loss' : atMs >= timeline.endedAtMs ? 'the program ends' : 'kill'
  const earlier = timeline.origin ? linesUntil(timeline.origin) : []
  return [...earlier, ...(timeline.requestsBy?.(atMs) ?? []).map(lineOf), `(${ending})`]
}
