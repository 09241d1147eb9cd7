// Runs test files without those of their tests that have passed before.
import {createHash} from 'node:crypto'
import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {root} from '../setup.mjs'
import {appendLine, earlierPasses} from './pass-log.mjs'
import {runVitest} from './vitest.mjs'

/**
 * @param {object} selection
 * @param {string[]} selection.files
 * @param {string} selection.log The path of their log of passes.
 * @param {string} selection.sample Names the cases that their tables have in this run.
 * @param {string} [selection.dir] The folder that the files' names are relative to.
 * @param {string[]} args
 * @param {Parameters<typeof runVitest>[1]} [options]
 * @returns {Promise<import('./reporter.ts').Totals & {passedBefore: number}>} `passed` includes `passedBefore`.
 */
export async function runRemaining({files, log, sample, dir = root}, args, options = {}) {
  const hashOf = file =>
    createHash('sha256')
      .update(readFileSync(join(dir, file)))
      .digest('hex')
  const run = {sample, versions: Object.fromEntries(files.map(file => [file, hashOf(file)]))}
  const before = earlierPasses(log, run)
  const inWholeFiles = Object.values(before.files).reduce((sum, count) => sum + count, 0)
  const left = files.filter(file => !(file in before.files))
  if (left.length === 0) return {passed: inWholeFiles, failed: 0, skipped: [], passedBefore: inWholeFiles}

  const list = `${log}.passed`
  writeFileSync(list, JSON.stringify(before.tests))
  appendLine(log, run)
  const {isBroken, passedBefore, ...totals} = await runVitest(
    [`--reporter=${join(root, 'scripts/testing/pass-reporter.ts')}`, ...args, ...left],
    {...options, variables: {...options.variables, CHRONIK_TEST_PASS_LOG: log, CHRONIK_TEST_PASSED_BEFORE: list}},
  )
  // Any of the files may have left a process behind, or have thrown outside its tests.
  if (isBroken) for (const file of left) appendLine(log, {file, isBroken})
  return {...totals, passed: totals.passed + inWholeFiles, passedBefore: passedBefore + inWholeFiles}
}
