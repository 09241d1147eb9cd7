import {splitGroupName} from '../../base/ids.ts'
import {type EngineNode, isOlder, type Transfer} from '../api.ts'
import {releaseOfProgram} from '../go-program.ts'
import {META_GROUP, serverName, streamOf} from './names.ts'
import {NATS_SERVER} from './program.ts'
import {metaState, streamReplicas} from './state.ts'
import {apiRequest, systemRequest} from './system-client.ts'

/** A server passes the request on to the leader, so it is sent only to a server that leads. */
export async function transferLeadership(
  node: EngineNode<'http'>,
  {to, group = '', signal}: Transfer<'http'>,
): Promise<void> {
  const log = splitGroupName(group)
  const state =
    log.topic === META_GROUP
      ? await metaState(node.listen.http, signal)
      : (await streamReplicas(node, signal)).find(one => streamOf(one) === streamOf(log))?.raft
  if (state?.role !== 'leader') throw new Error('not the leader')
  // Earlier releases choose the successor themselves.
  const takesSuccessor = to && !isOlder(releaseOfProgram(NATS_SERVER, node.options), '2.11')
  const body = takesSuccessor ? {placement: {preferred: serverName(to.number)}} : undefined
  if (log.topic === META_GROUP) await systemRequest({via: node, signal}, 'META.LEADER.STEPDOWN', body)
  else await apiRequest(node, `STREAM.LEADER.STEPDOWN.${streamOf(log)}`, body)
}
