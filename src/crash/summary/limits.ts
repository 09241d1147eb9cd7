// What the verdict of a search does not cover.
import type {Limit} from '../../contracts/limits.ts'
import type {SearchState} from '../search-state.ts'
import {sensitivityLimits} from '../sensitivity/verdict.ts'

export function limitsOfSearch({plan, results, traces}: SearchState): Limit[] {
  const ofTraces = traces.limits.filter(({id}) => id !== 'sampled-keys' || plan.checks.samples)
  if (!plan.work.coversProgram) return ofTraces
  const limits = [...sensitivityLimits(results.sensitivity), ...ofTraces]
  if (traces.absent.length > 0)
    limits.push({
      id: 'untraced-operations',
      what: 'operations that no trace had',
      why: `No trace had ${traces.absent.join('; ')}.`,
    })
  return limits
}
