import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {EXIT} from '../../../src/base/errors.ts'
import {verifyIn} from '../../helpers/crash-points.ts'
import {check, home, IN_NODE_DIR, writeEngine} from './engine-cwd.setup.ts'

it('fails engine check also if it fsyncs nothing', async () => {
  const server = join(home.dir, 'store.mjs')
  writeFileSync(server, readFileSync(server, 'utf8').replace(/(fs\.)?f(data)?syncSync\(/g, 'void ('))
  expect(await check(writeEngine('correct'))).toEqual({code: EXIT.failed, failed: ['data']})
})

it('is not started in a directory that does not exist', async () => {
  expect((await check(writeEngine('correct', "cwd: () => 'absent'"))).code).toBe(EXIT.environment)
})

it('gets a crash search, whose start script changes to that directory', async ({skip}) => {
  skip(process.platform !== 'linux', 'needs Linux')
  const engine = writeEngine('manifest-in-place', IN_NODE_DIR)
  const {bugs, out, stdout} = await verifyIn(home, 'crash-points', '-e', engine, '--fail-fast')
  expect(bugs, stdout).toMatchObject([{cause: 'rewritten-in-place'}])
  expect(readFileSync(join(out, `${bugs[0]?.dir}`, 'start.sh'), 'utf8')).toContain('(cd "$work"/node1/data && exec ')
})
