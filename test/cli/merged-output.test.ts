import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import {MergedOutput, type OutputSelection} from '../../src/cli/merged-output.ts'
import {JournalFile} from '../../src/cluster/supervisor/journal-file.ts'
import {appendStamped} from '../helpers/stamped-log.ts'
import {tempDir} from '../helpers/temp-dir.ts'

let dir: string
const logOf = (node: number) => join(dir, `node${node}.log`)

beforeEach(() => {
  dir = tempDir()
  appendStamped(logOf(1), 10, 'a1\n')
  appendStamped(logOf(2), 20, 'b1\n')
  appendStamped(logOf(1), 40, 'a2\n')
  appendStamped(logOf(2), 50, 'b2\n')
  writeFileSync(join(dir, 'events.jsonl'), `${JSON.stringify({number: 1, kind: 'mark', wallMs: 30, text: 'mark'})}\n`)
})

function outputOf(selection: OutputSelection): MergedOutput {
  return new MergedOutput(new Map([1, 2, 3].map(node => [node, logOf(node)])), new JournalFile(dir), selection)
}

function texts(output: MergedOutput): string {
  return Array.from(output.lines({isLastCall: false}), line => ('mark' in line ? line.mark : line.text)).join(' ')
}

it.each<[OutputSelection, string]>([
  [{}, 'a1 b1 mark a2 b2'],
  [{sinceMs: 30}, 'mark a2 b2'],
  [{grep: /^b/}, 'b1 mark b2'],
  [{tail: 2}, 'a2 b2'],
  [{tail: 0}, ''],
  [{tail: 9}, 'a1 b1 mark a2 b2'],
  [{tail: 3, grep: /^a/}, 'a1 mark a2'],
])('merges the nodes and the marks by time, with %o', (selection, expected) => {
  expect(texts(outputOf(selection))).toBe(expected)
})

it("keeps a node's lines in their order when the clock goes back", () => {
  appendStamped(logOf(1), 5, 'a3\n')
  expect(texts(outputOf({}))).toBe('a1 b1 mark a2 a3 b2')
})

it('finds the last matching lines far from the end of a log, and then follows it without a limit', () => {
  appendStamped(logOf(2), 60, 'noise\n'.repeat(100_000))
  const output = outputOf({tail: 1, grep: /^[ab]/})
  expect(texts(output)).toBe('b2')
  appendStamped(logOf(2), 70, 'b3\n')
  appendStamped(logOf(3), 65, 'a4\n')
  expect(texts(output)).toBe('a4 b3')
})

it('names the nodes whose lines --since cannot place', () => {
  writeFileSync(logOf(3), 'not captured, and without a time\n')
  const output = outputOf({sinceMs: 45})
  expect([texts(output), [...output.withoutTime]]).toEqual(['b2', [3]])
})
