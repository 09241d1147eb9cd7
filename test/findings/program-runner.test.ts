// The script that installs and runs the programs of examples/programs never exits 1 for a problem of its own.
import {join} from 'node:path'
import {execa} from 'execa'
import {expect, it, onTestFinished} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {PROGRAM_RUNNER} from '../../src/engines/findings/finding.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'

/** Runs the script with an empty cache, and without any toolchain. */
function runWithoutTools(home: Home, ...args: string[]) {
  const env = {HOME: home.dir, PATH: join(home.dir, 'absent')}
  return execa(process.execPath, [PROGRAM_RUNNER, ...args], {cwd: projectRoot, env, extendEnv: false, reject: false})
}

function newHome(): Home {
  const home = new Home()
  onTestFinished(() => home.remove())
  return home
}

it.each([
  [],
  ['shared'],
  ['engine'],
])('a name that is no program and no finding is wrong usage: %s', async (...args) => {
  const done = await runWithoutTools(newHome(), ...args)
  expect(done).toMatchObject({exitCode: EXIT.usage, stderr: expect.stringContaining('pogreb-index')})
})

it('a missing toolchain is named, and the failed installation is not used by the next run', async () => {
  const home = newHome()
  const refused = {exitCode: EXIT.environment, stdout: '', stderr: expect.stringMatching(/\bgo\b/)}
  expect(await runWithoutTools(home, 'pogreb-index')).toMatchObject(refused)
  expect(await runWithoutTools(home, 'pogreb')).toMatchObject(refused)
})
