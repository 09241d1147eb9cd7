// When nodes campaign, and when they wait.
import {groupName, type NodeId} from '../../base/ids.ts'
import {ELECTIONS_MAX} from '../../broker/group/election-turns.ts'
import type {Group} from '../../broker/group/group.ts'
import {ALL_VOTE_MAX} from '../../contracts/first-members.ts'
import {MessageType} from '../../raft/types.ts'
import {Wrong} from '../../visitor/asker.ts'
import {CALLS} from '../../visitor/calls.ts'
import {batchOf} from '../../visitor/records.ts'
import {untilAllLead} from '../../visitor/restart.ts'
import {type Drill, ELECTION_MS, type Ground, range, TIMED_OUT_MS} from './drill.ts'

const PARTITIONS = 4 * ELECTIONS_MAX
/** An election takes four trips over such a link. */
const LINK_MS = 5
const BEAT_MS = 40

export const MANY_ELECTIONS: Drill = {
  name: 'after a start, groups elect their leaders in turn',
  async play(on) {
    const {leader: preferred, followers} = await on.roles()
    const nodes = [preferred, ...followers]
    let topic = ''
    const meter = await on.measure(async () => {
      topic = await on.create('many', nodes, {partitions: PARTITIONS, timeoutMs: TIMED_OUT_MS})
    })
    on.atMost('reads of another topic for a new one', meter.events(preferred, 'read', `wal/${on.topic}/`), 0)
    const groupsOf = (node: NodeId): Group[] =>
      range(0, PARTITIONS).flatMap(p => on.find(node, groupName(topic, p)) ?? [])
    const ledBy = (node: NodeId): Group[] => groupsOf(node).filter(group => group.leading)
    await on.nodes.restartAll()
    on.setLinksBetween(nodes, {delayMs: LINK_MS})
    const isOver = (): boolean => {
      for (const node of nodes) {
        const campaigns = groupsOf(node).filter(({role}) => role === 'pre-candidate' || role === 'candidate')
        on.atMost(`campaigns of n${node} at once`, campaigns.length, ELECTIONS_MAX)
      }
      return nodes.flatMap(ledBy).length === PARTITIONS
    }
    await on.until(`each partition of ${topic} has a leader`, isOver, 2 * TIMED_OUT_MS)
    on.setLinksBetween(nodes)
    // The groups that have the first turns wait for their timeouts on all nodes alike.
    on.atMost('partitions that their first replica does not lead', followers.flatMap(ledBy).length, PARTITIONS / 2)
    await untilAllLead(on.asker)
    await writeToAll(on, topic, ledBy(preferred), preferred)
  },
}

/** A group that has a leader needs no turn for its heartbeats. */
async function writeToAll(on: Ground, topic: string, groups: readonly Group[], leader: NodeId): Promise<void> {
  const records = batchOf([on.asker.kafka.clock.wallMs()])
  const partitionData = groups.map(({name}) => ({index: Number(name.slice(topic.length + 1)), records}))
  const request = {acks: -1, timeoutMs: TIMED_OUT_MS, topicData: [{name: topic, partitionData}]}
  await on.asker.ask(CALLS.Produce, request, on.asker.to(leader))
  const meter = await on.measure(() => on.pause(2 * BEAT_MS + 15))
  const silent = groups.filter(({name}) => meter.sent(name, MessageType.MsgHeartbeat).length === 0)
  on.atMost('groups with a writer and without heartbeats', silent.length, 0)
}

/** Nodes remember for so long that a timer was late. */
const STALLS_KEPT_MS = 5_000
const STALL_MS = 60
const SLOW_LINK_MS = 120
/** A node goes by the quickest of the last eight answers. */
const NOTICED_MS = 1_000

export const PATIENCE: Drill = {
  name: 'nodes wait longer for a leader only when machines are busy or links are slow',
  async play(on) {
    const {leader: node, followers} = await on.roles()
    const machine = on.cluster.machine(node)
    const isPatient = (): boolean => machine.life?.look?.electionMs() !== ELECTION_MS
    const expect = (what: string, patient: boolean): void => {
      if (isPatient() !== patient) throw new Wrong(`n${node} waits ${patient ? 'no' : 'needlessly'} longer ${what}`)
    }
    const others = on.asker.nodes.filter(other => other !== node)
    // In a larger cluster a node times only the answers of a few others.
    if (others.length < ALL_VOTE_MAX) {
      on.setLink(followers[0], node, {delayMs: SLOW_LINK_MS})
      await on.pause(NOTICED_MS)
      expect('with one slow link', false)
    }
    for (const other of others) on.setLink(other, node, {delayMs: SLOW_LINK_MS})
    await on.pause(NOTICED_MS)
    expect('with slow links to all', true)
    for (const other of others) on.setLink(other, node)
    await on.pause(STALLS_KEPT_MS)
    for (const stalls of [1, 2, 3]) {
      machine.pause()
      await on.pause(STALL_MS)
      machine.resume()
      await on.pause(STALL_MS)
      expect(`after ${stalls} stalls`, stalls === 3)
    }
  },
}
