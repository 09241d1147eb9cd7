// Draws the steps of rapid faults. They read no message: they change who can reach whom about as often as the nodes
// can elect a leader. Many mistakes need several steps of one kind in a row, so a round is a series of patterns.
import type {Need} from '../../../base/contracts/capabilities.ts'
import type {EngineRules} from '../../../base/contracts/engine.ts'
import {RAPID_PATTERNS, type RapidPattern} from '../../../base/contracts/rapid-faults.ts'
import {type Random, shuffled} from '../../../base/random.ts'
import {bridges} from './bridge.ts'
import {clocksSetBack, deposedLeaders, pausedLeaders} from './deposed-leaders.ts'
import {isolationsUnderLoad, isolationsWithoutCommits} from './isolations.ts'
import {additionsAndRemovals, replacementWithElection, replacementWithLateResponses, wipedFollower} from './members.ts'
import {mixedFaults} from './mixed.ts'
import type {Pattern} from './step.ts'
import {requiredTransfers, transfersWhileIsolated} from './transfers.ts'

interface PatternKind {
  needs?: Need
  /** It changes the nodes or their disks, so it needs a temporary cluster. */
  changesNodes?: boolean
  /** This part overlaps with those of the other patterns, in the first incident of a round. */
  overlapping?: Pattern
  /** Each of these parts is an incident of its own, so it begins on a recovered cluster. */
  separate?: readonly Pattern[]
}

export const PATTERNS: Readonly<Record<RapidPattern, PatternKind>> = {
  isolations: {overlapping: isolationsUnderLoad},
  'uncommitted-entries': {overlapping: isolationsWithoutCommits},
  mixed: {overlapping: mixedFaults},
  bridges: {overlapping: bridges},
  'deposed-leaders': {overlapping: deposedLeaders},
  replacements: {
    needs: 'members',
    changesNodes: true,
    separate: [replacementWithLateResponses, replacementWithElection],
  },
  additions: {needs: 'members', changesNodes: true, separate: [additionsAndRemovals]},
  transfers: {needs: 'transfer', overlapping: transfersWhileIsolated, separate: [requiredTransfers]},
  clocks: {needs: 'clock', overlapping: clocksSetBack},
  pauses: {overlapping: pausedLeaders},
  wipes: {needs: 'raft-state', changesNodes: true, separate: [wipedFollower]},
}

export interface RoundPart {
  name: RapidPattern
  draw: Pattern
}

/** The patterns that a cluster supports. Raft does not promise to survive a wiped disk, so the engine has to. */
export function supportedPatterns(
  has: (need: Need) => boolean,
  {rejoinsAfterWipe}: Pick<EngineRules, 'rejoinsAfterWipe'>,
): RapidPattern[] {
  return RAPID_PATTERNS.filter(name => {
    const {needs} = PATTERNS[name]
    return (needs === undefined || has(needs)) && (name !== 'wipes' || rejoinsAfterWipe === true)
  })
}

/**
 * The incidents of a round, which has each pattern once. A short run ends within its first round, so that begins with
 * the patterns that change the leader most often. A seed gives the same kinds of step in the same order, whichever
 * nodes lead.
 */
export function drawRound(names: readonly RapidPattern[], random: Random, isFirst = false): RoundPart[][] {
  const ordered = isFirst ? RAPID_PATTERNS.filter(name => names.includes(name)) : shuffled(random, names)
  const overlapping = ordered.flatMap(name => {
    const draw = PATTERNS[name].overlapping
    return draw ? {name, draw} : []
  })
  const separate = ordered.flatMap(name => PATTERNS[name].separate?.map(draw => [{name, draw}]) ?? [])
  return [overlapping, ...separate]
}
