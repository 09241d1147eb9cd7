import {httpRequest} from '../http.ts'
import type {Schema} from './schema.ts'

const SUBJECT_NOT_FOUND = 40401
const TIMEOUT_MS = 15_000

interface Response {
  id?: number
  schema?: string
  error_code?: number
  problem: string
}

/** The id of a schema under the subject `TOPIC-value`. Creates a missing subject, but changes no existing one. */
export async function registeredId(
  registry: string,
  topic: string,
  schemaType: Schema['type'],
  schema: string,
): Promise<number> {
  const subject = `subjects/${topic}-value`
  let found = await ask(registry, subject, {schema, schemaType})
  if (found.error_code === SUBJECT_NOT_FOUND) found = await ask(registry, `${subject}/versions`, {schema, schemaType})
  if (typeof found.id !== 'number') throw new Error(found.problem)
  return found.id
}

export async function registeredSchema(registry: string, id: number): Promise<string> {
  const {schema, problem} = await ask(registry, `schemas/ids/${id}`)
  if (typeof schema !== 'string') throw new Error(problem)
  return schema
}

async function ask(registry: string, path: string, body?: object): Promise<Response> {
  const url = `${registry.replace(/\/+$/, '')}/${path}`
  const headers = {'content-type': 'application/vnd.schemaregistry.v1+json'}
  const {status, text} = await httpRequest(url, JSON.stringify(body), headers, AbortSignal.timeout(TIMEOUT_MS))
  const problem = `the registry responded with ${status} for ${path}: ${text.slice(0, 200)}`
  try {
    return {...JSON.parse(text), problem}
  } catch {
    return {problem}
  }
}
