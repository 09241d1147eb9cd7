import {expect, it} from 'vitest'
import type {NodeView} from '../../src/base/contracts/supervisor-protocol.ts'
import {visibleLength} from '../../src/base/wrap.ts'
import {statusTable} from '../../src/cli/status-table.ts'
import {killedNode, NOW, snapshot, upNode} from './tui/sample.ts'

const BUSY = {pid: 4_194_303, term: 1_204, commit: 123_456_789, applied: 123_456_789, lag: 12_345}
const KILLED = {...killedNode(3), detail: 'SIGKILL', sinceWallMs: NOW - 11_000}

it.each<[string, NodeView[], string[]]>([
  ['a killed node', [{...upNode(1), pid: BUSY.pid}, upNode(2), KILLED], ['SIGKILL']],
  ['faults', [{...upNode(1), faults: ['partition n1 | n2 n3', 'clock +30s']}, upNode(2), KILLED], ['clock +30s']],
  ['large numbers', [{...upNode(1), ...BUSY}, upNode(2), KILLED, upNode(4), upNode(5)], ['123456789', 'SIGKILL']],
])('the status of a cluster with %s is one table at 80 columns, and omits nothing', (_, nodes, texts) => {
  const text = statusTable(snapshot({nodes}), NOW, {width: 80, colour: true})
  const lines = text.split('\n')
  expect(lines.filter(line => visibleLength(line) > 80)).toEqual([])
  const head = lines.findLastIndex(line => line.startsWith('NODE'))
  expect(lines[head]).toMatch(/STATE.*RST/)
  for (const [at, {id}] of nodes.entries()) expect(lines[head + 1 + at]).toContain(`n${id}`)
  for (const one of texts) expect(text).toContain(one)
})

it('the status in a pipe has every detail in its row', () => {
  const nodes = [{...upNode(1), ...BUSY, faults: ['clock +30s']}, upNode(2), KILLED]
  const lines = statusTable(snapshot({nodes}), NOW, {width: Infinity}).split('\n')
  expect(lines).toHaveLength(nodes.length + 3)
  expect([lines[2], lines[4]]).toEqual([expect.stringContaining('clock +30s'), expect.stringContaining('SIGKILL')])
})
