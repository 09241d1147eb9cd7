// `npm run test:long [-- --list [--json]] [--part NAME]... [--large]`: the long tier (docs/internals/contributing.md).
// The last line is the sum: `N passed, N failed`.
import {parseArgs} from 'node:util'
import {setUp} from './setup.mjs'
import {PARTS} from './testing/long-parts.mjs'
import {closingLines, exitCodeOf} from './testing/part-results.mjs'
import {selectionOf} from './testing/selection.mjs'
import {runVitest} from './testing/vitest.mjs'

const TEST_TIMEOUT_MS = 20 * 60_000

const options = parseOptions()
if (options.list) {
  // The nightly workflow starts a job for each name in the JSON array.
  if (options.json) console.log(JSON.stringify(Object.keys(PARTS)))
  else for (const [name, {about}] of Object.entries(PARTS)) console.log(`${name.padEnd(20)}${about}`)
  process.exit(0)
}
const unknown = options.part.find(name => !Object.hasOwn(PARTS, name))
if (unknown !== undefined) refuse(`Unknown --part ${unknown}: use one of ${Object.keys(PARTS).join(', ')}.`)

const setUpError = setUp()
if (setUpError) {
  console.log('0 passed, 1 failed')
  process.exit(setUpError)
}

const results = []
for (const name of options.part) results.push(await runPart(name))
console.log(closingLines(results).join('\n'))
process.exitCode = exitCodeOf(results)

/**
 * @param {string} name
 * @returns {Promise<import('./testing/part-results.mjs').PartResult>}
 */
async function runPart(name) {
  const part = PARTS[name]
  console.log(`== ${name}: ${part.about}`)
  const {files, tagsFilter} = selectionOf(part)
  const args = [`--testTimeout=${options.large ? 0 : TEST_TIMEOUT_MS}`, '--hideSkippedTests', ...files]
  if (tagsFilter) args.push(`--tagsFilter=${tagsFilter}`)
  if (part.workers) args.push(`--maxWorkers=${part.workers}`)
  const begun = performance.now()
  const totals = await runVitest(args, {CHRONIK_TEST_SIZE: options.large ? 'large' : 'long'}, 'verbose')
  return {name, seconds: (performance.now() - begun) / 1_000, ...totals}
}

function parseOptions() {
  const known = {
    list: {type: 'boolean'},
    json: {type: 'boolean'},
    part: {type: 'string', multiple: true, default: Object.keys(PARTS)},
    large: {type: 'boolean'},
  }
  try {
    return parseArgs({options: known}).values
  } catch (error) {
    return refuse(error.message)
  }
}

/** @param {string} message */
function refuse(message) {
  process.stderr.write(`${message}\n`)
  process.exit(2)
}
