import type {BrokerId, EngineNode, Membership} from '../api.ts'
import {call, request} from './http.ts'

export const membership: Membership = {
  list: async ({via, signal}) => [...(await memberNames(via, signal)).values()],
  add: (node, {via, signal}) =>
    call(via.listen.client, 'cluster/member/add', {peerURLs: [`http://${node.advertise.peer}`]}, signal),
  async remove(node, {via, signal}) {
    for (const [id, name] of await memberNames(via, signal))
      if (name === node.id)
        await call(via.listen.client, 'cluster/member/remove', {ID: BigInt(`0x${id}`).toString()}, signal)
  },
}

/** The members that a node knows, by their ids in hex. The peer port lists them without a quorum. */
export async function memberNames(node: EngineNode, signal: AbortSignal): Promise<Map<string, BrokerId>> {
  const text = await request(node.listen.peer, '/members', signal)
  // The ids have 64 bits.
  const listed: Array<{id: string; peerURLs: string[]}> = JSON.parse(text.replace(/"id":(\d+)/g, '"id":"$1"')) ?? []
  const names = new Map<string, BrokerId>()
  for (const {id, peerURLs} of listed) {
    // etcd learns the name of an added member only when that has started.
    const member = node.members.find(({advertise}) => peerURLs.includes(`http://${advertise.peer}`))
    if (member) names.set(BigInt(id).toString(16), member.id)
  }
  return names
}
