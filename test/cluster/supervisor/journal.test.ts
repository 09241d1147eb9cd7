import {appendFileSync, mkdirSync, readFileSync, renameSync, rmdirSync, truncateSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {Journal} from '../../../src/cluster/supervisor/journal.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

it('after a line that a full disk cut short, the next one is whole', () => {
  const path = join(dir, 'events.jsonl')
  const journal = new Journal(dir)
  journal.add('mark', 'one')
  // Only half of the second line finds room.
  renameSync(path, `${path}.aside`)
  mkdirSync(path)
  const {text} = journal.add('mark', 'two')
  rmdirSync(path)
  renameSync(`${path}.aside`, path)
  appendFileSync(path, JSON.stringify({number: 2, text}).slice(0, 12))
  journal.add('mark', 'three')
  const lines = readFileSync(path, 'utf8').split('\n')
  expect(JSON.parse(lines.at(-2) ?? '')).toMatchObject({number: 3, text: 'three'})
  expect(new Journal(dir).from(1).map(e => e.text)).toEqual(['one', 'three'])
})

it('one that is longer than any text can be is read from its end', () => {
  const path = join(dir, 'events.jsonl')
  const journal = new Journal(dir)
  journal.add('mark', 'one')
  const first = readFileSync(path)
  // A hole: it takes no room on the disk.
  truncateSync(path, 600 << 20)
  appendFileSync(path, '\n')
  appendFileSync(path, first)
  journal.add('mark', 'two')
  const next = new Journal(dir)
  expect(next.from(1).map(e => e.text)).toEqual(['one', 'two'])
  expect(next.add('mark', 'three').number).toBe(3)
})
