// `npm run bench -- crash-states`: the states per minute and the memory of a default run of `crash-points` on each
// engine. The benchmark `verdicts` compares its time with that of the last release.
//   --engines LIST  plan (synthetic traces), store, nats, etcd, kafka, rabbitmq, or engine files. Default: those six.
//   --for N         limits each search to N seconds
// It also takes the flags of suite-run.mjs.
import {join} from 'node:path'
import {build} from 'esbuild'
import {ended, inScratch, root, row} from './measure.mjs'
import {watchMemory} from './peak-memory.mjs'
import {engineOf, runSuite} from './suite-run.mjs'

const PLAN_STEPS = 20_000
const ENGINES = ['plan', 'store', 'nats', 'etcd', 'kafka', 'rabbitmq']

export default async function crashStates(flags) {
  for (const word of flags.engines?.flatMap(list => list.split(',')) ?? ENGINES)
    await (word === 'plan' ? inScratch(planning) : search(word, flags))
}

async function planning(dir) {
  const outfile = join(dir, 'plan-speed.mjs')
  const entryPoints = [join(root, 'scripts/bench/plan-speed.ts')]
  await build({entryPoints, outfile, bundle: true, platform: 'node', format: 'esm', logLevel: 'warning'})
  for (const shape of ['NATS', 'Kafka']) {
    const measure = async steps =>
      JSON.parse((await ended(process.execPath, ['--expose-gc', outfile, shape, String(steps)])).stdout)
    const [short, long] = [await measure(PLAN_STEPS), await measure(10 * PLAN_STEPS)]
    const cost = ({ms, megabytes}) => `${(ms / 1_000).toFixed(2)} CPU s, ${megabytes.toFixed(0)} MB`
    row(`Planning ${PLAN_STEPS.toLocaleString('en')} operations like ${shape}'s`, cost(short))
    row('  ten times as many', cost(long))
    row('  time, memory', `${ratio(long.ms, short.ms)}, ${ratio(long.megabytes, short.megabytes)}`, 'about 10 x')
  }
}

async function search(word, flags) {
  const {name, args} = engineOf(word, flags)
  let stopWatching
  const onStart = pid => {
    stopWatching = watchMemory(pid)
  }
  const run = await runSuite(root, ['crash-points', ...args, ...(flags.for ? ['--for', `${flags.for}s`] : [])], flags, {
    onStart,
  })
  describe(name, {...run, peaks: stopWatching()})
  if (flags.keep) row('  run folder', run.dir)
}

function describe(name, run) {
  const {coverage, result, times, error} = run.report ?? {}
  if (!coverage) return row(name, `skipped: ${run.lastLine}`)
  const {states, screened = 0, covered, sites, events = []} = coverage
  const reached = events.filter(({isReached}) => isReached).length
  row(name, `${error?.code ?? result}, ${covered} of ${sites.length} sites, ${reached} events`)
  row('  whole search', inSeconds(run.wallMs))
  row('  required work, with the trace', times.allSitesMs ? inSeconds(times.allSitesMs) : 'not done')
  if (times.meanRecoveryMs)
    row(
      '  a full check, against a start up to the first writes',
      ratio(times.fullCheckMs, times.meanRecoveryMs),
      'at most 1.5 x',
    )
  row('  screened states a minute, with the trace', perMinute(screened, run.wallMs))
  row('  cluster states a minute, with the trace', perMinute(states, run.wallMs))
  row("  peak memory of chronik's processes: RSS, PSS", memoryOf(run), '1,024 MB')
  if (run.peaks.helperRss > 0)
    row('  peak memory of the JVMs for lone nodes: RSS', `${run.peaks.helperRss.toFixed(0)} MB`)
}

const ratio = (a, b) => `${(a / b).toFixed(1)} x`
const inSeconds = ms => `${(ms / 1_000).toFixed(0)} s`
const perMinute = (count, ms) => `${((60_000 * count) / ms).toFixed(1)} (${count} in all)`
const memoryOf = ({peaks}) => `${peaks.rss.toFixed(0)} MB, ${peaks.pss.toFixed(0)} MB`
