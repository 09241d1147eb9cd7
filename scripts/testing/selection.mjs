// Which test files a part of the long tier runs.
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {root} from '../setup.mjs'
import {PARTS} from './long-parts.mjs'

/** @returns {string[]} Every test file, relative to the project's root. */
export function testFiles() {
  return readdirSync(join(root, 'test'), {recursive: true, encoding: 'utf8'})
    .filter(name => /\.test\.tsx?$/.test(name))
    .map(name => `test/${name}`)
    .sort()
}

/**
 * Whether a file may have a test with the tag `long`. To know for certain, Vitest would have to import every file.
 * @param {string} file
 */
export function hasLongTag(file) {
  const text = readFileSync(join(root, file), 'utf8')
  return /\btags\b/.test(text) && text.includes("'long'")
}

/**
 * The files of a part. Without a filter, it runs all their tests.
 * @param {import('./long-parts.mjs').Part} part
 * @returns {{files: string[], tagsFilter?: string}}
 */
export function selectionOf(part) {
  const {variantsOf} = part
  if (!variantsOf) return {files: wholeFilesOf(part)}
  const runWhole = Object.values(PARTS).flatMap(wholeFilesOf)
  const files = testFiles().filter(file => variantsOf(file) && hasLongTag(file) && !runWhole.includes(file))
  return {files, tagsFilter: 'long'}
}

/** @param {import('./long-parts.mjs').Part} part */
function wholeFilesOf({files = [], repeats = []}) {
  return [...files, ...repeats]
}
