import type {Rejected} from '../calls/definition.ts'
import {brief, fieldsOf, IncompleteResult} from '../clients/guarded-client.ts'

export function rejectionIn(result: unknown): Rejected | undefined {
  const {rejected} = fieldsOf(result)
  return typeof rejected === 'string' ? {rejected} : undefined
}

/** Throws a rejection, for a call that is retried whatever its outcome. */
export function accepted<Result>(result: Result | Rejected): Result {
  const rejection = rejectionIn(result)
  if (rejection) throw new IncompleteResult(`rejected: ${brief(rejection.rejected)}`)
  return result as Result
}
