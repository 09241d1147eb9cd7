// `npm run bench -- crash-states`: a default run of `crash-points` on each engine, beside one of the last release.
//   --engines LIST  plan (synthetic traces), store, nats, etcd, kafka, rabbitmq, or engine files. Default: those six.
//   --set K=V       a setting for both versions; it can be repeated
//   --seconds N     0 leaves the old release out
//   --for N         limits both searches to N seconds
//   --old DIR       a built checkout of the old release. Default: it is built from the git history, once.
//   --user NAME     runs chronik as this user, for a program that refuses root
//   --keep DIR      keeps the run folders and the output there

import {execFileSync, spawn} from 'node:child_process'
import {once} from 'node:events'
import {appendFileSync, chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {build} from 'esbuild'
import {andUndo, ended, inScratch, root, row} from './measure.mjs'
import {OLD, oldRelease, typedPath} from './old-release.mjs'
import {watchMemory} from './peak-memory.mjs'

const TRACE_STEP = 'file operations traced'
const SEARCH_STEP = 'a crash at each of them'
const PLAN_STEPS = 20_000
const SUBJECTS = {
  store: {name: 'The small store', engine: 'test/servers/store/engine.ts'},
  nats: {name: 'NATS'},
  etcd: {name: 'etcd'},
  kafka: {name: 'Kafka'},
  rabbitmq: {name: 'RabbitMQ'},
}

export default async function crashStates(flags) {
  const words = flags.engines?.flatMap(list => list.split(',')) ?? ['plan', ...Object.keys(SUBJECTS)]
  for (const word of words)
    if (word === 'plan') await inScratch(planning)
    else if (flags.keep) {
      const kept = typedPath(flags.keep.at(-1))
      mkdirSync(kept, {recursive: true})
      await compare(word, flags, mkdtempSync(join(kept, `${basename(word)}-`)))
    } else await inScratch(dir => compare(word, flags, dir))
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

async function compare(word, flags, dir) {
  const {name = basename(word), engine} = SUBJECTS[word] ?? {}
  const file = engine ? join(root, engine) : /\.[cm]?[jt]s$/.test(word) && typedPath(word)
  const settings = (flags.set ?? []).flatMap(pair => ['--set', pair])
  const args = ['--engine', file || word, ...settings, ...(flags.for ? ['--for', `${flags.for}s`] : [])]
  const options = {cwd: dir, ...(flags.user && asUser(flags.user.at(-1), dir))}
  const now = await search(root, args, join(dir, 'new'), options)
  describe([name, ...(flags.set ?? [])].join(', '), now)
  if (flags.keep) row('  run folders', dir)
  if (flags.seconds === 0 || !now.report?.coverage) return
  const old = await search(oldRelease(flags), args, join(dir, 'old'), options)
  describe(`${name} with ${OLD}`, old)
  row('  whole search, against it', ratio(now.ms, old.ms), 'at most 1.5 x')
}

function describe(name, run) {
  const {coverage, result, times, error} = run.report ?? {}
  if (!coverage) return row(name, `skipped: ${run.lastLine}`)
  const {states, screened = 0, covered, sites, events = []} = coverage
  const reached = events.filter(({isReached}) => isReached).length
  row(name, `${error?.code ?? result}, ${covered} of ${sites.length} sites, ${reached} events`)
  row('  first trace, whole search', `${inSeconds(run.traceMs)}, ${inSeconds(run.ms)}`)
  row('  required work, with the trace', times.allSitesMs ? inSeconds(times.allSitesMs) : 'not done')
  if (times.meanRecoveryMs)
    row(
      '  a full check, against a start up to the first writes',
      ratio(times.fullCheckMs, times.meanRecoveryMs),
      'at most 1.5 x',
    )
  row('  screened states a minute, with the trace', perMinute(screened, run.ms))
  row('  cluster states a minute, with the trace', perMinute(states, run.ms))
  row("  peak memory of chronik's processes: RSS, PSS", memoryOf(run), '1,024 MB')
  if (run.peaks.helperRss > 0)
    row('  peak memory of the JVMs for lone nodes: RSS', `${run.peaks.helperRss.toFixed(0)} MB`)
}

/** A run that finds a bug, or runs out of memory, is measured too. */
async function search(tree, args, out, options) {
  const command = [join(tree, 'bin/run.js'), 'verify', 'crash-points', ...args, '--out', out]
  const child = spawn(process.execPath, command, {...options, stdio: ['ignore', 'pipe', 'pipe']})
  const stopWatching = watchMemory(child.pid)
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', text => {
      output += text
      appendFileSync(`${out}.log`, text)
    })
  let peaks
  const stop = () => {
    child.kill('SIGINT')
    peaks = stopWatching()
  }
  await andUndo(stop, () => once(child, 'close'))
  const file = join(out, 'report.json')
  const report = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined
  const tookMs = title => report?.steps.find(step => step.title === title)?.tookMs ?? 0
  const traceMs = tookMs(TRACE_STEP)
  const lastLine = output.trim().split('\n').at(-1)
  return {report, peaks, lastLine, traceMs, ms: traceMs + tookMs(SEARCH_STEP)}
}

/** The options of `spawn` for another user, whose home is `dir`. */
function asUser(name, dir) {
  const [uid, gid] = ['-u', '-g'].map(flag => Number(execFileSync('id', [flag, '--', name], {encoding: 'utf8'})))
  chownSync(dir, uid, gid)
  return {uid, gid, env: {PATH: process.env.PATH, HOME: dir, LANG: 'C.UTF-8'}}
}

const ratio = (a, b) => `${(a / b).toFixed(1)} x`
const inSeconds = ms => `${(ms / 1_000).toFixed(0)} s`
const perMinute = (count, ms) => `${((60_000 * count) / ms).toFixed(1)} (${count} in all)`
const memoryOf = ({peaks}) => `${peaks.rss.toFixed(0)} MB, ${peaks.pss.toFixed(0)} MB`
