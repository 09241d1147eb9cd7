// Which test files a part of the long tier runs.
import {readdirSync} from 'node:fs'
import {join} from 'node:path'
import {root} from '../setup.mjs'
import {PARTS} from './long-parts.mjs'

const DEFAULT_PART = 'variants'

/** @returns {string[]} Every test file, relative to the project's root. */
export function testFiles() {
  return readdirSync(join(root, 'test'), {recursive: true, encoding: 'utf8'})
    .filter(name => /\.test\.tsx?$/.test(name))
    .map(name => `test/${name}`)
    .sort()
}

/**
 * The word before `.long` or `.also-long` names the part: `suites.kafka.long.test.ts` is in the part `kafka`. If no
 * part has that name, as for `ports.long.test.ts`, the file is in the default part.
 * @param {string} file
 * @returns {string | undefined} Undefined if the long tier does not run the file.
 */
export function partOf(file) {
  const word = /([^./]+)\.(?:also-)?long\./.exec(file)?.[1]
  if (word === undefined) return undefined
  return Object.hasOwn(PARTS, word) ? word : DEFAULT_PART
}

/** @param {string} part */
export function filesOf(part) {
  return testFiles().filter(file => partOf(file) === part)
}
