// Runs the table behind docs/findings.md: each command, with its control. It installs the releases that they name.
// With CHRONIK_REWRITE=1, it adds each run to the rates. CHRONIK_FINDING_RUNS repeats the commands.
import {spawnSync} from 'node:child_process'
import {homedir} from 'node:os'
import {dirname} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {isFrequent, TRIES, unexpectedFailures} from '../../scripts/findings/expectations.ts'
import {countRun, FINDINGS, readRates} from '../../scripts/findings/index.ts'
import {EXIT} from '../../src/base/errors.ts'
import {cacheDir} from '../../src/engines/releases.ts'
import {Home, type Outcome, projectRoot} from '../helpers/chronik.ts'

const RUNS = Number(process.env.CHRONIK_FINDING_RUNS ?? 1)
const RUN_MS = 30 * 60_000

const home = new Home()
afterAll(() => home.remove())
/** Some findings share a command, or have another's as their control. */
const outcomes = new Map<string, Outcome>()

async function run(command: string, nth = 0, variables = {}) {
  const key = JSON.stringify([command, nth, variables])
  const env = {XDG_CACHE_HOME: dirname(cacheDir()), ...variables}
  // Advice may name the default release.
  const engines = [...(command.match(/\w+@[\d.]+/g) ?? []), ...(command.includes('kafka') ? ['kafka'] : [])]
  // Maven and Go keep their settings in the user's home directory.
  for (const engine of engines)
    expect(await home.run(['engine', 'install', engine], {env: {...env, HOME: homedir()}})).toMatchObject({code: 0})
  const done = outcomes.get(key) ?? (await home.run(command.split(' '), {env, cwd: projectRoot}))
  outcomes.set(key, done)
  console.log(`$ chronik ${command}\n${done.stdout}${done.stderr}`)
  return done
}

for (const {id, reproduction, control} of FINDINGS) {
  if (!reproduction) continue
  const {command, env, needs, shows, exitCode = 1, isIntermittent} = reproduction
  const isRequired = !isIntermittent || isFrequent(readRates()[id])
  const runsMax = isIntermittent && isRequired ? Math.max(RUNS, TRIES) : RUNS
  it(id, {timeout: (runsMax + 1) * RUN_MS}, async ({skip}) => {
    skip(needs !== undefined && spawnSync('which', [needs]).status !== 0, `no ${needs}`)
    const shown = []
    for (let nth = 0; nth < (shown.length > 0 ? RUNS : runsMax); nth++) {
      const {code, stdout} = await run(command, nth, env)
      expect(code, 'the command must reach a verdict').toBeOneOf([EXIT.ok, EXIT.failed, EXIT.unknown])
      const isShown = code === exitCode && shows.test(stdout)
      if (process.env.CHRONIK_REWRITE) countRun(id, isShown)
      if (isShown) shown.push(stdout)
    }
    if (control?.command) {
      const {code, stdout} = await run(control.command)
      if (code === EXIT.failed) expect(unexpectedFailures(control, stdout)).toEqual([])
      else expect(code).toBe(EXIT.ok)
      expect(stdout).not.toMatch(shows)
      if (!control.mayFail) expect(stdout).not.toContain('LOST')
    }
    skip(!isRequired && shown.length === 0, 'NOT REPRODUCED: it depends on timing, and has no rate of a half or more')
    expect(shown.length, 'runs that show it').toBeGreaterThanOrEqual(isIntermittent ? 1 : RUNS)
    if (control?.inSameRun) expect(shown[0]).toMatch(control.inSameRun)
  })
}

it('the recorded files of chronik-server, with the older spelling of the command', async () => {
  const dir = 'test/fixtures/chronik-server'
  const done = await run(`verify recovery --from ${dir}/before ${dir}/after --log 2=${dir}/after/node2/recovery.log`)
  expect(done).toMatchObject({code: 1, stdout: expect.stringMatching(/^FAIL .*HardState/m)})
})
