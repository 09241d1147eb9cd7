import {describe, expect, it} from 'vitest'
import {keyNames} from '../../../src/cli/tui/key-names.ts'
import {pressed} from '../../../src/cli/tui/keys.ts'
import type {Model} from '../../../src/cli/tui/model.ts'
import {drawn, killedLeader, NOW, snapshot, told} from './sample.ts'

const SMALL = {columns: 80, rows: 24}
const keys = (model: Model, ...typed: string[]): Model => typed.reduce((m, key) => pressed(m, key, 8).model, model)

describe('an open node', () => {
  it('shows its process, its groups and its output', () => {
    const screen = drawn(keys(killedLeader(), '2', 'enter'), SMALL)
    expect(screen).toContain('pid 48212')
    expect(screen).toMatch(/load\/1 +LEADER +3 +2 +59/)
    expect(screen).toContain('became follower at term 4')
  })

  it('is left with Esc, after its filter, for the pane before it', () => {
    const filtered = keys(killedLeader(), 'w', 'enter', '/', 'x', 'enter')
    expect(filtered.panes.log.filter).toBe('x')
    expect(keys(filtered, 'escape').focus).toBe('node')
    expect(keys(filtered, 'escape', 'enter', 'escape').focus).toBe('wal')
  })
})

describe('the group', () => {
  /** A snapshot in which this partition has committed more records. */
  function written(model: Model, partition: number): Model {
    const next = structuredClone(model.snapshot ?? snapshot())
    for (const {live} of next.nodes)
      for (const p of live?.partitions ?? [])
        if (p.partition === partition) p.highWatermark = (p.highWatermark ?? 0) + 1
    return told(model, {what: 'snapshot', snapshot: next, nowMs: NOW})
  }

  it('becomes the first that gets writes, and stays', () => {
    expect(written(killedLeader(), -1).group).toBe(killedLeader().group)
    expect(written(written(killedLeader(), 1), 0).group).toBe('load/1')
  })

  it.each([[['g', 'G']], [['d']]])('does not change after the keys %j', typed => {
    expect(written(keys(killedLeader(), ...typed), 1).group).toBe(killedLeader().group)
  })
})

it.each([
  ['k', 'kill '],
  ['chronik wal d', 'chronik wal d'],
  ['w\tdu', 'wal dump '],
  ['wal dump 1 --ta', 'wal dump 1 --tail '],
  ['wal dump -', 'wal dump --t'],
  ['kill --all ', 'kill --all --leader '],
  ['unknown --', 'unknown --'],
])('Tab completes %j to %j', (line, expected) => {
  expect(keys(killedLeader(), ...keyNames(`:${line}\t`, {})).typing?.text).toBe(expected)
})
