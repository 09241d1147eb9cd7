// `npm run bench -- crash-states`: crash states checked per minute, beside the limit that the program's own start sets.
// --seconds N: the length of each search (100 on the store, 300 on NATS and Kafka). Engines that are missing are skipped.
import {readFileSync} from 'node:fs'
import {availableParallelism} from 'node:os'
import {join} from 'node:path'
import {chronikPath, ended, inScratch, median, root, row} from './measure.mjs'

const RESTARTS = 3
const SUBJECTS = [
  {name: 'the small store', engine: join(root, 'test/engines/store/engine.ts'), nodes: 1, seconds: 100, aim: '300'},
  {name: 'NATS', engine: 'nats', nodes: 3, seconds: 300},
  {name: 'Kafka', engine: 'kafka', nodes: 3, seconds: 300},
]

export default async function crashStates(flags) {
  for (const {name, engine, nodes, seconds, aim} of SUBJECTS) {
    const restartMs = await restartTime(engine, nodes).catch(error => row(name, `skipped: ${error.message.trim()}`))
    if (restartMs === undefined) continue
    const limit = (60_000 / restartMs) * Math.max(1, availableParallelism() / nodes)
    const perMinute = 60_000 / (await timePerState(engine, flags.seconds ?? seconds))
    row(`${name}: crash states a minute`, perMinute.toFixed(1), aim ?? 'half of the limit')
    row(`  limit, from a restart in ${(restartMs / 1_000).toFixed(2)} s`, limit.toFixed(1))
  }
}

/** From the start of all nodes after a kill until a write is acknowledged, without tracing. */
function restartTime(engine, nodes) {
  return inScratch(async dir => {
    const lab = join(root, 'scripts/bench/restart-lab.ts')
    const {times} = await verify(dir, [lab, '--engine', engine, '-n', String(nodes)])
    return median(Array.from({length: RESTARTS}, (_, n) => times[`restart${n}`]))
  })
}

function timePerState(engine, seconds) {
  return inScratch(async dir => {
    const {times} = await verify(dir, ['crash-points', '--engine', engine, '--for', `${seconds}s`])
    return times.crashStateMs
  })
}

/** A run that finds a bug is measured too. */
async function verify(dir, words) {
  const out = join(dir, 'run')
  await ended(process.execPath, [chronikPath, 'verify', ...words, '--out', out], 3_600_000).catch(error => {
    if (error.code !== 1) throw error
  })
  return JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
}
