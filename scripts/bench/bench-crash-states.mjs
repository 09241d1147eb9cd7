// `npm run bench -- crash-states`: a default run of `crash-points` on each engine, beside the release before the screen.
//   --engines LIST  plan (synthetic traces), store, nats, etcd, kafka, rabbitmq, or engine files. Default: those six.
//   --set K=V       a setting for both versions; it can be repeated
//   --seconds N     the length of the old release's search (100 on the store, otherwise 300); 0 leaves it out
//   --for N         limits this version's search to N seconds
//   --old DIR       a built checkout of the old release. Default: it is built from the git history, once.
//   --user NAME     runs chronik as this user, for a program that refuses root
//   --keep DIR      keeps the run folders and the output there

import {execFileSync, spawn} from 'node:child_process'
import {once} from 'node:events'
import {appendFileSync, chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync} from 'node:fs'
import {homedir} from 'node:os'
import {basename, join, resolve} from 'node:path'
import {build} from 'esbuild'
import {andUndo, ended, inScratch, root, row} from './measure.mjs'
import {watchMemory} from './peak-memory.mjs'

const OLD = '1fc9a1e1'
const TRACE_STEP = 'file operations traced'
const SEARCH_STEP = 'a crash at each of them'
const PLAN_STEPS = 20_000
const SUBJECTS = {
  store: {name: 'The small store', engine: 'test/engines/store/engine.ts', seconds: 100},
  nats: {name: 'NATS', aims: {ratio: '30 x', allSites: '300 s'}},
  etcd: {name: 'etcd', aims: {ratio: '30 x', allSites: '300 s'}},
  kafka: {name: 'Kafka', aims: {ratio: '30 x', allSites: '600 s'}},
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
  const {name = basename(word), engine, seconds = 300, aims = {}} = SUBJECTS[word] ?? {}
  const file = engine ? join(root, engine) : /\.[cm]?[jt]s$/.test(word) && typedPath(word)
  const args = ['--engine', file || word, ...(flags.set ?? []).flatMap(pair => ['--set', pair])]
  const options = {cwd: dir, ...(flags.user && asUser(flags.user.at(-1), dir))}
  const limit = length => (length ? ['--for', `${length}s`] : [])

  const now = await search(root, [...args, ...limit(flags.for)], join(dir, 'new'), options)
  const {coverage, result, times, error} = now.report ?? {}
  if (!coverage) return row(name, `skipped: ${now.lastLine}`)
  const {states, screened = 0, covered, sites} = coverage
  row([name, ...(flags.set ?? [])].join(', '), `${error?.code ?? result}, ${covered} of ${sites.length} sites`)
  row('  first trace, whole search', `${inSeconds(now.traceMs)}, ${inSeconds(now.ms)}`)
  row('  every site, with the trace', times.allSitesMs ? inSeconds(times.allSitesMs) : 'not reached', aims.allSites)
  row('  screened states a minute, with the trace', perMinute(screened, now.ms))
  row('  cluster states a minute, with the trace', perMinute(states, now.ms))
  // Once the sites are covered, most of the time goes to the cluster.
  const screenedRate = times.screenedStateMs && 60_000 / times.screenedStateMs
  if (screenedRate) row('  screened states a minute, first trace to last site', screenedRate.toFixed(1))
  row("  peak memory of chronik's processes: RSS, PSS", memoryOf(now), '1,024 MB')
  if (now.peaks.helperRss > 0)
    row('  peak memory of the JVMs for lone nodes: RSS', `${now.peaks.helperRss.toFixed(0)} MB`)
  if (flags.keep) row('  run folders', dir)
  if (flags.seconds === 0) return

  const tree = flags.old ? typedPath(flags.old.at(-1)) : buildOldRelease()
  const old = await search(tree, [...args, ...limit(flags.seconds ?? seconds)], join(dir, 'old'), options)
  const done = statesOfOldRelease(old)
  if (old.report?.error) row(`  ${OLD} ended early; counted to its last progress line`, old.report.error.code)
  row(`  ${OLD}: peak memory: RSS, PSS`, memoryOf(old))
  if (!done?.states) return row(`  ${OLD}: no state was checked`, old.lastLine)
  row(`  ${OLD}: first trace, whole search`, `${inSeconds(old.traceMs)}, ${inSeconds(done.ms)}`)
  row(`  ${OLD}: cluster states a minute, with the trace`, perMinute(done.states, done.ms))
  const gains = (ms, oldMs) => [screened, states].map(count => ratio(count / ms, done.states / oldMs)).join(', ')
  row('  screened, cluster: against it, with the traces', gains(now.ms, done.ms), aims.ratio)
  row('  screened, cluster: against it, after the first traces', gains(now.ms - now.traceMs, done.ms - old.traceMs))
  const oldRate = (60_000 * done.states) / (done.ms - old.traceMs)
  if (screenedRate) row('  screened: against it, first trace to last site', ratio(screenedRate, oldRate), aims.ratio)
}

