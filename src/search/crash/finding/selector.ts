// Describes a finding by its sites, so that the finding's regression test finds the same crash in a new trace.
import type {CrashSelector, ExpectedFinding, OriginalProgram, SiteChange} from '../../../base/contracts/crash-search.ts'
import {DEFAULT_FILE_SYSTEM} from '../../../base/contracts/power-loss.ts'
import {nameOfSite} from '../../../disk/power-loss/states/power-loss.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import {isLasting} from '../plan/injections.ts'
import {neighboursOf} from '../plan/regression.ts'
import {type CrashState, faultOf, isCleanStop} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'
import {namesOf} from './signature.ts'

export function selectorOf(finding: Finding, original?: OriginalProgram): CrashSelector {
  const {state, culprit, lost, violation, scope, fileSystems, repeats} = finding
  const {origin, script} = state.timeline.injected?.source ?? state.timeline
  const {harm} = violation
  const after = origin && (isCleanStop(origin) ? {} : selectorOfState(origin, {harm}))
  const fileSystem = fileSystems.includes(DEFAULT_FILE_SYSTEM) ? undefined : fileSystems.at(-1)
  const ofEveryFinding = {harm, isIntermittent: repeats.failed < repeats.tried || undefined, original}
  if (!culprit && isCleanStop(state)) return {script, finding: ofEveryFinding}
  const expected = {...namesOf(finding), lost: lost?.site, writes: scope.writes, fileSystem, after, ...ofEveryFinding}
  // The operation that failed before a restart is not in the trace of the recovery.
  const isInherited = culprit?.step.operation.isInjected && !state.timeline.injected
  return {script, ...selectorOfState(state, expected, isInherited ? undefined : culprit?.step)}
}

function selectorOfState(state: CrashState, expected: ExpectedFinding, guilty?: CrashState['step']): CrashSelector {
  const {injected} = state.timeline
  const timeline = injected?.source ?? state.timeline
  const {node, step = guilty} = injected ?? state
  if (!step) return {finding: expected}
  // The regression test looks for the selected operation in a trace without the error. An operation of the error
  // handler is not in that trace, so the failed operation is selected instead. For example, if a handler unlinks a file
  // after a failed write, the selector names the write.
  const isInTrace = (one: Step): boolean => timeline.ownSteps(node).some(({site}) => site === one.site)
  const selected = guilty && (!injected || isInTrace(guilty)) ? guilty : step
  const {call, file} = siteOf(selected.operation)
  const variant = state.losses.size > 0 ? state.variant : undefined
  const finding = {
    ...expected,
    lost: variant && (expected.lost ?? ('site' in variant ? variant.site : undefined)),
    variant: variant?.loses,
    change: variant && 'nth' in variant ? changeOf(variant) : undefined,
    crashAt: nameOfSite(selected) !== nameOfSite(step) ? nameOfSite(step) : undefined,
    between: neighboursOf(timeline, {node, step}),
    occurrence: Math.max(
      0,
      timeline.callsAt(node, step.site).findIndex(one => one.operation === step.operation),
    ),
    isLasting: (injected && isLasting(injected.rule)) || undefined,
  }
  return {call, file, during: timeline.phaseOf(step), fault: faultOf(state), finding}
}

function changeOf({site, nth, part, isInProgress}: SiteChange): SiteChange {
  return {site, nth, part, isInProgress}
}
