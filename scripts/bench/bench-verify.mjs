// `npm run bench -- verify`: the whole of `verify recovery`, with its CPU time and the phases that its own report times.
// A run that fails is timed in turns with it.
// CHRONIK_BENCH_AGAINST names a built checkout of another version: then both run the lab of that version, turn by turn,
// so that they gather the same evidence for the same checks. --runs N rounds (5).
import {copyFileSync, mkdirSync, readFileSync, symlinkSync} from 'node:fs'
import {cpus} from 'node:os'
import {join} from 'node:path'
import {execa} from 'execa'
import {ended, inScratch, median, root, row} from './measure.mjs'

export default async function verify({runs = 5} = {}) {
  const [own, failing] = [[], []]
  for (let n = 0; n < runs; n++) {
    own.push(await measured(root, 'recovery'))
    failing.push(await failingMs())
  }
  row('verify recovery, whole', seconds(own.map(r => r.ms)), 'under 5 s')
  row('  CPU time', seconds(own.map(r => r.cpuMs)))
  for (const name of Object.keys(own[0].times))
    row(
      `  ${name}`,
      `${median(own.map(r => r.times[name])).toFixed(0)} ms`,
      name === 'writesStoodMs' ? 'under 400 ms' : '',
    )
  const ratios = failing.map(ms => ms / median(own.map(r => r.ms)))
  const range = `${Math.min(...ratios).toFixed(1)} to ${Math.max(...ratios).toFixed(1)}`
  row('with --plant ignore-hardstate', `${seconds(failing)}: ${median(ratios).toFixed(1)} x (${range})`, 'under 3 x')
  const other = process.env.CHRONIK_BENCH_AGAINST
  if (other) await inScratch(dir => compare(other, labOf(other, dir), runs))
}

async function compare(other, lab, runs) {
  const [ours, theirs] = [[], []]
  for (let n = 0; n < runs; n++) {
    theirs.push(await measured(other, 'recovery'))
    ours.push(await measured(root, lab))
  }
  const shares = ours.map(({cpuMs}, n) => cpuMs / theirs[n].cpuMs)
  const cpu = [ours, theirs].map(all => seconds(all.map(r => r.cpuMs)))
  row('CPU time for the lab of the other version', `${cpu.join(' of ')}: ${median(shares).toFixed(2)}`)
  row('  in single rounds', `${Math.min(...shares).toFixed(2)} to ${Math.max(...shares).toFixed(2)}`)
  row('  acknowledged writes', [ours, theirs].map(all => median(all.map(r => r.load.acknowledged))).join(' and '))
}

/** Copies the lab of that checkout into `dir`, where `chronik/lab` is this version's. */
function labOf(checkout, dir) {
  mkdirSync(join(dir, 'node_modules'))
  symlinkSync(root, join(dir, 'node_modules', 'chronik'))
  const lab = join(dir, 'earlier.mjs')
  copyFileSync(join(checkout, 'dist', 'labs', 'recovery.mjs'), lab)
  return lab
}

function measured(checkout, lab) {
  return inScratch(async dir => {
    const out = join(dir, 'run')
    const before = busyMs()
    const {ms} = await ended(process.execPath, [join(checkout, 'bin', 'run.js'), 'verify', lab, '--out', out])
    const cpuMs = busyMs() - before
    const {times = {}, load} = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
    return {ms, cpuMs, times, load}
  })
}

function failingMs() {
  return inScratch(async dir => {
    const args = ['verify', 'recovery', '--plant', 'ignore-hardstate', '--out', join(dir, 'run')]
    const {durationMs, exitCode} = await execa(process.execPath, [join(root, 'bin', 'run.js'), ...args], {
      reject: false,
    })
    if (exitCode !== 1) throw new Error(`the run with a planted bug ended with exit code ${exitCode}, not 1`)
    return durationMs
  })
}

/** Of the whole machine, which has to be quiet: the supervisor and its nodes are no children of this process. */
function busyMs() {
  return cpus().reduce((sum, {times}) => sum + times.user + times.nice + times.sys + times.irq, 0)
}

const seconds = values => `${(median(values) / 1_000).toFixed(1)} s`
