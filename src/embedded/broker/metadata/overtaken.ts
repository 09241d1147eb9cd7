import {KafkaError} from '../../../formats/kafka/errors.ts'
import type {Refusal} from '../backend.ts'

/** How often a change is computed anew because another one came first. */
export const TRIES = 10

/** The metadata has refused a change because another one came first, which this node knows now. */
export const OVERTAKEN = Symbol('overtaken')
export type Attempt<R = Refusal> = Promise<R | typeof OVERTAKEN>

/** Computes a change anew as long as others are committed before it. `what` is changed: `topic orders`. */
export async function untilNotOvertaken<R extends Refusal>(
  what: string,
  attempt: () => Attempt<R>,
): Promise<R | Refusal> {
  for (let n = 0; n < TRIES; n++) {
    const response = await attempt()
    if (response !== OVERTAKEN) return response
  }
  return {error: KafkaError.REQUEST_TIMED_OUT, message: `others change ${what} all the time`}
}
