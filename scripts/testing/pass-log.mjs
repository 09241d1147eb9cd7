// Remembers which tests of one part have passed on one build, so that the long tier need not run them again.
import {appendFileSync, existsSync, readFileSync} from 'node:fs'

/**
 * A line of the log. The first kind begins a run of Vitest. pass-reporter.ts appends the others as results arrive.
 * @typedef {Run | Result} Line
 * @typedef {object} Run
 * @property {Record<string, string>} versions The hash of each test file.
 * @property {string} sample Which cases of the tables it has.
 * @typedef {object} Result
 * @property {string} file
 * @property {string} [test] This test has passed.
 * @property {number} [passed] The whole file has passed, with so many tests.
 * @property {boolean} [isBroken] It has failed outside its tests, as in a hook, so none of its passes counts.
 */

/**
 * @param {string} path
 * @param {Line} line
 */
export function appendLine(path, line) {
  // The line break comes first, so that a line which a crash has cut short does not spoil the next one.
  appendFileSync(path, `\n${JSON.stringify(line)}`)
}

/**
 * What a new run can leave out. A pass counts only for the same contents of its file.
 * @param {string} path
 * @param {Run} next
 * @returns {{files: Record<string, number>, tests: Record<string, string[]>}} The files that have passed whole, with the
 *   number of their tests, and the passed tests of the other files.
 */
export function earlierPasses(path, next) {
  const [files, tests] = [{}, {}]
  let run
  for (const line of linesOf(path)) {
    if ('versions' in line) run = line
    else if (run?.versions[line.file] !== next.versions[line.file]) continue
    else if (line.isBroken) for (const passes of [files, tests]) delete passes[line.file]
    else if (line.test !== undefined) tests[line.file] = [...(tests[line.file] ?? []), line.test]
    else if (run.sample === next.sample) files[line.file] = line.passed
  }
  for (const file of Object.keys(files)) delete tests[file]
  return {files, tests}
}

/**
 * @param {string} path
 * @returns {Line[]}
 */
function linesOf(path) {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n') : []
  return lines.flatMap(line => {
    try {
      return JSON.parse(line)
    } catch {
      return []
    }
  })
}
