// Translates what the agent reports.
import {connect} from 'node:net'
import {json} from 'node:stream/consumers'
import type {BrokerId, EngineNode, PartitionReplica, RaftState, Role} from '../api.ts'
import {METADATA_GROUP, partitionOf} from './names.ts'

/** A node's member of one Raft group. */
export interface RaMember extends Required<Omit<RaftState, 'role' | 'leader' | 'vote'>> {
  name: string
  /** Read just before and just after the other fields. */
  states: [string, string]
  leader: string | null
  replicas: string[]
  /** The replicas that this node has a connection to, and itself. */
  connected: string[]
  /** Ready or unacknowledged. */
  messages: number
}

interface AgentReport {
  isRunning: boolean
  members: RaMember[]
}

type Node = EngineNode<'agent'>
type Call = {signal: AbortSignal}

const CAMPAIGNING: Readonly<Record<string, Role>> = {pre_vote: 'pre-candidate', candidate: 'candidate'}

export async function askAgent(port: number, {signal}: Call): Promise<AgentReport> {
  return (await json(connect({host: '127.0.0.1', port, signal}))) as AgentReport
}

/** RabbitMQ completes its start only with a quorum, so a node that has recovered and sees no leader is ready too. */
export async function isReady(node: Node, call: Call): Promise<boolean> {
  const report = await askAgent(node.listen.agent.port, call)
  return (metadataMember(node, report).leader === null && node.peers.length > 0) || report.isRunning
}

export async function metadataState(node: Node, call: Call): Promise<RaftState> {
  return raftStateOf(metadataMember(node, await askAgent(node.listen.agent.port, call)))
}

export async function queueReplicas(node: Node, call: Call): Promise<PartitionReplica[]> {
  const {members} = await askAgent(node.listen.agent.port, call)
  const queues = members.filter(({name}) => name !== METADATA_GROUP)
  return queues.map(member => {
    const {leader, replicas} = member
    return {
      ...partitionOf(member.name),
      leader,
      replicas,
      inSync: inSyncWith(node, member),
      raft: raftStateOf(member),
    }
  })
}

/** A follower can only speak for itself. */
function inSyncWith({id}: Node, {leader, connected, lastIndex, commit}: RaMember): BrokerId[] {
  if (leader === id) return connected
  return leader !== null && lastIndex >= commit ? [id] : []
}

/** A new node first forms a group of its own, and discards that when it joins the others. */
function metadataMember(node: Node, {members}: AgentReport): RaMember {
  const member = members.find(({name}) => name === METADATA_GROUP)
  if (member?.replicas.length !== node.members.length) throw new Error('the node has not joined all others')
  return member
}

/** It has no vote: a granted pre-vote replaces the one in memory (process_pre_vote in ra_server.erl). */
function raftStateOf({states, term, leader, commit, applied, lastIndex}: RaMember): RaftState {
  const leads = states.every(state => state === 'leader')
  return {role: leads ? 'leader' : (CAMPAIGNING[states[0]] ?? 'follower'), term, leader, commit, applied, lastIndex}
}
