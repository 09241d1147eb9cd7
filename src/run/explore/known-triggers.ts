// Keeps a known bug from ending every run, or from hiding other bugs behind its symptom.
import {oneOf, type Random} from '../../base/random.ts'
import {type Feature, featuresOf, kindOfFeature, withoutFeatures} from './features.ts'
import type {TestCase} from './test-case.ts'

/** For each list of needs that the test case has, it leaves out one of the narrowest. The `fixed` features stay. */
export function withoutTriggers(
  drawn: TestCase,
  triggers: ReadonlyArray<readonly Feature[]>,
  fixed: readonly Feature[],
  random: Random,
): TestCase {
  let testCase = drawn
  for (const needs of triggers) {
    const features = featuresOf(testCase)
    const optional = needs.filter(need => !fixed.includes(need))
    if (optional.length === 0 || !needs.every(need => features.includes(need))) continue
    const narrowest = optional.filter(need => kindOfFeature(need) === kindOfFeature(optional[0]))
    const simpler = withoutFeatures(testCase, [oneOf(random, narrowest)])
    if (simpler.incidents.length > 0) testCase = simpler
  }
  return testCase
}
