import {KafkaError} from '../../../protocol/kafka/errors.ts'
import type {Refusal} from '../backend.ts'

/** How often a change is recomputed after a conflict. */
export const TRIES = 10

/** The metadata rejected a change because of a concurrent one, which this node has now applied. */
export const CONFLICT = Symbol('overtaken')
export type Attempt<R = Refusal> = Promise<R | typeof CONFLICT>

/** Recomputes a change for as long as concurrent ones are committed first. `what` names its subject: `topic orders`. */
export async function retryOnConflict<R extends Refusal>(
  what: string,
  attempt: () => Attempt<R>,
): Promise<R | Refusal> {
  for (let n = 0; n < TRIES; n++) {
    const response = await attempt()
    if (response !== CONFLICT) return response
  }
  return {error: KafkaError.REQUEST_TIMED_OUT, message: `others change ${what} all the time`}
}
