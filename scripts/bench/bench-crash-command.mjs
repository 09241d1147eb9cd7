// `npm run bench -- crash-command`: the checks per second of a crash search on a command, beside those of the check
// alone on every core, the time to a first finding, and a complete search beside that of the last release.
// --runs N rounds (3), --seconds N for each search (10), --old DIR a built checkout of that release.
import {readFileSync, writeFileSync} from 'node:fs'
import {availableParallelism} from 'node:os'
import {join} from 'node:path'
import {execa} from 'execa'
import {chronikPath, ended, inScratch, median, row} from './measure.mjs'
import {OLD, oldRelease} from './old-release.mjs'

const RUN = 'set -e; for k in $(seq 40); do echo $k > new; sync new; mv new key$k; sync .; echo $k; done'
const CHECKS = {
  shell: 'last=$(tail -n 1); [ -z "$last" ] || [ "$(cat key$last)" = "$last" ]',
  'Node.js': `node -e 'const {readFileSync: read} = require("fs"); for (const k of String(read(0)).split("\\n")) if (k && +read("key" + k) != k) process.exit(1)'`,
}
const SMALL = ['--setup', 'echo old > f', '--run', 'echo new > f && sync f', '--check', 'test -s f']

export default async function crashCommand({runs = 3, seconds = 10, old} = {}) {
  for (const [name, check] of Object.entries(CHECKS)) {
    const [alone, searched] = [[], []]
    for (let n = 0; n < runs; n++) {
      alone.push(await rateAlone(check))
      searched.push(await rateOfSearch(check, seconds))
    }
    const [own, ours] = [median(alone), median(searched)]
    row(
      `a check in ${name}: alone, in the search`,
      `${own.toFixed(0)}/s, ${ours.toFixed(0)}/s: ${(own / ours).toFixed(1)} x`,
      'under 2 x',
    )
  }
  const times = []
  for (let n = 0; n < runs; n++) times.push((await searchedWith([...SMALL, '--fail-fast'], 1)).durationMs)
  row('to the first finding, whole command', `${(median(times) / 1_000).toFixed(1)} s`, 'under 5 s')
  const short = ['--run', RUN.replace('seq 40', 'seq 4'), '--check', CHECKS.shell]
  for (const [name, program] of [
    ['', chronikPath],
    [` with ${OLD}`, join(oldRelease({old}), 'bin/run.js')],
  ]) {
    const all = []
    for (let n = 0; n < runs; n++) all.push(await searchedWith(short, 0, program))
    const seconds = median(all.map(({durationMs}) => durationMs)) / 1_000
    row(`a complete search of 20 operations${name}`, `${seconds.toFixed(1)} s`, name ? undefined : 'under 15 s')
  }
}

function rateAlone(check) {
  return inScratch(async dir => {
    writeFileSync(join(dir, 'printed'), (await execa('sh', ['-c', RUN], {cwd: dir, stripFinalNewline: false})).stdout)
    const loop = 'cd "$1"; while sh -c "$2" < printed; do echo; done'
    const args = ['3', 'sh', '-c', loop, 'loop', dir, check]
    const cores = Array.from({length: availableParallelism()}, () =>
      ended('sh', ['-c', 'timeout "$@"; true', '-', ...args]),
    )
    return (await Promise.all(cores)).reduce((sum, {stdout, ms}) => sum + stdout.length / (ms / 1_000), 0)
  })
}

/** It counts the different states, in all the time of the search, which also traces and injects errors. */
async function rateOfSearch(check, seconds) {
  const {report} = await searchedWith(['--run', RUN, '--check', check, '--for', `${seconds}s`, '--allow-partial'], 0)
  return 1_000 / report.times.crashStateMs
}

function searchedWith(flags, expectedExit, program = chronikPath) {
  return inScratch(async dir => {
    const args = [program, 'verify', 'crash-points', ...flags, '--json', '--out', join(dir, 'run')]
    const {durationMs, exitCode, stdout} = await execa(process.execPath, args, {reject: false})
    if (exitCode !== expectedExit) throw new Error(`the search exits with ${exitCode}: ${stdout.slice(0, 500)}`)
    return {durationMs, report: JSON.parse(readFileSync(join(dir, 'run', 'report.json'), 'utf8'))}
  })
}
