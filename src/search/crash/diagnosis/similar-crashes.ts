// Finds the operations and the crashes of one run that correspond to those of another.

import type {Variant} from '../../../disk/power-loss/states/power-loss.ts'
import {momentAfter} from '../plan/crashes.ts'
import {neighboursOf} from '../plan/regression.ts'
import {keeping, lostSteps, withPowerLoss} from '../trace/state-losses.ts'
import {type CrashState, cutOf, endOf, killAt, killDuring, type NodeStep, type Timeline} from '../trace/timeline.ts'

const OCCURRENCES_MAX = 8

/** Returns the same crash at the corresponding moments of another run, the most similar first. */
export function crashesLike(state: CrashState, run: Timeline): CrashState[] {
  return killsLike(state, run).flatMap(kill => (state.losses.size > 0 ? (withSameLoss(state, kill) ?? []) : kill))
}

function killsLike(state: CrashState, run: Timeline): CrashState[] {
  const {timeline, node, atMs} = state
  if (atMs >= timeline.endedAtMs) return [endOf(run, node)]
  const cut = cutOf(state, node)
  const step = timeline.ownSteps(node, cut).at(-1)
  if (!step) return []
  const isDuringStep = cut > timeline.disk(node).cutAt(atMs)
  const acknowledgedBy = (of: Timeline, {step: last}: NodeStep, untilMs: number): number | undefined =>
    of.acknowledgements().findLast(one => one.atMs > last.operation.endedMs && one.atMs <= untilMs)?.atMs
  const hasAcknowledged = acknowledgedBy(timeline, {node, step}, atMs) !== undefined
  const similar = occurrencesLike(timeline, {node, step}, run).slice(0, OCCURRENCES_MAX)
  return similar.map(at => {
    if (isDuringStep) return killDuring(run, at)
    const acknowledgedMs = hasAcknowledged ? acknowledgedBy(run, at, momentAfter(run, at).atMs) : undefined
    return killAt(run, node, acknowledgedMs ?? at.step.operation.endedMs)
  })
}

/** The power loss at another moment that loses changes of the same sites. */
function withSameLoss(state: CrashState, kill: CrashState): CrashState | undefined {
  const {variant, losses} = state
  const sites = new Set(lostSteps(state).map(({step}) => step.site))
  for (const one of variant ? variantsLike(variant, [...sites]) : []) {
    const whole = withPowerLoss(kill, one, losses.keys())
    const same = whole && keeping(whole, ({step}) => !sites.has(step.site))
    if (same && same.losses.size > 0) return same
  }
  return undefined
}

/** A shorter run may lack the earlier operation that was lost, and a shorter write may lack the page. */
function variantsLike(variant: Variant, sites: readonly string[]): Variant[] {
  const ofSites = sites.map((site): Variant => ({loses: 'site', site, fileSystem: variant.fileSystem}))
  if (!('nth' in variant)) return [variant, ...ofSites]
  const {part} = variant
  const ofFirstParts = [1, 0].map(index => ({...variant, nth: 0, part: part && {...part, index}}))
  return [variant, {...variant, nth: 0}, ...ofFirstParts, ...ofSites]
}

/**
 * Returns the operations of the same site in another run, the most similar first: the same one of the same request,
 * and then those between the same sites.
 */
export function occurrencesLike(original: Timeline, at: NodeStep, run: Timeline): NodeStep[] {
  const {node, step} = at
  const ofSite = (timeline: Timeline): NodeStep[] => timeline.callsAt(node, step.site).map(one => ({node, step: one}))
  const request = original.requestNumberOf?.(step)
  const ofRequest = (timeline: Timeline): NodeStep[] =>
    request === undefined ? [] : ofSite(timeline).filter(one => timeline.requestNumberOf?.(one.step) === request)
  const sameIn = (select: (timeline: Timeline) => NodeStep[]): NodeStep | undefined =>
    select(run)[select(original).findIndex(one => one.step.operation === step.operation)]

  const neighbours = neighboursOf(original, at)
  const likeness = (one: NodeStep): number =>
    neighboursOf(run, one).filter((site, side) => site === neighbours[side]).length
  const similar = ofSite(run)
    .reverse()
    .sort((a, b) => likeness(b) - likeness(a))
  const same = sameIn(ofRequest) ?? (Boolean(original.origin) === Boolean(run.origin) ? sameIn(ofSite) : undefined)
  return same ? [same, ...similar.filter(one => one.step !== same.step)] : similar
}
