// JetStream API requests that need the system account.
import {connect} from '@nats-io/transport-node'
import type {MembershipCall} from '../api.ts'
import {systemUser} from './names.ts'

const CONNECT_MS = 5_000
/** The meta leader responds at once, and without one nothing does. */
const REQUEST_MS = 3_000

/** `alreadyDone`: the error code that counts as success. */
export async function systemRequest(
  {via}: MembershipCall<'http'>,
  api: string,
  body: object,
  alreadyDone?: number,
): Promise<void> {
  const {user, password: pass} = systemUser(via.clusterId)
  const servers = `${via.listen.client}`
  const connection = await connect({name: 'chronik', servers, user, pass, reconnect: false, timeout: CONNECT_MS})
  try {
    const response = await connection.request(`$JS.API.${api}`, JSON.stringify(body), {timeout: REQUEST_MS})
    const {error} = response.json<{error?: {err_code: number; description: string}}>()
    if (error && error.err_code !== alreadyDone) throw new Error(`${api}: ${error.description} (${error.err_code})`)
  } finally {
    await connection.close()
  }
}
