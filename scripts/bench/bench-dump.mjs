// `npm run bench -- dump`: `wal dump` of Kafka's segments beside kafka-dump-log, turn by turn. Needs Java, and a folder
// with Kafka's jars, kafka-tools among them, in KAFKA_HOME (or its libs/). CHRONIK_BENCH_MB: how large (300).
import {spawnSync} from 'node:child_process'
import {existsSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {SECONDS, withRange} from './figures.mjs'
import {chronikPath, inScratch, median, root, row, timeOf} from './measure.mjs'
import {KAFKA_PERFORMANCE_OPTIONS} from './setups.mjs'

const MB = Number(process.env.CHRONIK_BENCH_MB ?? 300)
const RUNS = 5
/** The options of kafka-dump-log.sh, and options for a quick start. The faster of the two is compared. */
const JVMS = [
  ['-Xmx256M', ...KAFKA_PERFORMANCE_OPTIONS],
  ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData', '-Xshare:auto'],
]

export default async function bench() {
  await inScratch(async dir => besideFloor(dir))
  const home = process.env.KAFKA_HOME
  const libs = [home, home && join(home, 'libs')].find(dir => dir && existsSync(dir) && hasTools(dir))
  if (spawnSync('java', ['-version']).status !== 0 || !libs) {
    row('kafka-dump-log', 'not run', 'needs Java, and KAFKA_HOME with kafka-tools among its jars')
    return
  }
  const java = ['-cp', join(libs, '*'), 'org.apache.kafka.tools.DumpLogSegments', '--files']
  await inScratch(async dir => {
    for (const [what, mb, ours, theirs, aim] of [
      [`batches of ${MB} MB`, MB, ['verify'], [], '1.5 ×'],
      [`records of ${MB} MB`, MB, ['dump'], ['--print-data-log'], '2 ×'],
      ['records of 64 KiB', 1 / 16, ['dump'], ['--print-data-log'], '5 ×'],
    ]) {
      const file = join(dir, '00000000000000000000.log')
      const {records} = made('kafka-log.ts', file, mb)
      const runs = []
      for (let n = 0; n < RUNS; n++)
        runs.push({
          ours: timeOf(process.execPath, [chronikPath, 'wal', ...ours, file]),
          theirs: JVMS.map(options => timeOf('java', [...options, ...java, file, ...theirs])),
        })
      const oursMs = runs.map(r => r.ours)
      const theirsMs = JVMS.map((_, n) => runs.map(r => r.theirs[n]))
      const [a, b] = [median(oursMs), Math.min(...theirsMs.map(median))]
      row(`${what}: wal ${ours[0]} to kafka-dump-log, ${RUNS} runs`, `${(b / a).toFixed(1)} × as fast`, aim)
      row('  chronik', withRange(oursMs, SECONDS))
      for (const [n, options] of JVMS.entries()) row(`  java ${options.join(' ')}`, withRange(theirsMs[n], SECONDS))
      row('  records', `${Math.round(records / (a / 1_000)).toLocaleString('en')}/s`)
    }
  })
}

/** A small segment, and the end of a log of 1 GB, turn by turn with a program that does nothing. */
function besideFloor(dir) {
  made('wal-log.ts', 'fill', dir, 1_024)
  const small = join(dir, '00000000000000000000.log')
  made('kafka-log.ts', small, 1 / 16)
  for (const [what, words, aim] of [
    ['of 64 KiB', [small], '2 × node -e 0'],
    ['--tail 5 of 1 GB', [join(dir, 'g'), '--tail', '5'], '0.5 s'],
  ]) {
    const runs = Array.from({length: 3 * RUNS}, () => ({
      ours: timeOf(process.execPath, [chronikPath, 'wal', 'dump', ...words]),
      floor: timeOf(process.execPath, ['-e', '0']),
    }))
    const [ms, times] = [median(runs.map(r => r.ours)), median(runs.map(r => r.ours / r.floor))]
    row(`wal dump ${what}`, `${(ms / 1_000).toFixed(2)} s, ${times.toFixed(1)} × node -e 0`, aim)
  }
}

function hasTools(dir) {
  return readdirSync(dir).some(name => /^kafka-tools-\d.*\.jar$/.test(name))
}

/** A script that makes a log, run as it stands. */
function made(name, ...args) {
  const tsx = join(root, 'node_modules', 'tsx', 'dist', 'loader.mjs')
  const script = join(root, 'scripts', 'bench', name)
  const done = spawnSync(process.execPath, ['--import', tsx, script, ...args.map(String)], {encoding: 'utf8'})
  if (done.status !== 0) throw new Error(`${name} exited ${done.status}\n${done.stderr}`)
  return JSON.parse(done.stdout)
}
