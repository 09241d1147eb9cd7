// `npm test`, `npm run test:e2e` and `npm run test:brokers`: set up, then run one stage (docs/internals/contributing.md).
// The last line is the sum: `N passed, N failed`.
import {root, setUp} from './setup.mjs'
import {usableCpus} from './testing/usable-cpus.mjs'
import {runVitest} from './testing/vitest.mjs'

const STAGES = {
  quick: () => [
    check('lint', 'biome', ['check', '.']),
    check('types', 'npm', ['run', '--silent', 'types']),
    tests('quick'),
  ],
  brokers: () => {
    // Kafka's brokers fence each other when they get too little CPU time, so they do not run beside the others.
    const others = tests('brokers', ['--exclude=test/engines/kafka/**'])
    return [others, others.then(() => tests('brokers', ['test/engines/kafka/']))]
  },
  e2e: () => [check('unused code', 'knip', ['--no-progress']), endToEndTests()],
}

const stage = process.argv.slice(2).join(' ') || 'quick'
if (!Object.hasOwn(STAGES, stage)) {
  process.stderr.write(`Unexpected argument "${stage}". To run one file: npx vitest run FILE\n`)
  process.exit(2)
}
const broken = setUp()
// These stages download nothing. With this variable, every Node.js process parses all root certificates as it starts.
delete process.env.NODE_EXTRA_CA_CERTS
const results = broken ? [{passed: 0, failed: 1}] : await Promise.all(STAGES[stage]())
const [passed, failed] = ['passed', 'failed'].map(key => results.reduce((sum, result) => sum + result[key], 0))
for (const {summary} of results) if (summary) console.log(summary)
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = broken || (failed > 0 ? 1 : 0)

/**
 * @param {string} tier The start of the names of its projects in vitest.config.ts.
 * @param {string[]} [flags]
 */
function tests(tier, flags = []) {
  return runVitest([`--project=${tier}*`, ...flags])
}

/** These spend part of their time waiting for elections and timeouts, which a further worker uses. */
async function endToEndTests() {
  const workers = Math.floor(await usableCpus()) + 1
  return tests('e2e', [`--maxWorkers=${workers}`])
}

/**
 * Runs a tool as one check, at the lowest priority: it uses the CPU while tests wait. Its output is kept if it fails.
 * @param {string} title
 * @param {string} tool
 * @param {string[]} args
 */
async function check(title, tool, args) {
  // Only now are the packages installed.
  const {execa} = await import('execa')
  const done = await execa('nice', ['-n', '19', tool, ...args], {
    cwd: root,
    preferLocal: true,
    all: true,
    reject: false,
    stdin: 'ignore',
  })
  if (done.failed) return {passed: 0, failed: 1, summary: `${done.all || done.message}\nFAIL  ${title}`}
  return {passed: 1, failed: 0, summary: `ok    ${title}`}
}
