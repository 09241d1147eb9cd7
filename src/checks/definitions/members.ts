import type {GroupChange, GroupState, MembersInForce} from '../../base/contracts/node-state.ts'
import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {formatMembers} from '../../base/format-members.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import {mayHaveMoved} from '../node-changes.ts'
import {fail, pass} from '../verdict.ts'
import {noCommonIndex} from './no-common-index.ts'

/**
 * The configuration depends on the applied entries alone, so replicas that have applied the same ones agree on it; and
 * the leader is one of its voters.
 */
export const sameMembers = defineCheck({
  name: 'same-members',
  title: 'nodes that applied the same entries have the same membership',
  description:
    'Nodes with the same applied index have the same voters and learners, and the leader is a voter. A single node keeps them across a restart.',
  source: 'Raft state',
  // Otherwise the voters are those that chronik has configured, so comparing them would test nothing.
  needs: ['raft-members'],
  evidence: ['readings'],
  judge: (evidence, about) => {
    const {changes, readings} = evidence
    const expected = 'nodes with the same applied index have the same voters and learners, and every leader is a voter'
    const known = new Map<string, {members: string; reading: NodeReading}>()
    const wrong: KnownAnomaly[] = []
    const twice = new Set<string>()
    const seen = new Map<GroupName, Set<string>>()
    const judgeLeader = (
      node: NodeId,
      atMs: number,
      {group, role, term}: GroupState | GroupChange,
      members: MembersInForce,
    ): void => {
      if (role !== 'leader' || [...members.voters, ...(members.votersOutgoing ?? [])].includes(node)) return
      wrong.push(anomaly('leader-not-voter', {nodes: [node], atMs}, {group, term, members: formatMembers(members)}))
    }
    const compare = (
      key: string,
      place: {group: GroupName; index?: number},
      members: string,
      reading: NodeReading,
    ): void => {
      const before = known.get(key)
      if (!before) known.set(key, {members, reading})
      else if (before.members !== members) {
        const where = {nodes: [before.reading.node, reading.node], atMs: reading.monotonicMs}
        wrong.push(anomaly('members-differ', where, {...place, members: [before.members, members]}))
      } else if (before.reading.incarnation !== reading.incarnation) twice.add(key)
    }
    // A serving leader has applied every change, and nothing changes the members of a node that stays alone.
    const staysAlone = about.nodes.length === 1 && !mayHaveMoved(evidence, {fromMs: -Infinity, toMs: Infinity})
    // Such a leader often steps down before it is polled.
    for (const change of changes) if (change.members) judgeLeader(change.node, change.atMs, change, change.members)
    for (const reading of readings)
      for (const g of reading.live?.groups ?? []) {
        const members = formatMembers(g)
        const all = seen.get(g.group) ?? new Set()
        seen.set(g.group, all.add(members))
        judgeLeader(reading.node, reading.monotonicMs, g, g)
        compare(`${g.group} ${g.topicId} ${g.applied}`, {group: g.group, index: g.applied}, members, reading)
        if (staysAlone && g.serving) compare(g.group, {group: g.group}, members, reading)
      }
    if (wrong.length > 0)
      return fail({expected, anomalies: wrong, because: 'two active configurations can make conflicting decisions'})
    if (twice.size === 0) return noCommonIndex(expected, evidence, about)
    const most = Math.max(...[...seen.values()].map(all => all.size))
    if (staysAlone) return pass({expected, seen: 'the same members before and after a restart', occasions: twice.size})
    return pass({
      expected,
      seen: `${count(twice.size, 'index', 'indexes')} observed on two or more nodes, ${count(most, 'configuration')} of one group`,
      occasions: twice.size,
    })
  },
})
