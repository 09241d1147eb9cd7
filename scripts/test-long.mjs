// `npm run test:long [-- --list] [--part NAME [--shard I/N]]`: the long tier. Options of single parts:
//   seeds     --from S --to S --for DUR --workers N
//   plants    --workers N
//   busy      --starts N --consumers N --verifies N
//   mutants   see scripts/mutants/main.ts
// The last line is the sum: `N passed, N failed`.
import {spawn, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {parseArgs} from 'node:util'
import {COUNTS, onBusyMachines} from './bench/bench-busy.mjs'
import {install, root, setUp} from './setup.mjs'
import {PARTS} from './testing/long-parts.mjs'
import {sweepSeeds} from './testing/seeds.mjs'
import {runVitest} from './testing/vitest.mjs'

const SEEDS = 20_000
/** What only the mutants take. */
const OF_MUTANTS = ['mutants', 'seed', 'seeds', 'in', 'real', 'suites']

const OPTIONS = {
  list: {type: 'boolean'},
  part: {type: 'string'},
  shard: {type: 'string', default: '1/1'},
  from: {type: 'string', default: '1'},
  to: {type: 'string', default: String(SEEDS)},
  for: {type: 'string'},
  workers: {type: 'string'},
  again: {type: 'boolean'},
  ...Object.fromEntries([...Object.keys(COUNTS), ...OF_MUTANTS].map(name => [name, {type: 'string'}])),
}

const values = parseOptions()
if (values.list) {
  for (const [name, {about, shards}] of Object.entries(PARTS))
    console.log(`${`${name}${shards ? ` --shard I/${shards}` : ''}`.padEnd(23)}${about}`)
  process.exit(0)
}
if (values.part !== undefined && !Object.hasOwn(PARTS, values.part))
  refuse(`Unknown --part ${values.part}: use one of ${Object.keys(PARTS).join(', ')}.`)
const [, shard, shards] = /^(\d+)\/(\d+)$/.exec(values.shard)?.map(Number) ?? []
if (!(shard >= 1 && shard <= shards)) refuse(`Invalid --shard ${values.shard}: use I/N with I from 1 to N.`)
if (shards > 1 && !PARTS[values.part]?.shards) refuse('--shard needs a --part that can be split; --list shows them.')
const [first, last] = [Number(values.from), Number(values.to)]
if (!Number.isSafeInteger(first) || !Number.isSafeInteger(last) || first < 0 || last < first)
  refuse(`--from ${values.from} --to ${values.to}: whole numbers, the first not above the second`)
if (last - first + 1 < shards) refuse('There are more shards than seeds.')
const seedAfterShard = n => first + Math.floor(((last - first + 1) * n) / shards)
const [from, to] = [seedAfterShard(shard - 1), seedAfterShard(shard) - 1]
if (values.part === 'mutants') process.exit((values.real ? setUp() : install()) || mutants())
const broken = setUp()
if (broken) {
  console.log('0 passed, 1 failed')
  process.exit(broken)
}

let passed = 0
const failures = []
const RUNNERS = {seeds, plants, busy, variants, properties, 'self-test': selfTest}
for (const part of values.part ? [values.part] : Object.keys(PARTS).filter(name => name !== 'mutants')) {
  console.log(`== ${part}: ${PARTS[part].about}`)
  const {files = [], repeats = []} = PARTS[part]
  await (RUNNERS[part]?.() ?? tests(part, [...files, ...repeats]))
}
for (const failure of failures) console.log(failure)
console.log(`${passed} passed, ${failures.length} failed`)
process.exitCode = failures.length > 0 || passed === 0 ? 1 : 0

function parseOptions() {
  try {
    return parseArgs({options: OPTIONS}).values
  } catch (error) {
    return refuse(error.message)
  }
}

/** @param {string} message */
function refuse(message) {
  process.stderr.write(`${message}\n`)
  process.exit(2)
}

/**
 * @param {string} part
 * @param {string[]} args
 */
async function tests(part, args) {
  const env = {...PARTS[part].env, CHRONIK_TEST_SHARD: values.shard}
  const totals = await runVitest(['--testTimeout=3600000', ...args], env)
  passed += totals.passed
  for (let n = 0; n < totals.failed; n++) failures.push(`FAIL a test of ${part}, shown above`)
}

/** Loads only the files that mention the tag; Vitest would import all of them to find it. */
function variants() {
  return tests('variants', ['--tagsFilter=long', ...testFilesWith("'long'")])
}

function properties() {
  return tests('properties', ['--tagsFilter=!long', ...testFilesWith('helpers/sweep.ts')])
}

/** @param {string} text */
function testFilesWith(text) {
  return readdirSync(join(root, 'test'), {recursive: true})
    .map(name => join(root, 'test', name))
    .filter(file => /\.test\.tsx?$/.test(file) && readFileSync(file, 'utf8').includes(text))
}

async function selfTest() {
  const child = spawn(process.execPath, [join(root, 'bin/run.js'), 'verify', '--self-test'], {stdio: 'inherit'})
  const [code] = await once(child, 'close')
  if (code === 0) passed++
  else failures.push(`FAIL chronik verify --self-test ended with ${code}`)
}

/**
 * `chronik sim --self-test`: a planted bug that is caught, or a harmless change that stays green, is one that passed.
 */
async function plants() {
  const args = ['sim', '--self-test', '--json']
  if (values.workers !== undefined) args.push('--workers', values.workers)
  const child = spawn(process.execPath, [join(root, 'bin/run.js'), ...args], {stdio: ['ignore', 'pipe', 'inherit']})
  const before = failures.length
  createInterface({input: child.stdout}).on('line', line => {
    const {plant, control, vacuous = []} = JSON.parse(line)
    if (plant && !plant.caught) failures.push(`FAIL ${plant.id} ${plant.name} escaped ${plant.seeds} seeds`)
    else if (control?.accused)
      failures.push(
        `FAIL ${control.name} caused a false positive at seed ${control.accused.seed}: ${control.accused.check}`,
      )
    else if (plant || control) passed++
    for (const id of vacuous) failures.push(`FAIL ${id} is vacuous: no planted bug made it fail`)
  })
  const [code] = await once(child, 'close')
  if (code !== 0 && failures.length === before) failures.push(`FAIL chronik sim --self-test ended with ${code}`)
  console.log(`plants: ${failures.length - before} failed`)
}

/** Needs no build: it bundles each mutant for itself. */
function mutants() {
  const given = OF_MUTANTS.flatMap(name => (values[name] === undefined ? [] : [`--${name}`, values[name]]))
  if (values.workers !== undefined) given.push('--workers', values.workers)
  const tsx = join(root, 'node_modules/tsx/dist/loader.mjs')
  const args = ['--import', tsx, join(root, 'scripts/mutants/main.ts'), ...given, ...(values.again ? ['--again'] : [])]
  return spawnSync(process.execPath, args, {stdio: 'inherit'}).status ?? 1
}

/** Each start, reader and verdict that a machine without time did not change is one that passed. */
async function busy() {
  const counts = Object.keys(COUNTS).flatMap(name => (values[name] === undefined ? [] : [[name, Number(values[name])]]))
  const done = await onBusyMachines(Object.fromEntries(counts), text => console.log(text))
  passed += done.passed
  failures.push(...done.failures.map(text => `FAIL ${text}`))
}

async function seeds() {
  const done = await sweepSeeds({from, to, duration: values.for, workers: values.workers})
  passed += done.passed
  failures.push(...done.failures)
}
