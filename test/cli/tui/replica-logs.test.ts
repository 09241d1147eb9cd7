import {describe, expect, it} from 'vitest'
import {focused, groupsOf} from '../../../src/cli/tui/focused.ts'
import {frame} from '../../../src/cli/tui/frame.ts'
import {pressed} from '../../../src/cli/tui/keys.ts'
import {asciiOnly, cells, plainText} from '../../../src/cli/tui/lines.ts'
import type {Model} from '../../../src/cli/tui/model.ts'
import {unwritable} from '../../../src/cli/tui/partitions.ts'
import type {GroupLogs} from '../../../src/cluster/replica-logs/model.ts'
import {logsOf} from '../../cluster/replica-logs/sample.ts'
import {drawn, killedLeader, NOW, snapshot, told, upNode} from './sample.ts'

const SMALL = {columns: 80, rows: 24}
const ISOLATED = logsOf('LEADER S100 4x26 5x6 | 5', 'follower S100 4x26 5x4 |', 'killed S100 4x25 | 4x2 ~ 4x3')
const HEALED = logsOf('LEADER S100 4x26 5x9 |', 'follower S100 4x26 5x9 |', 'follower S100 4x26 5x9 |')
const ENTRY = {
  node: 3,
  index: 130,
  term: 4,
  file: 'wal/load/0/wal_0_0.log',
  at: 812,
  bytes: 97,
  description: 'a\u001b[2Jb',
}

const keys = (model: Model, ...typed: string[]) => typed.reduce((m, key) => pressed(m, key, 8).model, model)
const showing = (logs: GroupLogs, model = keys(killedLeader(), 'g')) =>
  told(model, {what: 'replicas', group: 'load/0', logs})
const expectFrame = (name: string, model: Model, size = SMALL) =>
  expect(drawn(model, size)).toMatchFileSnapshot(`frames/replicas-${name}.txt`)

function nine(): Model {
  const nodes = Array.from({length: 9}, (_, i) => upNode(i + 1))
  const logs = logsOf(...nodes.map(({id}) => `${id === 1 ? 'LEADER' : 'follower'} 11x1000000 12x${20 - id} | 12`))
  return told(showing(logs), {what: 'snapshot', snapshot: snapshot({nodes}), nowMs: NOW})
}

describe('the replica logs pane', () => {
  it('shows a diverged tail above the events', () => expectFrame('diverged', showing(ISOLATED)))
  it('has its place in the full layout', () => expectFrame('120x40', showing(ISOLATED), {columns: 120, rows: 40}))
  it('says which tail was replaced', () => expectFrame('replaced', showing(HEALED, showing(ISOLATED))))
  it('shows nine nodes and a million entries', () => expectFrame('nine', keys(nine(), 'd')))

  it('shows the selected entry as text, with its position', () =>
    expectFrame('entry', told(keys(showing(ISOLATED), '3', 'left'), {what: 'replicas', group: 'load/0', entry: ENTRY})))

  it('says why there are no logs', () => {
    const model = killedLeader()
    expect(drawn(keys(told(model, {what: 'replicas', group: model.group, whyNot: 'REASON'}), 'd'), SMALL)).toContain(
      'REASON',
    )
  })

  it.each([
    [['left'], 133],
    [['left', 'right'], 133],
    [['left', 'left'], 132],
    [['3', '[', '['], 128],
    [['left', 'pageup', 'pageup'], 1],
    [['left', 'pageup', ']'], 100],
    [['left', 'escape'], undefined],
    [['left', 'g'], undefined],
  ])('%j puts the cursor on %s', (typed, cursor) => {
    expect(keys(showing(ISOLATED), '1', ...typed).replicas.cursor).toBe(cursor)
  })

  it.each([
    ['P', 'events'],
    ['d:kill 2', 'replicas'],
    ['d:link ls', 'output'],
    ['d:status', 'output'],
  ])('after %s and Enter, the focus is on %s', (typed, focus) => {
    expect(keys(showing(ISOLATED), ...typed, 'enter').focus).toBe(focus)
  })

  it('does not take an isolated candidate as a sign that its partitions have no leader', () => {
    const candidate = upNode(3)
    for (const partition of candidate.live?.partitions ?? []) Object.assign(partition, {leader: 0, epoch: 9})
    const count = (faults: string[]) =>
      unwritable(snapshot({nodes: [{...candidate, faults}, upNode(1), upNode(2)]})).length
    expect([count(['cut off']), count([])]).toEqual([0, 3])
  })

  it('ignores a late result for another group', () => {
    expect(showing(ISOLATED, killedLeader()).replicas.logs).toBeUndefined()
  })

  it('fits every size with the selected entry, also in ASCII', () => {
    for (const columns of [60, 80, 112, 200])
      for (const rows of [12, 20, 24, 36, 60]) {
        const lines = frame(keys(nine(), '9', 'left'), {columns, rows})
          .map(asciiOnly)
          .map(plainText)
        expect(Math.max(...lines.map(cells))).toBeLessThanOrEqual(columns)
        expect(lines.join('\n')).toMatch(/n9 follower[^?\n]*\[12\]/)
        expect(lines.slice(-2).join()).toContain('q quit')
      }
  })

  it('offers partitions that are no Raft groups, with their leaders', () => {
    const kafka = snapshot()
    for (const {live} of kafka.nodes) live?.groups.splice(1)
    expect(groupsOf(kafka).slice(1)).toEqual(['load/0', 'load/1', 'load/2'])
    expect(focused({...killedLeader(), snapshot: kafka, group: 'load/1'})).toMatchObject({leader: 2, leaderTerm: 3})
  })
})
