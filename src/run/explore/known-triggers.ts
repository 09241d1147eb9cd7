// Keeps a known bug from ending every run, or from hiding other bugs behind its symptom.
import {chance, oneOf, type Random} from '../../base/random.ts'
import {type Feature, featuresOf, kindOfFeature, withoutFeatures} from './features.ts'
import type {Symptom} from './symptoms.ts'
import type {TestCase} from './test-case.ts'

/** A client's anomaly does not end its run, and other bugs may need the same calls. So it stays in some runs. */
const STAYS_IN_SHARE = 0.4

export interface KnownTrigger {
  needs: readonly Feature[]
  kind: Symptom['kind']
}

/** For each finding whose needs the test case has, it leaves out one of the narrowest. The `fixed` features stay. */
export function withoutTriggers(
  drawn: TestCase,
  triggers: readonly KnownTrigger[],
  fixed: readonly Feature[],
  random: Random,
): TestCase {
  let testCase = drawn
  for (const {needs, kind} of triggers) {
    const features = featuresOf(testCase)
    const optional = needs.filter(need => !fixed.includes(need))
    if (optional.length === 0 || !needs.every(need => features.includes(need))) continue
    if (kind === 'client' && chance(random, STAYS_IN_SHARE)) continue
    const narrowest = optional.filter(need => kindOfFeature(need) === kindOfFeature(optional[0]))
    const simpler = withoutFeatures(testCase, [oneOf(random, narrowest)])
    if (simpler.incidents.length > 0) testCase = simpler
  }
  return testCase
}
