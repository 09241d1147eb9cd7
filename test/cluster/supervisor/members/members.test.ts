import {mkdirSync, rmdirSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {GroupState} from '../../../../src/base/contracts/node-state.ts'
import type {NodeReading} from '../../../../src/base/contracts/supervisor-protocol.ts'
import {METADATA_GROUP} from '../../../../src/base/ids.ts'
import type {ClusterSpec} from '../../../../src/cluster/supervisor/files/spec.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {
  AutomaticReconfiguration,
  stillIn as stillInGroups,
} from '../../../../src/cluster/supervisor/members/reconfiguration.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const stillIn = (id: number, readings: NodeReading[]) => stillInGroups(id, readings, {group: METADATA_GROUP})

const doesNothing = {
  updatePeers: async () => undefined,
  transferLeadership: async () => undefined,
  prepareRebuild: () => undefined,
}

/** What a node answers that knows the topic `t` of one partition and has these groups open. */
function reading(node: number, groups: Array<Partial<GroupState>>): NodeReading {
  return {node, live: {groups, topics: [{name: 't', id: '1', partitions: 1}]}} as unknown as NodeReading
}

const served = (voters: number[], more: Partial<GroupState> = {}): Partial<GroupState> => ({
  group: 't/0',
  term: 2,
  role: 'leader',
  serving: true,
  voters,
  ...more,
})

describe('a node that is taken out', () => {
  it('members: its groups go on without it when their leaders say so', () => {
    expect(stillIn(3, [reading(1, [served([1, 2])]), reading(2, [served([1, 2], {serving: false})])])).toEqual([])
    expect(stillIn(3, [reading(1, [served([1, 3])])])).toEqual(['t/0'])
    expect(stillIn(3, [reading(1, [served([1, 2], {votersOutgoing: [1, 3]})])])).toEqual(['t/0'])
  })

  it('members: it is in no group of a topic whose deletion it did not hear of any more', () => {
    const leader = reading(1, [served([1, 2]), served([1, 2], {group: METADATA_GROUP})])
    const leaving = reading(3, [served([1, 2, 3], {group: 'deleted/0', serving: false})])
    expect(stillIn(3, [leader, leaving])).toEqual([])
  })

  it('members: a group that no node has open just now is not taken for one without it', () => {
    expect(stillIn(3, [reading(1, []), reading(2, [])])).toEqual(['t/0'])
  })
})

describe('a disk without room for the specification', () => {
  it('members: nothing has changed then, and the same order is carried out when there is room', async () => {
    const dir = tempDir()
    const group = served([1], {group: METADATA_GROUP})
    const handle = (node: number): NodeHandle =>
      ({
        config: {node, kafka: {host: 'h', port: 1}, raft: {host: 'h', port: 2}},
        state: 'up',
        running: true,
        group: () => group,
        ask: async () => ({node, live: {groups: [group], topics: [], partitions: []}}),
      }) as unknown as NodeHandle
    const nodes = [handle(1)]
    const spec = {
      engine: 'embedded',
      nodes: [{id: 1, directoryId: 'a', kafkaPort: 23_001, raftPort: 23_101}],
    } as unknown as ClusterSpec
    const order = () =>
      new AutomaticReconfiguration(
        {
          spec,
          dir,
          journal: new Journal(dir),
          nodes,
          withinMs: 5_000,
          reconfiguration: {
            ...doesNothing,
            admit: async (_via, who) => Object.assign(group, {voters: [1, who]}),
            retire: async () => Object.assign(group, {voters: [1]}),
          },
          changed: async () => {
            nodes.splice(0, nodes.length, ...spec.nodes.map(n => handle(n.id)))
          },
          start: async () => undefined,
          stop: async () => undefined,
          hasLostQuorum: () => false,
          leaderless: () => '',
          report: () => undefined,
        },
        {name: 'the test', pid: 7},
      )
    const full = join(dir, 'cluster.json.new')
    mkdirSync(full)
    await expect(order().add()).rejects.toThrow()
    rmdirSync(full)
    expect((await order().add()).did).toMatchObject([{node: 2, effect: 'added'}])
    mkdirSync(full)
    await expect(order().remove(2)).rejects.toThrow()
    rmdirSync(full)
    expect((await order().remove(2)).did).toMatchObject([{node: 2, effect: 'removed'}])
  })
})

it('a membership change ends as soon as the quorum is lost', async () => {
  const dir = tempDir()
  const group = served([1, 2, 3], {group: METADATA_GROUP})
  let hasLostQuorum = false
  const nodes = [1, 2, 3].map(node => ({
    config: {node},
    state: 'up',
    running: true,
    group: () => group,
    ask: async () => ({node, live: {groups: [group], topics: [], partitions: []}}),
  }))
  const context = {
    spec: {nodes: [1, 2, 3].map(id => ({id}))},
    journal: new Journal(dir),
    nodes,
    withinMs: 600_000,
    reconfiguration: {
      ...doesNothing,
      retire: async () => {
        hasLostQuorum = true
      },
    },
    hasLostQuorum: () => hasLostQuorum,
    leaderless: () => '',
    report: () => undefined,
  }
  const members = new AutomaticReconfiguration(context as never, {name: 'the test', pid: 7})
  await expect(members.remove(3)).rejects.toMatchObject({
    code: 'CHRONIK_NO_LEADER',
  })
})
