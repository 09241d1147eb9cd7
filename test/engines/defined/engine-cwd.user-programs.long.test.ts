// A server that stores its data in its working directory.

import {cpSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect} from 'vitest'
import {EXIT} from '../../../src/base/errors.ts'
import type {EngineCheckResult} from '../../../src/run/engine-check/check.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {verifyIn} from '../../helpers/crash-points.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'

const slow = sampledTests()

const IN_NODE_DIR = 'cwd: node => node.dir'

let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/store'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

/** `fields`: the source code of further fields. Returns the path of the engine file. */
function writeEngine(mode: string, fields = ''): string {
  const command = `node => [process.execPath, './store.mjs', '.', node.listen.client.port, '${mode}']`
  const source = `import store from './engine.ts'\nexport default {...store, command: ${command}, ${fields}}\n`
  writeFileSync(join(home.dir, 'mine.ts'), source)
  return './mine.ts'
}

async function check(file: string): Promise<{code: number | null; failed: string[]}> {
  const {code, stdout} = await home.run(['engine', 'check', file, '--json'])
  const {parts = []}: Partial<EngineCheckResult> = JSON.parse(stdout || '{}')
  return {code, failed: parts.flatMap(({part, result}) => (result === 'fail' ? part : []))}
}

slow('fails engine check, unless cwd is the directory of its node', async () => {
  expect(await check(writeEngine('correct'))).toEqual({code: EXIT.failed, failed: ['data']})
  expect(await check(writeEngine('correct', IN_NODE_DIR))).toEqual({code: EXIT.ok, failed: []})
})

slow('fails engine check also if it fsyncs nothing', async () => {
  const server = join(home.dir, 'store.mjs')
  writeFileSync(server, readFileSync(server, 'utf8').replace(/(fs\.)?f(data)?syncSync\(/g, 'void ('))
  expect(await check(writeEngine('correct'))).toEqual({code: EXIT.failed, failed: ['data']})
})

slow('is not started in a directory that does not exist', async () => {
  expect((await check(writeEngine('correct', "cwd: () => 'absent'"))).code).toBe(EXIT.environment)
})

slow('gets a crash search, whose start script changes to that directory', async ({skip}) => {
  skip(process.platform !== 'linux', 'needs Linux')
  const engine = writeEngine('manifest-in-place', IN_NODE_DIR)
  const {bugs, out, stdout} = await verifyIn(home, 'crash-points', '-e', engine, '--fail-fast')
  expect(bugs, stdout).toMatchObject([{cause: 'rewritten-in-place'}])
  expect(readFileSync(join(out, `${bugs[0]?.dir}`, 'start.sh'), 'utf8')).toContain('(cd "$work"/node1/data && exec ')
})
