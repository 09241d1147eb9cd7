// Which features the runs of a search have had, which they have not, and what the engine would need for the others.
import {type Need, unmetNeed} from '../../base/contracts/capabilities.ts'
import {RAPID_PATTERNS} from '../../base/contracts/rapid-faults.ts'
import {BUILT_IN_WORKLOAD_NAMES} from '../../base/contracts/workload-names.ts'
import {count} from '../../base/plural.ts'
import {FAULTS} from '../../cluster/faults/catalogue.ts'
import {PATTERNS} from '../../lab/rapid/patterns/round.ts'
import type {ReachRow} from '../../report/report.ts'
import {mergedRows, remedyOf} from '../batch/reach.ts'
import type {Coverage} from './coverage.ts'
import {needsLossyDisks} from './fault-kinds.ts'
import {type Feature, featureWords} from './features.ts'
import type {SearchSpace} from './space.ts'

const NOT_DRAWN = 'never drawn in a run with a verdict'
const NO_CLIENT = 'the engine file needs `workloads` for these, or `generatedCalls`'

interface Candidate {
  feature: Feature
  /** Why no run can have it. Undefined: it may be drawn. */
  whyNot?: string
}

export function featureRows(space: SearchSpace, coverage: Coverage, hasEngineFile: boolean): ReachRow[] {
  const whyLacked = (needs: readonly Need[] = []): string | undefined => {
    const unmet = unmetNeed(space.lacks, needs)
    return unmet && (remedyOf(unmet, hasEngineFile) ?? unmet.reason)
  }
  const candidates = [...faultsOf(space, whyLacked), ...callsOf(space, hasEngineFile), ...settingsOf(space)]
  const rows = candidates.map(({feature, whyNot}): ReachRow => {
    const isReached = coverage.features.has(feature)
    return {of: 'explore', isReached, what: featureWords([feature]), why: isReached ? undefined : (whyNot ?? NOT_DRAWN)}
  })
  const sizes = [...new Set([...coverage.sizes, ...space.otherSizes.flatMap(({drawnNodes}) => drawnNodes ?? [])])]
  const ofSizes = sizes.sort().map((size): ReachRow => {
    const isReached = coverage.sizes.has(size)
    return {of: 'explore', isReached, what: [count(size, 'node')], why: isReached ? undefined : NOT_DRAWN}
  })
  return mergedRows([...ofSizes, ...rows].sort((a, b) => Number(b.isReached) - Number(a.isReached)))
}

type WhyLacked = (needs?: readonly Need[]) => string | undefined

/** Those that the engine does not promise to survive are drawn only on request, and are not listed. */
function faultsOf(space: SearchSpace, whyLacked: WhyLacked): Candidate[] {
  const types = FAULTS.flatMap(({hitsSeveral, isPromised, name, needs}): Candidate | [] => {
    // A feature does not say how many nodes a fault has hit.
    if (hitsSeveral) return []
    if (space.faults.includes(name)) return {feature: `fault ${name}`}
    const whyNot = isPromised && !needsLossyDisks(name, space.has) ? whyLacked(needs) : undefined
    return whyNot === undefined ? [] : {feature: `fault ${name}`, whyNot}
  })
  const patterns = RAPID_PATTERNS.map((name): Candidate => {
    const {needs} = PATTERNS[name]
    const whyNot = whyLacked(needs && [needs]) ?? 'it needs `rules.rejoinsAfterWipe`'
    return {feature: `fault rapid.${name}`, whyNot: space.rapidPatterns.includes(name) ? undefined : whyNot}
  })
  return space.hasRapidRuns ? [...types, ...patterns] : types
}

/** A built-in engine has each workload that fits its broker. */
function callsOf(space: SearchSpace, hasEngineFile: boolean): Candidate[] {
  return BUILT_IN_WORKLOAD_NAMES.flatMap((name): Candidate[] => {
    if (!space.has(name)) return hasEngineFile ? [{feature: `workload ${name}`, whyNot: NO_CLIENT}] : []
    const calls = space.callsOf(name).map((call): Candidate => ({feature: `call ${name}.${call}`}))
    return calls.length > 0 ? calls : [{feature: `workload ${name}`}]
  })
}

function settingsOf({brokerSettings}: SearchSpace): Candidate[] {
  return Object.keys(brokerSettings).map(name => ({feature: `setting ${name}`}))
}
