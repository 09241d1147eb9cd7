import type {GroupChange, GroupState, MembersInForce} from '../../base/contracts/node-state.ts'
import type {NodeReading} from '../../base/contracts/supervisor-protocol.ts'
import {formatMembers} from '../../base/format-members.ts'
import type {GroupName, NodeId} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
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
  failureMeans: 'broken invariant',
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
    const wrong: Array<{words: string; nodes: NodeId[]}> = []
    const twice = new Set<string>()
    const seen = new Map<GroupName, Set<string>>()
    const judgeLeader = (
      node: NodeId,
      {group, role, term}: GroupState | GroupChange,
      members: MembersInForce,
    ): void => {
      if (role !== 'leader' || [...members.voters, ...(members.votersOutgoing ?? [])].includes(node)) return
      const words = `n${node} leads ${group} at term ${term}; its voters are ${formatMembers(members)}`
      wrong.push({words, nodes: [node]})
    }
    const compare = (key: string, place: string, members: string, reading: NodeReading): void => {
      const before = known.get(key)
      if (!before) known.set(key, {members, reading})
      else if (before.members !== members)
        wrong.push({
          words: `${place}: n${before.reading.node} has ${before.members}, n${reading.node} ${members}`,
          nodes: [before.reading.node, reading.node],
        })
      else if (before.reading.incarnation !== reading.incarnation) twice.add(key)
    }
    // A serving leader has applied every change, and nothing changes the members of a node that stays alone.
    const staysAlone = about.nodes.length === 1 && !mayHaveMoved(evidence, {fromMs: -Infinity, toMs: Infinity})
    // Such a leader often steps down before it is polled.
    for (const change of changes) if (change.members) judgeLeader(change.node, change, change.members)
    for (const reading of readings)
      for (const g of reading.live?.groups ?? []) {
        const members = formatMembers(g)
        const all = seen.get(g.group) ?? new Set()
        seen.set(g.group, all.add(members))
        judgeLeader(reading.node, g, g)
        compare(`${g.group} ${g.topicId} ${g.applied}`, `${g.group} at index ${g.applied}`, members, reading)
        if (staysAlone && g.serving) compare(g.group, `${g.group} without a change of nodes`, members, reading)
      }
    if (wrong.length > 0)
      return fail({
        expected,
        seen: some(distinct(wrong.map(w => w.words))),
        because: 'two active configurations can make conflicting decisions',
        nodes: distinct(wrong.flatMap(w => w.nodes)),
      })
    if (twice.size === 0) return noCommonIndex(expected, evidence, about)
    const most = Math.max(...[...seen.values()].map(all => all.size))
    if (staysAlone) return pass({expected, seen: 'the same members before and after a restart'})
    return pass({
      expected,
      seen: `${count(twice.size, 'index', 'indexes')} observed on two or more nodes, ${count(most, 'configuration')} of one group`,
    })
  },
})
