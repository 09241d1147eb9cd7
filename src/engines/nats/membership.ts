// A new server joins the meta group by itself, once it has a route. The requests here need the system account.
import type {Membership} from '../api.ts'
import {ACCOUNT, serverName, streamOf, tagExcluding} from './names.ts'
import {metaPeers} from './state.ts'
import type {systemRequest} from './system-client.ts'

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

/** The client library is loaded only when it is used. */
const request: typeof systemRequest = async (...args) => (await import('./system-client.ts')).systemRequest(...args)
