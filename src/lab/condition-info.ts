import type {Condition} from './api.ts'
import type {WhyImpossible} from './wait-limits.ts'

/** What chronik knows about the conditions that it hands to labs, such as `node.caughtUp`. */
export interface ConditionInfo {
  /** Follows the words "waiting for": `n2 to catch up`. */
  awaited?: string
  whyImpossible?: WhyImpossible
}

export function described<T>(condition: Condition<T>, info: ConditionInfo): Condition<T> & ConditionInfo {
  return Object.assign(condition, info)
}
