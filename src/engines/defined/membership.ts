// Implements the supervisor's interfaces for a definition's `membership`, `reconfiguration` and `transferLeadership`.

import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {type NodeId, splitGroupName} from '../../base/ids.ts'
import type {Member, Membership, MembershipCall, Reconfiguration} from '../api.ts'
import type {EngineCluster, EngineMembership, EngineReconfiguration, EngineTransfer} from '../engine.ts'
import type {Definition} from './definition.ts'
import {nodeOf, numberOf} from './node.ts'
import {request} from './request.ts'

const REQUEST_MS = 15_000
/** An isolated leader may not respond at all, and the next fault must not wait for it. */
const TRANSFER_MS = 1_000

type Caller = <T>(via: NodeConfig, send: (call: MembershipCall<string>) => T | Promise<T>) => Promise<T>

function callerOf(definition: Definition, cluster: EngineCluster): Caller {
  return (to, send) => request({definition, cluster, withinMs: REQUEST_MS}, to, (via, {signal}) => send({via, signal}))
}

function member({via}: MembershipCall<string>, node: NodeId): Member<string> {
  return via.members.find(({number}) => number === node) as Member<string>
}

export function transferOf(definition: Definition, cluster: EngineCluster): EngineTransfer {
  return (from, {to, group}) =>
    request({definition, cluster, withinMs: TRANSFER_MS}, from, (via, {signal}) =>
      definition.transferLeadership?.(via, {to: member({via, signal}, to), group, signal}),
    )
}

export function membershipOf(
  definition: Definition,
  {add, list, move, remove, staticQuorum = false}: Membership<string>,
  cluster: EngineCluster,
): EngineMembership {
  const send = callerOf(definition, cluster)
  return {
    staticQuorum,
    list: async via => (await send(via, list)).flatMap(id => numberOf(definition, id) ?? []),
    add: add && ((via, node) => send(via, call => add(member(call, node), call))),
    remove: (via, node) => send(via, call => remove(member(call, node), call)),
    move:
      move &&
      ((via, {group, from, to}) =>
        send(via, call => move({...splitGroupName(group), from: member(call, from), to: member(call, to)}, call))),
  }
}

export function reconfigurationOf(
  definition: Definition,
  {admit, prepareRebuild, retire, updatePeers}: Reconfiguration<string>,
  cluster: EngineCluster,
): EngineReconfiguration {
  const send = callerOf(definition, cluster)
  return {
    updatePeers: node => send(node, ({via, signal}) => updatePeers(via, {signal})),
    transferLeadership: node => send(node, ({via, signal}) => definition.transferLeadership?.(via, {signal})),
    admit: (via, node) => send(via, call => admit(member(call, node), call)),
    retire: (via, node, {returns}) => send(via, call => retire(member(call, node), {...call, returns})),
    prepareRebuild: (node, replicas) => prepareRebuild(nodeOf(definition, node, cluster), replicas),
  }
}
