import {within} from '../../base/io/node/within.ts'
import type {EngineNode, Transfer} from '../api.ts'
import {call} from './http.ts'
import {memberNames} from './membership.ts'
import {raftState} from './state.ts'

export const METADATA_GROUP = 'etcd/0'
const ELECTION_MS = 5_000
/** etcd refuses a transfer at once, but confirms it only after the election (`MoveLeader` in server.go). */
const REFUSAL_MS = 50

export async function transferLeadership(node: EngineNode, {to, group, signal}: Transfer): Promise<void> {
  if (group !== METADATA_GROUP) throw new Error(`etcd has only the group ${METADATA_GROUP}`)
  const [names, {role}] = await Promise.all([memberNames(node, signal), raftState(node, {signal})])
  if (role !== 'leader') throw new Error('not the leader')
  const [id] = [...names].find(([, name]) => name === to?.id) ?? []
  if (id === undefined) throw new Error(`${to?.id} is not a member`)
  // The request stays open, because an abort could arrive before etcd has begun the transfer.
  const body = {targetID: BigInt(`0x${id}`).toString()}
  const done = call(node.listen.client, 'maintenance/transfer-leadership', body, AbortSignal.timeout(ELECTION_MS))
  done.catch(() => undefined)
  await within(done, REFUSAL_MS)
}
