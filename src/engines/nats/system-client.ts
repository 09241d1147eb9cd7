// JetStream API requests of the supervisor, each on a connection of its own.
import {connect} from '@nats-io/transport-node'
import type {EngineNode, MembershipCall} from '../api.ts'
import {systemUser} from './names.ts'

const CONNECT_MS = 5_000
/** The meta leader responds at once, and without one nothing does. */
const REQUEST_MS = 3_000

/** A request that needs the system account. `alreadyDone`: the error code that counts as success. */
export function systemRequest(
  {via}: MembershipCall<'http'>,
  api: string,
  body?: object,
  alreadyDone?: number,
): Promise<void> {
  const {user, password: pass} = systemUser(via.clusterId)
  return apiRequest(via, api, body, {login: {user, pass}, alreadyDone})
}

export async function apiRequest(
  via: EngineNode<'http'>,
  api: string,
  body?: object,
  {login, alreadyDone}: {login?: {user: string; pass: string}; alreadyDone?: number} = {},
): Promise<void> {
  const servers = `${via.listen.client}`
  const connection = await connect({name: 'chronik', servers, ...login, reconnect: false, timeout: CONNECT_MS})
  try {
    const response = await connection.request(`$JS.API.${api}`, body ? JSON.stringify(body) : '', {timeout: REQUEST_MS})
    const {error} = response.json<{error?: {err_code: number; description: string}}>()
    if (error && error.err_code !== alreadyDone) throw new Error(`${api}: ${error.description} (${error.err_code})`)
  } finally {
    await connection.close()
  }
}
