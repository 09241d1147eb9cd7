// `npm run test:long [-- --list [--json]] [--part NAME]... [--jobs N] [--failed] [--all-cases] [--large] [--record]`
// runs the long tier (docs/internals/contributing.md). The last line is the sum: `N passed, N failed`.
import {join} from 'node:path'
import {parseArgs} from 'node:util'
import {root, setUp} from './setup.mjs'
import {isCpuIdle} from './testing/idle-cpu.mjs'
import {PARTS} from './testing/long-parts.mjs'
import {beginRun, buildHash, sampleOfCommit} from './testing/long-run.mjs'
import {closingLines, exitCodeOf} from './testing/part-results.mjs'
import {runRemaining} from './testing/resumable.mjs'
import {defaultJobs, runParts} from './testing/schedule.mjs'
import {filesOf} from './testing/selection.mjs'
import {usableCpus} from './testing/usable-cpus.mjs'

const TEST_TIMEOUT_MS = 20 * 60_000

const options = parseOptions()
if (options.list) {
  // The nightly workflow starts a job for each name in the JSON array.
  if (options.json) console.log(JSON.stringify(Object.keys(PARTS)))
  else for (const [name, {about}] of Object.entries(PARTS)) console.log(`${name.padEnd(20)}${about}`)
  process.exit(0)
}
const names = options.part ?? Object.keys(PARTS).filter(name => !options.record || PARTS[name].records)
const unknown = names.find(name => !Object.hasOwn(PARTS, name))
if (unknown !== undefined) refuse(`Unknown --part ${unknown}: use one of ${Object.keys(PARTS).join(', ')}.`)
if (options.jobs !== undefined && !/^[1-9]\d*$/.test(options.jobs))
  refuse(`--jobs must be a whole number of at least 1, not "${options.jobs}".`)

const setUpError = setUp()
if (setUpError) {
  console.log('0 passed, 1 failed')
  process.exit(setUpError)
}

const parts = names.map(name => ({name, ...PARTS[name]}))
const jobs = options.jobs === undefined ? defaultJobs(await usableCpus()) : Number(options.jobs)
const size = options.large ? 'large' : 'long'
const sample = options.large || options['all-cases'] || options.record ? undefined : String(sampleOfCommit())
const build = buildHash(options.record ? 'record' : size)
const run = beginRun(join(root, 'tmp', 'long-tier'), build, {parts: names, onlyFailed: options.failed})
const isOutputMixed = jobs > 1 && parts.length > 1
const runBegunMs = performance.now()
const results = await runParts(parts, jobs, runPart, isCpuIdle)
run.end()
const passedBefore = results.reduce((sum, result) => sum + result.passedBefore, 0)
console.log(`\nBuild ${build}.`)
if (passedBefore > 0) console.log(`${passedBefore} tests had passed on it before, and were not run again.`)
if (sample) console.log('The slowest tables ran every third case. --all-cases runs all of them.')
if (exitCodeOf(results) !== 0) console.log('--failed runs only the tests that have not passed.')
console.log(closingLines(results, secondsSince(runBegunMs)).join('\n'))
process.exitCode = exitCodeOf(results)

/**
 * @param {import('./testing/long-parts.mjs').Part & {name: string}} part
 * @returns {Promise<import('./testing/part-results.mjs').PartResult & {passedBefore: number}>}
 */
async function runPart(part) {
  const {name} = part
  console.log(`== ${name}: ${part.about}`)
  const args = [`--testTimeout=${options.large ? 0 : TEST_TIMEOUT_MS}`, '--hideSkippedTests']
  if (part.workers) args.push(`--maxWorkers=${part.workers}`)
  const variables = {
    CHRONIK_TEST_SIZE: size,
    CHRONIK_TEST_SAMPLE: sample,
    CHRONIK_TEST_RECORD: options.record ? '1' : undefined,
    // With this variable, every Node.js process parses all root certificates, which doubles the cost of its start.
    NODE_EXTRA_CA_CERTS: part.downloadsWithNpm ? process.env.NODE_EXTRA_CA_CERTS : undefined,
  }
  const begunMs = performance.now()
  const totals = await runRemaining({files: filesOf(name), log: run.logOf(name), sample: sample ?? 'all'}, args, {
    variables,
    reporter: 'verbose',
    prefix: isOutputMixed ? `[${name}] ` : undefined,
  })
  return {name, seconds: secondsSince(begunMs), ...totals}
}

/** @param {number} begunMs */
function secondsSince(begunMs) {
  return (performance.now() - begunMs) / 1_000
}

function parseOptions() {
  const known = {
    list: {type: 'boolean'},
    json: {type: 'boolean'},
    part: {type: 'string', multiple: true},
    jobs: {type: 'string'},
    failed: {type: 'boolean'},
    'all-cases': {type: 'boolean'},
    large: {type: 'boolean'},
    record: {type: 'boolean'},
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
