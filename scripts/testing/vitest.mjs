import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {existsSync, mkdtempSync, readFileSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {root} from '../setup.mjs'

/**
 * Runs Vitest and counts its tests. A run that breaks, or in which no test passes, counts as a failure.
 * @param {string[]} args
 * @param {Record<string, string>} [settings] Further environment variables.
 * @param {'default' | 'verbose'} [reporter] `verbose` prints each test as it ends, not when its file does.
 * @returns {Promise<import('./reporter.ts').Totals>}
 */
export async function runVitest(args, settings = {}, reporter = 'default') {
  const scratch = mkdtempSync(join(tmpdir(), 'chronik-test-'))
  process.on('exit', () => rmSync(scratch, {recursive: true, force: true}))
  const file = join(scratch, 'totals.json')
  const env = {...process.env, ...settings, NODE_ENV: 'test', CHRONIK_TEST_TOTALS: file}
  for (const name of ['CHRONIK_CLUSTER', 'NO_COLOR', 'FORCE_COLOR']) delete env[name]
  const reporters = [`--reporter=${reporter}`, `--reporter=${join(root, 'scripts/testing/reporter.ts')}`]
  const colour = process.stdout.isTTY && !process.env.NO_COLOR ? [] : ['--no-color']
  const child = spawn(join(root, 'node_modules/.bin/vitest'), ['run', ...reporters, ...colour, ...args], {
    cwd: root,
    env,
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  const interrupt = signal => child.once('exit', () => process.exit(130)).kill(signal)
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt)
  const [code] = await once(child, 'close')
  process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
  const {passed = 0, failed = 0, skipped = []} = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}
  if (passed + failed === 0) console.log('FAIL  no test ran')
  return {passed, failed: failed || (code === 0 && passed > 0 ? 0 : 1), skipped}
}
