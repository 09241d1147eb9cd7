// Implements the supervisor's `EngineMembership` for the `membership` of a definition.

import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {type NodeId, splitGroupName} from '../../base/ids.ts'
import {within} from '../../base/io/node/within.ts'
import type {Member, Membership, MembershipCall} from '../api.ts'
import type {EngineCluster, EngineMembership} from '../engine.ts'
import type {Definition} from './definition.ts'
import {nodeOf, numberOf} from './node.ts'

const REQUEST_MS = 15_000

export function membershipOf(
  definition: Definition,
  {add, list, move, remove, staticQuorum = false}: Membership<string>,
  cluster: EngineCluster,
): EngineMembership {
  async function request<T>(via: NodeConfig, send: (call: MembershipCall<string>) => T | Promise<T>): Promise<T> {
    const abort = new AbortController()
    const call = {via: nodeOf(definition, via, cluster), signal: abort.signal}
    const sent = async (): Promise<{result: T}> => ({result: await send(call)})
    const done = await within(sent(), REQUEST_MS)
    if (done) return done.result
    abort.abort()
    throw new Error(`n${via.node} did not respond within ${REQUEST_MS / 1_000} s`)
  }
  const member = ({via}: MembershipCall<string>, node: NodeId): Member<string> =>
    via.members.find(({number}) => number === node) as Member<string>
  return {
    staticQuorum,
    list: async via => (await request(via, list)).flatMap(id => numberOf(definition, id) ?? []),
    add: add && ((via, node) => request(via, call => add(member(call, node), call))),
    remove: (via, node) => request(via, call => remove(member(call, node), call)),
    move:
      move &&
      ((via, {group, from, to}) =>
        request(via, call => move({...splitGroupName(group), from: member(call, from), to: member(call, to)}, call))),
  }
}
