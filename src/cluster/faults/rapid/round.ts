// Draws the steps of rapid faults. They read no message: they change who can reach whom about as often as the nodes
// can elect a leader. Many mistakes need several steps of one kind in a row, so a round is a series of patterns.
import {type Random, shuffled} from '../../../base/random.ts'
import {bridges} from './bridge.ts'
import {isolationsUnderLoad, isolationsWithoutCommits} from './isolations.ts'
import {mixedFaults} from './mixed.ts'
import type {Pattern, RapidSituation, RapidStep} from './step.ts'

const PATTERNS: readonly Pattern[] = [isolationsUnderLoad, isolationsWithoutCommits, mixedFaults, bridges]

/**
 * Has each pattern once. A short run ends within its first round, so that begins with the patterns that change the
 * leader most often. A seed gives the same kinds of step in the same order, whichever nodes lead.
 */
export function* drawRound(situation: () => RapidSituation, random: Random, isFirst = false): Iterable<RapidStep> {
  for (const pattern of isFirst ? PATTERNS : shuffled(random, PATTERNS)) yield* pattern(situation, random)
}
