// `npm run bench -- dashboard`: the dashboard's CPU use while it shows the replicas of a long log. `--entries=N` sets
// the length.
import {tsImport} from 'tsx/esm/api'
import {producePartition, recordBatch} from './kafka-wire.mjs'
import {
  bootstrapsOf,
  chronik,
  chronikPath,
  cpuSeconds,
  nodesOf,
  pause,
  root,
  row,
  until,
  withCluster,
} from './measure.mjs'

const WINDOW_MS = 20_000
const WITHIN_MS = 900_000
const SIZES = [
  [80, 24],
  [140, 45],
]

export default async function dashboard({entries = 1_000_000}) {
  const {hasPseudoTerminal, PseudoTerminal} = await tsImport('../../test/helpers/pseudo-terminal.ts', import.meta.url)
  if (!hasPseudoTerminal) return row('dashboard', 'not run', 'needs script or Python 3')
  await withCluster([], async here => {
    row('entries on each of three replicas', (await fill(here, entries)).toLocaleString('en'))
    for (const [columns, rows] of SIZES) {
      const env = {...process.env, NO_COLOR: undefined, LANG: 'C.UTF-8'}
      const argv = [process.execPath, chronikPath, 'dashboard', ...here]
      const terminal = new PseudoTerminal(argv, {columns, rows, env, cwd: root})
      try {
        await measure(terminal, `${columns}x${rows}`)
      } finally {
        terminal.type('q')
        await terminal.ended
      }
    }
  })
}

/** Writes one record per Raft entry to the partition that the dashboard's load also uses. Returns its last index. */
async function fill(here, entries) {
  chronik('topic', 'create', 'load', '--partitions', '3', ...here)
  let acknowledged = 0
  const target = {bootstraps: bootstrapsOf(here), topic: 'load', partition: 0}
  const producers = Array.from({length: 8}, () =>
    producePartition({...target, batch: recordBatch(1, 10), window: 64, onAcknowledged: () => acknowledged++}),
  )
  await until(`${entries} writes`, () => acknowledged >= entries, WITHIN_MS)
  await Promise.all(producers.map(producer => producer.stop()))
  return Math.min(...nodesOf([...here, '--topic', 'load']).map(node => node.commit))
}

async function measure(terminal, size) {
  const shows = pattern => until(`the dashboard to show ${pattern}`, () => pattern.test(terminal.output), WITHIN_MS)
  await shows(/HEALTHY/)
  const begunMs = performance.now()
  terminal.type('gd')
  await shows(/Replica logs ── load\/0/)
  row(`${size}: first read`, `${((performance.now() - begunMs) / 1_000).toFixed(1)} s`)
  row('  CPU, no writes', await cpuShare(terminal.pid), 'under 10 %')
  terminal.type('b')
  await shows(/acked \d{3}/)
  row('  CPU, 50 writes/s', await cpuShare(terminal.pid), 'under 10 %')
}

async function cpuShare(pid) {
  const [before, begunMs] = [cpuSeconds(pid), performance.now()]
  await pause(WINDOW_MS)
  return `${((100_000 * (cpuSeconds(pid) - before)) / (performance.now() - begunMs)).toFixed(1)} % of a core`
}
