import {existsSync, mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it, vi} from 'vitest'
import {enclosingRun, keptOf, storedRunIn} from '../../../src/cli/stored-run.ts'
import {storedReaderAndNodes} from '../../../src/cli/wal/stored-reader.ts'
import {engineFileId, rememberEngineFile, rememberedEngineFile} from '../../../src/run/engine-files.ts'
import {nodeCopiesOf, storedEngineOf} from '../../../src/run/stored-nodes.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {sample} from '../../report/sample-report.ts'

const ENGINE = `
import {writeFileSync} from 'node:fs'
import {defineEngine} from 'chronik/engine'
writeFileSync(MARK, '')
export default defineEngine({
  command: () => ['true'],
  durability: {acknowledged: 'fsynced'},
  disk: () => ({hardState: {term: 7, vote: 1, file: 'log', at: 0, bytes: 1}, entries: []}),
})
`

let dir: string
beforeEach(() => {
  dir = tempDir()
  vi.stubEnv('XDG_STATE_HOME', tempDir())
  writeFileSync(join(dir, 'events.jsonl'), '')
  writeFileSync(join(dir, 'plan.json'), JSON.stringify({engine: 'mine', nodes: []}))
  for (const name of ['n1', 'n1-2', 'n1-10', 'n2-end', 'n2-3']) {
    mkdirSync(join(dir, 'nodes', name), {recursive: true})
    writeFileSync(join(dir, 'nodes', name, 'log'), 'x')
  }
})
afterEach(() => vi.unstubAllEnvs())

it('takes the folder of a run as the first argument, and no node or other folder', () => {
  expect(storedRunIn([dir, '2'], false)).toMatchObject({run: {dir}, rest: ['2']})
  for (const word of ['2027', 'n2', join(dir, 'nodes')]) expect(storedRunIn([word], false)).toEqual({rest: [word]})
  expect(() => storedRunIn(['latest'], false)).toThrow(expect.objectContaining({code: 'CHRONIK_NO_RUN'}))
  expect(() => storedRunIn([dir], true)).toThrow(expect.objectContaining({exitCode: 2}))
  expect(enclosingRun(join(dir, 'nodes', 'n1', 'log'))).toBe(dir)
})

it('lets a node stand for its last copy', () => {
  const [run, copies] = [{id: 'run', dir}, nodeCopiesOf(dir)]
  expect([...keptOf(run, copies, undefined).values()]).toEqual(['n1-10', 'n2-end'].map(n => join(dir, 'nodes', n)))
  for (const who of [{nodes: [3]}, {role: 'leader' as const}])
    expect(() => keptOf(run, copies, who)).toThrow(expect.objectContaining({exitCode: 2}))
  expect(() => keptOf(run, new Map(), undefined)).toThrow(expect.objectContaining({code: 'CHRONIK_NOT_KEPT'}))
})

it('executes the engine file that a run names only once this machine has used it', async () => {
  const [file, mark] = [join(dir, 'engine.ts'), join(dir, 'executed')]
  writeFileSync(file, ENGINE.replace('MARK', JSON.stringify(mark)))
  // The last release names the file only in its request.
  const request = {suite: 'raft', seed: 'aa', engine: file}
  writeFileSync(join(dir, 'report.json'), JSON.stringify({...sample('pass'), request}))
  const stored = storedEngineOf(dir) ?? expect.unreachable()
  const targets = [{name: 'n1', node: 1, path: join(dir, 'nodes', 'n1')}]
  await expect(storedReaderAndNodes(targets, stored, false)).rejects.toMatchObject({code: 'CHRONIK_NEEDS_ENGINE'})
  expect(existsSync(mark)).toBe(false)
  rememberEngineFile(file)
  const {reader} = await storedReaderAndNodes(targets, stored, false)
  expect(reader.logsOfNode(targets[0].path)).toMatchObject([{hardState: {term: 7}}])
})

it('does not take the id of an engine file for a path', () => {
  const root = join(dir, 'known')
  rememberEngineFile(dir, root)
  expect(rememberedEngineFile(engineFileId(dir), root)).toBe(dir)
  expect(rememberedEngineFile(`../known/${engineFileId(dir)}`, root)).toBeUndefined()
})