/** A run that finds a bug, or runs out of memory, is measured too. */
async function search(tree, args, out, options) {
  const command = [join(tree, 'bin/run.js'), 'verify', 'crash-points', ...args, '--out', out]
  const child = spawn(process.execPath, command, {...options, stdio: ['ignore', 'pipe', 'pipe']})
  const stopWatching = watchMemory(child.pid)
  const printed = []
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', text => {
      printed.push({text, atMs: performance.now()})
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
  const lastLine = printed.at(-1)?.text.trim().split('\n').at(-1) ?? ''
  return {report, printed, peaks, lastLine, traceMs, ms: traceMs + tookMs(SEARCH_STEP)}
}

/** Its report has no count. If it died, the time in which it made no more progress does not count against it. */
function statesOfOldRelease({report, printed, traceMs, ms}) {
  const countIn = text => Number(/([\d,]+) crash states? at/.exec(text)?.[1].replaceAll(',', '') ?? 0)
  const states = countIn([...(report?.steps.map(step => step.note) ?? []), ...(report?.findings ?? [])].join('\n'))
  if (states > 0) return {states, ms}
  const most = Math.max(...printed.map(({text}) => countIn(text)))
  const traced = printed.find(({text}) => text.includes(TRACE_STEP) && text.includes('PASS'))
  return traced && {states: most, ms: traceMs + printed.find(({text}) => countIn(text) === most).atMs - traced.atMs}
}

function buildOldRelease() {
  const tree = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'chronik-bench', OLD)
  if (existsSync(join(tree, 'dist/.built'))) return tree
  mkdirSync(tree, {recursive: true})
  const input = execFileSync('git', ['archive', OLD], {cwd: root, maxBuffer: 2 ** 30})
  execFileSync('tar', ['-x', '-C', tree], {input})
  execFileSync(process.execPath, [join(tree, 'scripts/setup.mjs')], {stdio: 'inherit'})
  return tree
}

/** The options of `spawn` for another user, whose home is `dir`. */
function asUser(name, dir) {
  const [uid, gid] = ['-u', '-g'].map(flag => Number(execFileSync('id', [flag, '--', name], {encoding: 'utf8'})))
  chownSync(dir, uid, gid)
  return {uid, gid, env: {PATH: process.env.PATH, HOME: dir, LANG: 'C.UTF-8'}}
}

/** npm runs a script in the root of the package. */
const typedPath = path => resolve(process.env.INIT_CWD ?? '.', path)
const ratio = (a, b) => `${(a / b).toFixed(1)} x`
const inSeconds = ms => `${(ms / 1_000).toFixed(0)} s`
const perMinute = (count, ms) => `${((60_000 * count) / ms).toFixed(1)} (${count} in all)`
const memoryOf = ({peaks}) => `${peaks.rss.toFixed(0)} MB, ${peaks.pss.toFixed(0)} MB`
