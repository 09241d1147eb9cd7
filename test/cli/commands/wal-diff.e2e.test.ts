// `wal diff` reports equality only for what it has compared.

import {mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, describe, expect, it} from 'vitest'
import {SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {InProcessHome} from '../in-process.ts'

const home = new InProcessHome()
afterAll(() => home.remove())

function node(file: string, contents: string | Uint8Array): string {
  const dir = tempDir(home.dir)
  mkdirSync(join(dir, file, '..'), {recursive: true})
  writeFileSync(join(dir, file), contents)
  return dir
}

const diff = (...args: string[]) => home.json('wal', 'diff', ...args)

describe('with the disk function of an engine file', () => {
  const engine = join(home.dir, 'engine.ts')
  writeFileSync(
    engine,
    `import {readFileSync} from 'node:fs'
    import {defineEngine} from 'chronik/engine'
    export default defineEngine({
      command: () => ['false'],
      durability: {acknowledged: 'fsynced'},
      disk: dir => JSON.parse(readFileSync(dir + '/log', 'utf8')),
    })`,
  )
  const argumentsFor = (...logs: object[]) => [...logs.map(log => node('log', JSON.stringify(log))), '-e', engine]
  const entries = (fields: object, indexes = [1, 2]) => ({
    entries: indexes.map(index => ({file: 'log', index, term: 1, ...fields})),
  })
  const records = (value?: string) => ({entries: [], records: [{file: 'log', offset: 0, value}]})
  const snapshot = {entries: [], snapshots: [{file: 'log', index: 2, term: 1}]}
  const [a, b] = [{content: 'a'}, {content: 'b'}]

  it.each<[string, object, object]>([
    ['OK', entries(a), entries(a, [1])],
    ['DIVERGED', entries(a), entries(b)],
    ['UNKNOWN', entries({}), entries({})],
  ])('has the conclusion %s', async (word, left, right) => {
    const {stdout} = await home.run(['wal', 'diff', ...argumentsFor(left, right)])
    expect(stdout.match(/^[A-Z]+(?=: )/gm)).toEqual([word])
  })

  it.each([
    ['summaries', {...a, summary: 'put x = 1'}, {...b, summary: 'put x = 2'}, ['put x = 1', 'put x = 2']],
    [
      'contents',
      {content: 'one value', summary: 'put'},
      {content: 'one vAlue', summary: 'put'},
      ['"one value"', '"one vAlue"'],
    ],
  ])('shows the two entries that differ by their %s', async (_, left, right, shown) => {
    const {stdout} = await home.run(['wal', 'diff', ...argumentsFor(entries(left), entries(right))])
    for (const text of shown) expect(stdout).toContain(text)
  })

  it.each<[string, object, object, string, number]>([
    ['equal contents', entries(a), entries(a), 'same', 0],
    ['different contents', entries(a), entries(b), 'DIVERGED', 1],
    ['no contents', entries({}), entries({}), 'incomplete', 3],
    ['contents on one side', entries(a), entries({}), 'incomplete', 3],
    ['equal summaries', entries({summary: 'put'}), entries({summary: 'put'}), 'incomplete', 3],
    ['different summaries', entries({summary: 'put'}), entries({summary: 'get'}), 'DIVERGED', 1],
    ['different values', records('a'), records('b'), 'DIVERGED', 1],
    ['records without values', records(), records(), 'incomplete', 3],
    ['only the term of a snapshot in common', entries(a), snapshot, 'incomplete', 3],
    ['only snapshots', snapshot, snapshot, 'incomplete', 3],
    ['no common index', entries(a), entries(a, [3]), 'apart', 3],
  ])('%s', async (_, left, right, verdict, code) => {
    const same = code === 0 ? {from: 1, to: 2} : null
    expect(await diff(...argumentsFor(left, right))).toMatchObject({code, rows: [{verdict, same}]})
  })

  it('names a log that only one node has, before the conclusion', async () => {
    const args = argumentsFor(entries(a), {...entries(a), partitions: [{topic: 'orders', partition: 0, ...entries(a)}]})
    expect((await diff(...args)).rows.at(-1)).toEqual({group: 'orders/0', verdict: 'single'})
    expect((await home.ok('wal', 'diff', ...args)).stdout).toMatch(/orders\/0\.\nOK: /m)
  })
})

it('compares nothing with a WAL that has no entries', async () => {
  const logs = [new SegmentBuilder().head().entry(1), new SegmentBuilder().head()]
  const result = await diff(...logs.map(log => node('wal_0_0.log', log.bytes())))
  expect(result).toMatchObject({code: 3, rows: [{verdict: 'incomplete', same: null}]})
})
