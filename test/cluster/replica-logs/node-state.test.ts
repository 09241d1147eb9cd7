import {expect, it} from 'vitest'
import type {NodeReading} from '../../../src/base/contracts/supervisor-protocol.ts'
import {reportedSync, withNewerReadings, withNodeState} from '../../../src/cluster/replica-logs/node-state.ts'
import {killedNode, NOW, snapshot, upNode} from '../../cli/tui/sample.ts'
import {replicaOf} from './sample.ts'

// These nodes have reported 59 entries as committed and fsynced.
const GROUP = 'load/0'

it.each([
  ['1x50 | 1x9', {commit: 59, isCommitCurrent: true}, 59],
  ['1x62 | 1', {commit: 62, isCommitCurrent: false}, undefined],
])('a report counts only if the files are not newer: %s', (log, commit, synced) => {
  expect(withNodeState(replicaOf(log), upNode(1), GROUP)).toMatchObject(commit)
  expect(reportedSync(replicaOf(log), upNode(1), GROUP)).toBe(synced)
})

it.each([
  ['1x56', [{from: 57, to: 59}]],
  ['1x60', []],
  ['S59', []],
])('a dead node has lost what it reported and its files lack: %s', (log, marks) => {
  expect(withNodeState(replicaOf(log), killedNode(1), GROUP).marks).toMatchObject(marks)
})

it('a role that is older than the last entry is not shown', () => {
  expect(['2x59', '2x59 3'].map(log => withNodeState(replicaOf(log), upNode(1), GROUP).status)).toEqual([
    'LEADER',
    'up',
  ])
})

it.each([
  ['a later one', {}, 'LEADER'],
  ['an earlier one', {wallMs: NOW - 1}, 'up'],
  ['one of a former process', {incarnation: 'former'}, 'up'],
  ['one of another node', {node: 2}, 'up'],
])('a snapshot lacks the group of a restarted node, and a reading has it: %s', (_, more, status) => {
  const {incarnation = '', live} = upNode(1)
  const restarted = upNode(1, {live: live && {...live, groups: [], partitions: []}, asOfWallMs: NOW})
  const reading: NodeReading = {node: 1, source: 'control', pushed: false, incarnation, monotonicMs: 0, wallMs: NOW + 5}
  const [view] = withNewerReadings(snapshot({nodes: [restarted]}), [{...reading, live, ...more}]).nodes
  expect(withNodeState(replicaOf('2x59'), view, GROUP).status).toBe(status)
})
