// `npm run bench -- verdicts`: how soon a real cluster gets its verdict, beside the last release. It needs an idle
// machine. Each run is printed as it ends.
//   --rows LIST     recovery, leaders or search. `search:900` limits each run of those rows to 900 s. Default: all.
//   --engines LIST  nats, etcd, kafka, raft (a small Raft server), or engine files. Default: those that have an aim.
//   --runs N        the runs of each version, in turns (1)
//   --limit N       interrupts each run after N seconds
//   --changes N     the leader changes of a run (20; 100 on a small server)
//   --old DIR       a built checkout of the last release, or none. Default: it is built from the git history, once.
// It also takes the flags of suite-run.mjs.
import {interleaved} from './figures.mjs'
import {median, root, row} from './measure.mjs'
import {OLD, oldRelease} from './old-release.mjs'
import {engineOf, runSuite} from './suite-run.mjs'
import {KINDS, speedUp} from './verdict-rows.mjs'

export default async function verdicts(flags) {
  const listOf = texts => texts?.flatMap(text => text.split(','))
  const rows = (listOf(flags.rows) ?? Object.keys(KINDS)).map(word => {
    const [, name, seconds = flags.limit] = /^(\w+)(?::(\d+))?$/.exec(word) ?? []
    return {word, kind: KINDS[name], limitMs: seconds && 1_000 * seconds}
  })
  const wrong = rows.find(({kind}) => !kind)
  if (wrong) {
    process.stderr.write(`No row "${wrong.word}". There are: ${Object.keys(KINDS).join(' ')}\n`)
    process.exitCode = 2
    return
  }
  const versions = [{name: 'this checkout', tree: root}]
  if (flags.old?.at(-1) !== 'none') versions.push({name: OLD, tree: oldRelease(flags)})
  for (const {kind, limitMs} of rows)
    for (const word of listOf(flags.engines) ?? Object.keys(kind.aims))
      await compare(kind, word, versions, limitMs, flags)
}

async function compare(kind, word, versions, limitMs, flags) {
  const engine = engineOf(word, flags)
  process.stdout.write(`  ${kind.title} on ${engine.name}\n`)
  const runs = new Map(versions.map(version => [version, []]))
  for (const version of interleaved(versions, flags.runs ?? 1)) {
    const run = await runSuite(version.tree, [...kind.args(word, flags), ...engine.args], flags, {limitMs})
    runs.get(version).push(run)
    process.stdout.write(`    ${version.name.padEnd(14)} ${describe(kind, run)}${flags.keep ? `; ${run.dir}` : ''}\n`)
  }
  const [now, old] = runs.values()
  if (!old) return
  const cpuMs = some => median(some.map(run => run.cpuMs))
  row('  faster by', speedUp(kind, now, old), kind.aims[word] && `${kind.aims[word]} x`)
  if ([...now, ...old].every(run => run.report && !run.wasCut))
    row('  less CPU time by', `${(cpuMs(old) / cpuMs(now)).toFixed(1)} x`)
}

function describe(kind, {wallMs, cpuMs, report, wasCut, lastLine}) {
  if (!report) return `no report: ${lastLine}`
  const verdict = wasCut ? 'interrupted at the limit' : (report.error?.code ?? report.result)
  return [
    `${(wallMs / 1_000).toFixed(1)} s, ${(cpuMs / 1_000).toFixed(1)} CPU s`,
    `${verdict}, ${report.counts.failed} failed`,
    `${report.closed} of ${report.required} required items`,
    kind.detail?.({wallMs, report}),
  ]
    .filter(Boolean)
    .join('; ')
}
