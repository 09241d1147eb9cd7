import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {expect, it, onTestFinished} from 'vitest'
import {packageRoot} from '../../../src/base/package-root.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

it('CHRONIK_NO_TUNING reaches the nodes of a cluster (Linux only)', async ({skip}) => {
  skip(process.platform !== 'linux', 'needs Linux')
  const dir = tempDir()
  const env = {CHRONIK_NO_TUNING: '1', XDG_STATE_HOME: dir}
  const chronik = async (...args: string[]): Promise<string> =>
    (await execa(process.execPath, [join(packageRoot(), 'bin/run.js'), ...args], {env})).stdout
  onTestFinished(async () => {
    await chronik('cluster', 'purge', '--yes')
  })
  await chronik('cluster', 'up', '-n', '1', '--new-ports')
  const [{pid}] = JSON.parse(await chronik('status', '--json')).nodes
  const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0')
  expect(variables.filter(line => /^(MALLOC_|CHRONIK_NO_TUNING)/.test(line))).toEqual(['CHRONIK_NO_TUNING=1'])
}, 60_000)
