// What one run of the long tier shares with the next: the folder with its logs of passes.
import {execFileSync} from 'node:child_process'
import {createHash} from 'node:crypto'
import {existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {root} from '../setup.mjs'

const SAMPLES = 3
/** Only quick tests read these. */
const NOT_READ = /^test\/(fixtures\/runs|text\/snapshots)\/|\.snap$/

/** @param {string[]} args */
function git(...args) {
  return execFileSync('git', args, {cwd: root, encoding: 'utf8', maxBuffer: Infinity})
}

/** Which third of the slowest tables this commit runs. Any three commits in a row run all cases. */
export function sampleOfCommit() {
  return Number(git('rev-list', '--count', 'HEAD')) % SAMPLES
}

/**
 * Covers all that a test may depend on, apart from the test files, which the logs know one by one.
 * @param {string} size
 */
export function buildHash(size) {
  const hash = createHash('sha256').update(`${process.version} ${size}`)
  for (const file of git('ls-files', '-z', '--cached', '--others', '--exclude-standard').split('\0').sort()) {
    const path = join(root, file)
    if (!/\.test\.tsx?$/.test(file) && !NOT_READ.test(file) && statSync(path, {throwIfNoEntry: false})?.isFile())
      hash.update(`\0${file}\0`).update(readFileSync(path))
  }
  return hash.digest('hex').slice(0, 16)
}

/**
 * A run continues the last one of its build if that was interrupted, or with `onlyFailed`. Otherwise it forgets the
 * passes of its parts.
 * @param {string} folder It has a folder for the last build.
 * @param {string} build
 * @param {{parts: string[], onlyFailed?: boolean}} options
 * @returns {{logOf(part: string): string, end(): void}}
 */
export function beginRun(folder, build, {parts, onlyFailed}) {
  const dir = join(folder, build)
  const unfinished = join(dir, 'unfinished')
  const logOf = part => join(dir, `${part}.jsonl`)
  mkdirSync(dir, {recursive: true})
  for (const other of readdirSync(folder)) if (other !== build) rmSync(join(folder, other), {recursive: true})
  if (!onlyFailed && !existsSync(unfinished)) for (const part of parts) rmSync(logOf(part), {force: true})
  writeFileSync(unfinished, '')
  return {logOf, end: () => rmSync(unfinished, {force: true})}
}
