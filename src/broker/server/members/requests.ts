import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import type {MembersRequest} from '../../../base/contracts/node-control.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {Groups} from '../group/groups.ts'
import type {MetadataMachine, NewCommand} from '../metadata/machine.ts'
import type {Peers} from '../peers/peers.ts'

/** How long the metadata may take to accept a change of the members. */
const WITHIN_MS = 10_000

/** Executes the lab's membership requests from the control socket. Rejects if the metadata does not accept them. */
export async function changeMembers(
  request: MembersRequest,
  node: {config: NodeConfig; groups: Groups; machine: MetadataMachine; peers: Peers},
): Promise<unknown> {
  const {config, groups, machine, peers} = node
  if (request.call === 'peers') {
    config.peers = request.peers
    peers.changed()
    groups.peers(config.peers.map(p => p.node))
    return {}
  }
  if (request.call === 'hand-over') {
    await groups.handOver()
    return {}
  }
  const command: NewCommand =
    request.call === 'admit'
      ? {do: 'admit-broker', node: request.node, directoryId: request.directoryId}
      : {do: 'retire-broker', node: request.node, returns: request.returns, directoryId: request.directoryId}
  const applied = await machine.propose(command, WITHIN_MS)
  if (applied?.done) return {}
  const why = applied ? `refused (${applied.why})` : 'the metadata group did not commit it in time'
  const reason = applied ? 'refused' : 'not committed'
  throw new ChronikError('CHRONIK_MEMBERS', EXIT.labState, `${request.call} n${request.node}: ${why}.`, {reason})
}
