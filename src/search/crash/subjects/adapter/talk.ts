// How a conversation with an adapter has ended, as harm to its store or as a mistake in the adapter.
import {type Explanation, explainCommand, shownLine, withLastLines} from '../../../../base/program-output.ts'
import type {Failed} from '../../subject.ts'
import {NODE} from '../directory/command-timeline.ts'
import {hasCrashed} from '../directory/directory-subject.ts'
import type {TracedRun} from '../directory/traced-directory.ts'
import {Broken} from './client.ts'
import type {Conversation, NoResponse} from './conversation.ts'
import type {Anomaly} from './model.ts'
import {evidenceOf, linesUntil} from './program.ts'
import {type Call, requestText, responseText} from './protocol.ts'

export type Ending = Broken | NoResponse

export interface Talk {
  run: TracedRun
  conversation: Conversation
  ending: Ending | undefined
  /** What it printed after its input had ended. */
  lateLines: string[]
}

export function hasHung({run, conversation}: Talk): boolean {
  return run.isLate || conversation.wasKilled
}

export function logOf({run, conversation}: Talk): string {
  return [...conversation.strayLines, run.log].join('\n')
}

/** `earlier`: the calls before the crash from which the store has recovered. */
export function filesOf(talk: Talk, earlier: readonly Call[]): Record<string, string> {
  return {...evidenceOf(earlier, talk.conversation.calls, talk.ending?.call), [`n${NODE}.log`]: logOf(talk)}
}

/** `shown`: the calls that the violation lists. */
export function failureOf(talk: Talk, ending: Ending, earlier: readonly Call[], shown: readonly Call[]): Failed {
  const requests = linesUntil(ending.call, shown)
  return {
    result: 'fail',
    violations: [{...anomalyOf(talk, ending), ...explanationOf(talk, ending), requests}],
    evidence: () => filesOf(talk, earlier),
  }
}

function anomalyOf(talk: Talk, ending: Ending): Anomaly {
  if (ending instanceof Broken) return ending.anomaly
  const {request} = ending.call
  const {run} = talk
  if (hasHung(talk))
    return {harm: 'unavailable', message: `"${requestText(request)}" does not return`, anomalies: ['hang']}
  const when = request[0] === 'open' ? 'while it opens the store' : `in "${requestText(request)}"`
  return {harm: 'exit', message: `the program ${run.ending} ${when}`, anomalies: [`${request[0]}: ${run.how}`]}
}

/** A store that still responds gives its error message in its response. */
function explanationOf(talk: Talk, ending: Ending): Explanation {
  const said = explainCommand(logOf(talk), {hasExited: !(ending instanceof Broken) && !hasHung(talk)})
  if (!(ending instanceof Broken)) return said
  const {response} = ending.call
  return {...said, error: (response?.is === 'error' && shownLine(response.words.join(' '))) || undefined}
}

/**
 * Says whether the first conversation has ended in a way that points to the adapter, and not to its library: with a
 * line that is no response, or with a refusal or silence at the first use of a request.
 */
export function breaksProtocol({run, conversation}: Talk, ending: Ending): boolean {
  const {call} = ending
  const isFirstUse = conversation.calls.find(({request}) => request[0] === call.request[0]) === call
  if (!(ending instanceof Broken)) return ending.line !== undefined || (isFirstUse && !hasCrashed(run))
  return call.response?.is === 'unsupported' || (isFirstUse && call.response?.is === 'error')
}

/** Quotes the request and the response. Undefined: all is well. */
export function mistakeIn(talk: Talk): string | undefined {
  const {run, conversation, ending, lateLines} = talk
  const withLog = (text: string): string => withLastLines(text, explainCommand(run.log).output)
  if (run.isUntraced) return `it ${run.ending}`
  if (!ending) {
    if (lateLines.length > 0) return `it prints more lines than it gets requests, such as "${lateLines[0]}"`
    return conversation.wasKilled ? 'it does not exit at the end of its input' : undefined
  }
  const {request, response} = ending.call
  const asked = `to "${requestText(request)}"`
  if (ending instanceof Broken) {
    const hasNoReason = response?.is !== 'ok' && request[0] !== 'describe'
    return `${asked}, it responds "${response && responseText(response)}"${hasNoReason ? '' : `: ${ending.message}`}`
  }
  if (ending.line !== undefined)
    return `${asked}, it responds "${ending.line}". A response begins with ok, error or unsupported, and logs belong on standard error`
  if (!hasHung(talk)) return withLog(`${asked}, it does not respond, and ${run.ending}`)
  return `${asked}, it does not respond in time (--command-timeout). End each response with a line break, and flush it`
}

export function whoIsWrong({ending}: Talk): string {
  const isOfStore = ending instanceof Broken && ending.call.request[0] !== 'describe'
  return isOfStore ? 'the adapter or its library fails without any fault' : 'the adapter is wrong'
}
