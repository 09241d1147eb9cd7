// A new server joins the meta group by itself, once it has a route. The requests here need the system account.
import type {Membership, MembershipCall} from '../api.ts'
import {ACCOUNT, serverName, streamOf, systemUser, tagExcluding} from './names.ts'
import {metaPeers} from './state.ts'

const CONNECT_MS = 5_000
/** The meta leader responds at once, and without one nothing does. */
const REQUEST_MS = 3_000
const NOT_MEMBER = 10_044

export const membership: Membership<'http'> = {
  list: async ({via, signal}) => [via.id, ...(await metaPeers(via.listen.http, signal))],
  remove: (node, call) => request(call, 'SERVER.REMOVE', {peer: serverName(node.number), peer_id: node.id}, NOT_MEMBER),
  // The tags select the new peer for this move only.
  move({from, to, ...log}, call) {
    const tags = call.via.members.flatMap(({number}) => (number === to.number ? [] : tagExcluding(number)))
    return request(call, `ACCOUNT.STREAM.MOVE.${ACCOUNT}.${streamOf(log)}`, {server: serverName(from.number), tags})
  },
}

/** `alreadyDone`: the error code that counts as success. */
async function request({via}: MembershipCall<'http'>, api: string, body: object, alreadyDone?: number): Promise<void> {
  const {connect} = await import('@nats-io/transport-node')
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
