import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {existsSync, mkdtempSync, readFileSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {root} from '../setup.mjs'

const EXIT_INTERRUPTED = 130

/** @type {Set<import('node:child_process').ChildProcess>} */
const running = new Set()
let isInterrupted = false

/**
 * Runs Vitest and counts its tests. A run that breaks, or in which no test passes, counts as a failure.
 * @param {string[]} args
 * @param {object} [options]
 * @param {Record<string, string | undefined>} [options.variables] Environment variables to set or to remove.
 * @param {'default' | 'verbose'} [options.reporter] `verbose` prints each test as it ends, not when its file does.
 * @param {string} [options.prefix] The start of each line of output, for runs that print at the same time.
 * @returns {Promise<import('./reporter.ts').Totals & {passedBefore: number, isBroken: boolean}>} `isBroken`: it has
 *   failed, although no test or file has.
 */
export async function runVitest(args, {variables = {}, reporter = 'default', prefix} = {}) {
  const scratch = mkdtempSync(join(tmpdir(), 'chronik-test-'))
  const file = join(scratch, 'totals.json')
  const env = {...process.env, ...variables, NODE_ENV: 'test', CHRONIK_TEST_TOTALS: file}
  for (const name of ['CHRONIK_CLUSTER', 'NO_COLOR', 'FORCE_COLOR']) delete env[name]
  const reporters = [`--reporter=${reporter}`, `--reporter=${join(root, 'scripts/testing/reporter.ts')}`]
  const colour = process.stdout.isTTY && !process.env.NO_COLOR ? [] : ['--no-color']
  const output = prefix === undefined ? 'inherit' : 'pipe'
  const child = spawn(join(root, 'node_modules/.bin/vitest'), ['run', ...reporters, ...colour, ...args], {
    cwd: root,
    env,
    stdio: ['ignore', output, output],
  })
  if (prefix !== undefined) {
    copyLines(child.stdout, process.stdout, prefix)
    copyLines(child.stderr, process.stderr, prefix)
  }
  const removeScratch = () => rmSync(scratch, {recursive: true, force: true})
  process.on('exit', removeScratch)
  const code = await exitCodeOf(child)
  const {
    passed = 0,
    failed = 0,
    skipped = [],
    passedBefore = 0,
  } = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}
  process.off('exit', removeScratch)
  removeScratch()
  if (passed + failed === 0) console.log(`${prefix ?? ''}FAIL  no test ran`)
  const isBroken = failed === 0 && (code !== 0 || passed === 0)
  return {passed, failed: isBroken ? 1 : failed, skipped, passedBefore, isBroken}
}

/**
 * @param {import('node:stream').Readable} input
 * @param {import('node:stream').Writable} output
 * @param {string} prefix
 */
function copyLines(input, output, prefix) {
  createInterface({input}).on('line', line => output.write(`${prefix}${line}\n`))
}

/**
 * Waits for the end of a run. After an interrupt it never returns, so that the caller starts no further run.
 * @param {import('node:child_process').ChildProcess} child
 * @returns {Promise<number | null>}
 */
async function exitCodeOf(child) {
  if (running.size === 0) process.on('SIGINT', interrupt).on('SIGTERM', interrupt)
  running.add(child)
  const [code] = await once(child, 'close')
  running.delete(child)
  if (running.size === 0) {
    if (isInterrupted) process.exit(EXIT_INTERRUPTED)
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
  }
  return isInterrupted ? new Promise(() => {}) : code
}

/**
 * Passes the signal on. Each run then stops the processes of its tests (test/helpers/no-left-overs.ts).
 * @param {NodeJS.Signals} signal
 */
function interrupt(signal) {
  isInterrupted = true
  for (const child of running) child.kill(signal)
}
