import type {CallOf} from '../calls/definition.ts'
import type {MembershipCalls, ReplicaSet} from './client.ts'

export type Call = CallOf<MembershipCalls>
export type Change = CallOf<MembershipCalls, 'create' | 'assign' | 'scale' | 'replace'>

export function isChange(call: Call): call is Change {
  return call.f === 'create' || call.f === 'assign' || call.f === 'scale' || call.f === 'replace'
}

/** Does the broker report this change complete? */
export function isReached({f, request}: Change, seen: ReplicaSet | null | undefined): boolean {
  if (!seen || seen.isChanging) return false
  const {replicas} = seen
  if (f === 'replace') return !replicas.includes(request.node)
  if (f !== 'assign') return replicas.length === request.replicas
  return replicas.length === request.nodes.length && request.nodes.every(node => replicas.includes(node))
}
