// Says which part of a program has made an operation: for which kind of request, and through which functions.

import {CALLER_SEPARATOR} from '../../../base/contracts/accepted-findings.ts'
import {partitionPoint} from '../../../base/lists.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {stableName} from '../../../disk/source-lines/crash-frames.ts'
import {linesOf} from '../../../disk/source-lines/lookup.ts'
import {knownInterpreterStack} from '../diagnosis/interpreter-stacks.ts'
import {runOf} from '../diagnosis/same-faults.ts'
import type {SentRequest, Timeline} from '../trace/timeline.ts'

/** The number of functions in a call path. In etcd, 14 frames lie between a compaction and the commit that it makes. */
const DEPTH = 16
/** A function without a symbol is shown as an address, which changes with each build. */
const ADDRESS = /\+0x[\da-f]+$/

const requestsOfRun = new WeakMap<Timeline, SentRequest[]>()

/**
 * Returns the kind of request that was in progress at this step. For an adapter, that is the request's name, such as
 * `put`. For a command, it is the next word that the command prints. For a server it is undefined, because the requests
 * of a server overlap.
 */
export function requestDuring(timeline: Timeline, step: Step): string | undefined {
  if (!timeline.requestOf) return undefined
  const run = runOf(timeline, step)
  const atMs = step.operation.endedMs
  if (run.requestsBy) {
    const requests = requestsOfRun.get(run) ?? run.requestsBy(Infinity).map(withoutArguments)
    requestsOfRun.set(run, requests)
    const sent = requests.at(partitionPoint(requests, ({endedMs}) => endedMs < atMs))
    return sent && sent.beganMs <= atMs ? sent.request : '(read)'
  }
  if (run.origin) return '(check)'
  // An error changes what is printed next, but not what the command was doing.
  const nth = run.responsesBy(atMs)
  const hasSameOutput = run.injected && nth <= run.responsesBy(run.failedStep?.step.operation.endedMs ?? Infinity)
  const printing = (hasSameOutput && run.injected?.source) || run
  const next = printing.acknowledgements().at(nth)
  return (next && printing.requestOf?.(next, [])) || '(no word)'
}

/**
 * Returns the names of the program's own functions on the stack, the innermost first, or undefined if no name is known.
 */
export function callPathOf(timeline: Timeline, step: Step): string | undefined {
  const {operation} = step
  const stack = knownInterpreterStack(runOf(timeline, step), operation) ?? operation.stack ?? operation.mappedBy
  const names = (stack ? linesOf(stack).frames : []).map(frame => frame.function).filter(name => !ADDRESS.test(name))
  const distinct = new Set(names.map(stableName))
  return [...distinct].slice(0, DEPTH).join(CALLER_SEPARATOR) || undefined
}

function withoutArguments({request, beganMs, endedMs}: SentRequest): SentRequest {
  return {request: request.split(' ', 1)[0], beganMs, endedMs}
}
