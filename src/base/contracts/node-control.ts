import type {ErrorShape} from '../errors.ts'
import type {NodeId} from '../ids.ts'
import type {InsideRequest} from './inside.ts'
import type {NodeConfig} from './node-config.ts'
import type {GroupChange} from './node-state.ts'

/**
 * Requests to a node's control socket: JSON lines over a unix socket (0600), at most 1 MiB each. `state` has one
 * response. The response to `watch` is the state, followed by a `change` line for every change.
 */
export type NodeRequest = {id: number} & (
  | {call: 'state'}
  | {call: 'watch'}
  | {call: 'stop'}
  | InsideRequest
  | MembersRequest
)

/**
 * Requests that change the membership of a cluster.
 * - `hand-over`: the node transfers all its leaderships. It responds when that is done, or after two election
 *   timeouts.
 * - `peers`: the new list of the other nodes.
 * - `admit`, `retire`: the leader writes them to the metadata (formats/metadata-command). The node responds when it
 *   has applied the command. The groups change their configurations afterwards.
 */
export type MembersRequest =
  /** Without `group` and `to`, the node transfers all its leaderships, and responds when that is done. */
  | {call: 'hand-over'; group?: string; to?: NodeId}
  | {call: 'peers'; peers: NodeConfig['peers']}
  | {call: 'admit'; node: NodeId; directoryId: string}
  | {call: 'retire'; node: NodeId; returns: boolean; directoryId: string}

export type NodeReply = {id: number; ok: unknown} | {id: number; error: ErrorShape} | {change: GroupChange}
