import {post} from '../http.ts'
import type {Schema} from './schema.ts'

const SUBJECT_NOT_FOUND = 40401
const TIMEOUT_MS = 15_000

/** The id of a schema under the subject `TOPIC-value`. Creates a missing subject, but changes no existing one. */
export async function registeredId(
  registry: string,
  topic: string,
  schemaType: Schema['type'],
  schema: string,
): Promise<number> {
  const subject = `${registry.replace(/\/+$/, '')}/subjects/${topic}-value`
  const ask = async (url: string): Promise<{id?: number; error_code?: number; problem: string}> => {
    const headers = {'content-type': 'application/vnd.schemaregistry.v1+json'}
    const {status, text} = await post(
      url,
      JSON.stringify({schema, schemaType}),
      headers,
      AbortSignal.timeout(TIMEOUT_MS),
    )
    const problem = `the registry responded with ${status} for ${topic}-value: ${text.slice(0, 200)}`
    try {
      return {...JSON.parse(text), problem}
    } catch {
      return {problem}
    }
  }
  let found = await ask(subject)
  if (found.error_code === SUBJECT_NOT_FOUND) found = await ask(`${subject}/versions`)
  if (typeof found.id !== 'number') throw new Error(found.problem)
  return found.id
}
