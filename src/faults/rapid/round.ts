// Draws the steps of rapid faults. They read no message: they change who can reach whom about as often as the nodes
// can elect a leader. Many mistakes need several steps of one kind in a row, so a round is a series of patterns.
import {type Random, shuffled} from '../../base/random.ts'
import {bridges} from './bridge.ts'
import {isolationsUnderLoad, isolationsWithoutCommits} from './isolations.ts'
import {mixedFaults} from './mixed.ts'
import type {Pattern, RapidSituation, RapidStep} from './step.ts'

const PATTERNS: readonly Pattern[] = [isolationsUnderLoad, isolationsWithoutCommits, bridges, mixedFaults]

/** Has each pattern once. A seed gives the same kinds of step in the same order, whichever nodes lead. */
export function* drawRound(situation: () => RapidSituation, random: Random): Iterable<RapidStep> {
  for (const pattern of shuffled(random, PATTERNS)) yield* pattern(situation, random)
}
