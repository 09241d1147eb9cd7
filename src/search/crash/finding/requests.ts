// The requests that have led to a crash state, with the faults between them.

import {describeOperation} from '../../../disk/tracer/sites.ts'
import {injectedStep} from '../diagnosis/error.ts'
import type {CrashState, SentRequest} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'

const LINES_MAX = {untilCrash: 12, ofCheck: 8}
const ERROR_MARK = '   <- '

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

/** A request that has met an error is never left out. */
function lastOf(lines: readonly string[], most: number): readonly string[] {
  if (lines.length <= most) return lines
  const earlier = lines.slice(0, 1 - most)
  const shown = [...earlier.keys()].filter(at => earlier[at].includes(ERROR_MARK))
  const leftOut = (from: number, to: number): string[] =>
    to > from ? [`… ${to - from} more, which history.txt has`] : []
  const untilErrors = shown.flatMap((at, nth) => [...leftOut(nth > 0 ? shown[nth - 1] + 1 : 0, at), earlier[at]])
  return [...untilErrors, ...leftOut((shown.at(-1) ?? -1) + 1, earlier.length), ...lines.slice(1 - most)]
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
    return hasError ? `${text}${ERROR_MARK}${describeOperation(failed)}` : text
  }
  const ending = losses.size > 0 ? 'power loss' : atMs >= timeline.endedAtMs ? 'the program ends' : 'kill'
  const earlier = timeline.origin ? linesUntil(timeline.origin) : []
  const requests = timeline.requestsBy?.(atMs) ?? []
  const lines = requests.map(lineOf)
  // The story has no reads, but one of them may have met the error.
  if (failed && !lines.some(line => line.includes(ERROR_MARK))) {
    const before = requests.filter(({endedMs}) => endedMs < failed.endedMs).length
    lines.splice(before, 0, `(between these requests)${ERROR_MARK}${describeOperation(failed)}`)
  }
  return [...earlier, ...lines, `(${ending})`]
}
