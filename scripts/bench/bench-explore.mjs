// `npm run bench -- explore`: how much `explore` tries per minute on the embedded broker and on NATS.
// CHRONIK_BENCH_AGAINST names a built checkout of another version, which then searches with the same seed.
// --seconds N: the length of each search (300). An engine that is missing is skipped.
import {join} from 'node:path'
import {execa} from 'execa'
import {inScratch, root, row} from './measure.mjs'

const ENGINES = ['embedded', 'nats']

export default async function explore({seconds = 300} = {}) {
  const other = process.env.CHRONIK_BENCH_AGAINST
  for (const engine of ENGINES) {
    const ours = await search(root, engine, seconds)
    if (ours.error) {
      row(engine, `skipped: ${ours.error.message}`)
      continue
    }
    row(`${engine}: incidents a minute`, perMinute(ours.incidents, ours).toFixed(1))
    row('  faults a minute', faultRate(ours).toFixed(1))
    row('  runs, and inconclusive ones', `${ours.runs.total}, ${ours.runs.inconclusive}`)
    if (!other) continue
    // Earlier versions count faults, but not incidents.
    const theirs = faultRate(await search(other, engine, seconds))
    row(
      '  faults a minute of the other version',
      `${theirs.toFixed(1)}: ${(faultRate(ours) / theirs).toFixed(1)} x`,
      '5 x',
    )
  }
}

/** The `--json` summary. Its time includes the runs that end after the limit. */
function search(checkout, engine, seconds) {
  const flags = ['--engine', engine, '--for', `${seconds}s`, '--seed', 'be', '--shrink-for', '0s', '--replays', '0']
  return inScratch(async dir => {
    const options = {cwd: dir, env: {XDG_STATE_HOME: dir}, reject: false}
    const {stdout} = await execa(
      process.execPath,
      [join(checkout, 'bin/run.js'), 'explore', ...flags, '--json'],
      options,
    )
    return JSON.parse(stdout)
  })
}

const perMinute = (count, {tookMs}) => (60_000 * count) / tookMs

function faultRate(summary) {
  const faults = Object.values(summary.faults).reduce((sum, count) => sum + count, 0)
  return perMinute(faults, summary)
}
